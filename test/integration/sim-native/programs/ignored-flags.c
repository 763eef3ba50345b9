/* Flags and limits that Linux accepts without an immediate effect. */
#include "sockets.h"
#include <sys/resource.h>

#define UNKNOWN 0x800000

static int map(int flags, int fd) { return mmap(0, 4096, PROT_READ, flags, fd, 0) == MAP_FAILED ? -1 : 0; }

int main(void) {
  int fd = file_with("a", "abc"), pair[2], ends[2];
  SHOW(open("a", O_RDONLY | O_ASYNC));
  SHOW(fcntl(open("a", O_RDONLY | 0x10000000), F_GETFL));
  SHOW(map(MAP_PRIVATE | MAP_ANONYMOUS | MAP_GROWSDOWN, -1));
  SHOW(map(MAP_PRIVATE | MAP_GROWSDOWN, fd));
  SHOW(map(MAP_SHARED | UNKNOWN, fd));
  SHOW(map(MAP_SHARED_VALIDATE | UNKNOWN, fd));
  SHOW(pipe(ends));
  SHOW(splice(fd, 0, ends[1], 0, 3, SPLICE_F_GIFT));
  SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
  SHOW(send(pair[0], "x", 1, MSG_ZEROCOPY | UNKNOWN));
  SHOW_READ(recv(pair[1], buffer, 9, MSG_EOR | UNKNOWN));
  struct rlimit limit = {1 << 30, 1 << 30};
  SHOW(setrlimit(RLIMIT_FSIZE, &limit));
}
