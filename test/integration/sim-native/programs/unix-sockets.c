/* Unix sockets: pairs, names and passed descriptors. */
#include "sockets.h"
#include <sys/un.h>

static void pair(int type) {
  int ends[2];
  SHOW(socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, ends));
  SHOW(status_of(ends[0]).st_mode);
  SHOW(set_option(ends[0], SOL_TCP, TCP_NODELAY, 1));
  write(ends[0], "one", 3);
  write(ends[0], "two", 3);
  SHOW_READ(read(ends[1], buffer, 2));
  SHOW_READ(read(ends[1], buffer, 9));
  SHOW(read(ends[1], buffer, 9));
  while (write(ends[0], buffer, 50000) > 0) {}
  SHOW(events_of(ends[0]));
  while (read(ends[1], buffer, 50000) > 0) {}
  SHOW(shutdown(ends[1], SHUT_WR) ?: events_of(ends[0]));
  SHOW(read(ends[0], buffer, 9));
  write(ends[0], "unread", 6);
  SHOW(close(ends[1]) ?: events_of(ends[0]));
  SHOW(read(ends[0], buffer, 9));
  SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
}

static void named(struct sockaddr_un name) {
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  socklen_t size = sizeof name;
  struct ucred peer;
  SHOW(connect(client, &name, sizeof name));
  SHOW(write(client, "x", 1));
  SHOW(listen(listener, 1));
  SHOW(bind(listener, &name, sizeof name));
  SHOW(bind(client, &name, sizeof name));
  SHOW(connect(client, &name, sizeof name));
  SHOW(listen(listener, 1));
  SHOW(connect(client, &name, sizeof name));
  SHOW(connect(client, &name, sizeof name));
  SHOW(write(client, "early", 5));
  SHOW(getpeername(client, (struct sockaddr *)buffer, &size) ?: size);
  int server = accept(listener, (struct sockaddr *)buffer, &size);
  SHOW(size);
  SHOW_READ(read(server, buffer, 9));
  getsockopt(server, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer});
  SHOW(peer.pid == getpid() && peer.uid == getuid());
  close(listener);
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), &name, sizeof name));
  SHOW(open(name.sun_path, O_RDONLY));
  SHOW(unlink(name.sun_path));
  SHOW(bind(server = socket(AF_UNIX, SOCK_DGRAM, 0), &name, sizeof name));
  SHOW(sendto(socket(AF_UNIX, SOCK_DGRAM, 0), "note", 4, 0, &name, sizeof name));
  SHOW_READ(read(server, buffer, 9));
}

static void passing(void) {
  int ends[2], piped[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  pipe(piped);
  long control[8] = {CMSG_LEN(4), SOL_SOCKET | (long)SCM_RIGHTS << 32, piped[1]};
  struct msghdr message = {0, 0, &(struct iovec){"fd", 2}, 1, control, CMSG_SPACE(4), 0};
  SHOW(sendmsg(ends[0], &message, 0));
  SHOW(sendmsg(ends[0], &message, 0));
  SHOW(close(piped[1]) ?: events_of(piped[0]));
  message = (struct msghdr){0, 0, &(struct iovec){buffer, 9}, 1, control, sizeof control, 0};
  SHOW_READ(recvmsg(ends[1], &message, MSG_CMSG_CLOEXEC));
  SHOW(message.msg_controllen);
  SHOW(fcntl(control[2], F_GETFD));
  SHOW(write(control[2], "x", 1));
  message.msg_controllen = 0;
  SHOW_READ(recvmsg(ends[1], &message, 0));
  SHOW(message.msg_flags);
  SHOW(close(control[2]) ?: events_of(piped[0]));
}

int main(void) {
  pair(SOCK_STREAM);
  pair(SOCK_SEQPACKET);
  pair(SOCK_DGRAM);
  named((struct sockaddr_un){AF_UNIX, "socket"});
  struct sockaddr_un abstract = {AF_UNIX, ""};
  sprintf(abstract.sun_path + 1, "conformance-%d", getpid());
  named(abstract);
  int automatic = socket(AF_UNIX, SOCK_DGRAM, 0);
  socklen_t size = sizeof abstract;
  SHOW(bind(automatic, &abstract, 2) ?: getsockname(automatic, &abstract, &size) ?: size);
  passing();
}
