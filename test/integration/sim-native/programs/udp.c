/* UDP: message boundaries, senders and connected sockets. */
#include "sockets.h"

int main(void) {
  int server = socket(AF_INET, SOCK_DGRAM, 0), client = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(bind_to(server, "127.0.0.1", 0));
  SHOW(bind_to(client, "127.0.0.1", port_of(server)));
  SHOW(bind_to(client, "127.0.0.1", 0));
  struct address to = address_of("127.0.0.1", port_of(server)), from = {.size = 28};
  SHOW(listen(server, 1));
  SHOW(set_option(server, SOL_TCP, TCP_NODELAY, 1));
  SHOW(events_of(server));
  SHOW(write(client, "x", 1));
  SHOW(sendto(client, buffer, 65508, 0, &to.any, to.size));
  SHOW(sendto(client, "datagram", 8, 0, &to.any, to.size));
  SHOW(recv(server, buffer, 1, MSG_PEEK | MSG_TRUNC));
  SHOW(unread(server));
  SHOW_READ(recvfrom(server, buffer, 4, 0, &from.any, &from.size));
  show_host(from);
  SHOW(recv(server, buffer, 9, MSG_DONTWAIT));
  SHOW(sendto(server, "", 0, 0, &from.any, from.size));
  SHOW(read(client, buffer, 9));

  SHOW(connect(client, &to.any, to.size));
  struct msghdr out = {.msg_iov = &(struct iovec){"twice", 5}, .msg_iovlen = 1};
  struct msghdr in = {.msg_iov = &(struct iovec){buffer, 3}, .msg_iovlen = 1};
  struct mmsghdr sent[] = {{out, 0}, {out, 0}}, received[] = {{in, 0}, {in, 0}};
  SHOW(sendmmsg(client, sent, 2, 0));
  SHOW(sent[1].msg_len);
  SHOW(recvmmsg(server, received, 2, 0, 0));
  SHOW(received[1].msg_len);
  SHOW(received[1].msg_hdr.msg_flags);
  write(client, "x", 1);
  SHOW(recvmmsg(server, received, 2, MSG_WAITFORONE, 0));

  close(server);
  SHOW(write(client, "x", 1));
  SHOW(await(client, 0));
  SHOW(read(client, buffer, 1));
  SHOW(shutdown(client, SHUT_RD) ?: read(client, buffer, 1));
  SHOW(connect(client, &(struct sockaddr){AF_UNSPEC, ""}, 16));
  SHOW(getpeername(client, &from.any, &from.size));
}
