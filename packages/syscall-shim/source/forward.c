/* Passes a system call to the simulator, with the memory that it reads. */
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include "shim.h"

#define PATH_PREFIX_BYTES 256
#define VECTOR_MAX 64

static void attach_path(long at) { attach(at, MIN(PATH_PREFIX_BYTES, PAGE - at % PAGE)); }

/* Returns the total size, or -1 if a part is missing. */
long attach_vector(long at, unsigned count) {
  if (count > VECTOR_MAX || !attach(at, count * sizeof(struct iovec))) return -1;
  long total = 0;
  for (const struct iovec *part = (void *)at; count--; part++) {
    if (!attach((long)part->iov_base, part->iov_len)) return -1;
    total += part->iov_len;
  }
  return total;
}

static void attach_message(long at, bool has_data) {
  const struct msghdr *header = (void *)at;
  if (!attach(at, sizeof *header)) return;
  if (has_data) attach_vector((long)header->msg_iov, header->msg_iovlen);
  else attach((long)header->msg_iov, header->msg_iovlen * sizeof(struct iovec));
}

/* The memory that the simulator would otherwise ask for. */
static void attach_inputs(long number, const long *a) {
  switch (number) {
  case SYS_sendto:
    attach(a[1], a[2]);
    attach(a[4], (int)a[5]);
    break;
  case SYS_write: case SYS_pwrite64: case SYS_connect: case SYS_bind: attach(a[1], a[2]); break;
  case SYS_writev: case SYS_pwritev: attach_vector(a[1], a[2]); break;
  case SYS_readv: case SYS_preadv: attach(a[1], (int)a[2] * sizeof(struct iovec)); break;
  case SYS_sendmsg: case SYS_recvmsg: attach_message(a[1], number == SYS_sendmsg); break;
  case SYS_rename: attach_path(a[1]); /* fall through */
  case SYS_open: case SYS_stat: case SYS_lstat: case SYS_access: case SYS_readlink: case SYS_unlink: case SYS_mkdir:
    attach_path(a[0]);
    break;
  case SYS_renameat: case SYS_renameat2: attach_path(a[3]); /* fall through */
  case SYS_openat: case SYS_newfstatat: case SYS_statx: case SYS_faccessat: case SYS_readlinkat: case SYS_unlinkat: case SYS_mkdirat:
    attach_path(a[1]);
    break;
  case SYS_ioctl:
    if ((int)a[1] == FIONBIO) attach(a[2], 4);
    break;
  case SYS_accept: case SYS_accept4: case SYS_getsockname: case SYS_getpeername: attach(a[2], 4); break;
  case SYS_setsockopt: attach(a[3], (int)a[4]); break;
  case SYS_getsockopt: attach(a[4], 4); break;
  case SYS_epoll_ctl: attach(a[3], sizeof(struct epoll_event)); break;
  case SYS_epoll_pwait2: attach(a[3], sizeof(struct timespec)); break;
  case SYS_timerfd_settime: attach(a[2], sizeof(struct itimerspec)); break;
  case SYS_poll: case SYS_ppoll:
    attach(a[0], 8L * (int)a[1]);
    if (number == SYS_ppoll) attach(a[2], sizeof(struct timespec));
    break;
  case SYS_select: case SYS_pselect6:
    for (int set = 1; set <= 3; set++) attach(a[set], ((int)a[0] + 63L) / 64 * 8);
    attach(a[4], sizeof(struct timespec));
    break;
  }
}

long forward(long number, const long *args) {
  long result = predict(number, args);
  if (result != NOT_HANDLED) return result;
  begin_request(number, args, -1);
  attach_inputs(number, args);
  block(IN_SIMULATOR, LIMIT_NEVER, 0);
  if (!will_block(number, args)) {
    long deadline = next_deadline();
    exchange(deadline > SHARED->horizon ? deadline : 0);
    if (current->state == READY) learn(number, args, current->registers[REG_RESULT]);
  }
  return current->registers[REG_RESULT];
}
