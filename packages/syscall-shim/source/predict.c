/*
 * Returns from a call without a round trip, where the simulator's forecast or an earlier response
 * gives its result. A call with an effect is queued. The simulator performs it in the next round
 * trip, and fails the run if the result then differs.
 */
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/sysinfo.h>
#include "shim.h"

#define READ_BYTES_MAX (1L << 30)
#define ROBUST_LIST_HEAD_BYTES 24
#define HINTS(fd) SHARED->hints[(unsigned)(fd)]
/* Only for a descriptor that has a hint. */
#define FORECAST(fd, word) forecasts[(unsigned)(fd)][FORECAST_##word]

static int forecasts[LIMIT_HINTS][FORECAST_WORDS];
static long descriptors_end;

static struct {
  long fd, epoll_fd, size;
  char bytes[LIMIT_OFFERED_BYTES];
} offer;

/* Levels, names and values that a TCP socket has accepted. */
static u64 valid_options[16];
static long learned_options;

/* It changes only with the uptime. */
static struct sysinfo system_info;

/* A thread's start asks for these, and the simulator has responded alike for each. */
static bool lacks_clone3, has_set_affinity;
static long default_affinity;

void set_forecast(long fd, const int *words) {
  for (int i = 0; i < FORECAST_WORDS; i++) forecasts[fd][i] = words[i];
  HINTS(fd) = words[FORECAST_HINTS];
  if (fd >= descriptors_end) descriptors_end = fd + 1;
}

void set_offer(long fd, long epoll_fd, const void *bytes, long size) {
  offer.fd = fd;
  offer.epoll_fd = epoll_fd;
  offer.size = size;
  if (size) memcpy(offer.bytes, bytes, size);
}

bool has_hint(long fd, int hint) { return (unsigned)fd < LIMIT_HINTS && HINTS(fd) & hint; }

static bool is_nonblocking(long fd) { return FORECAST(fd, FLAGS) & O_NONBLOCK; }

static bool queue(long number, const long *a, long result, long input_at, long input_size) {
  if (unsent_bytes() > LIMIT_PREDICTED_BYTES) return false;
  begin_request(number, a, result);
  if (attach(input_at, input_size)) return true;
  cancel_request();
  return false;
}

static long output_size(long number, const long *a) {
  if (number != SYS_writev) return a[2];
  begin_request(number, a, -1);
  long size = attach_vector(a[1], a[2]);
  cancel_request();
  return size;
}

static bool attach_output(long number, const long *a) {
  return number == SYS_writev ? attach_vector(a[1], a[2]) >= 0 : attach(a[1], a[2]);
}

/* It keeps its place among the queued writes, one of which a crash may prevent. */
long queue_log(long number, const long *a) {
  long size = has_hint(a[0], HINT_IS_LOG) ? output_size(number, a) : -1;
  if (size <= 0) return size == 0 ? 0 : NOT_HANDLED;
  begin_request(number, a, size);
  if (attach_output(number, a) && keep_as_quiet()) return size;
  cancel_request();
  return NOT_HANDLED;
}

static void use_room(long fd, long size) { FORECAST(fd, ROOM) = MIN(FORECAST(fd, ROOM) - size, FORECAST(fd, LATER_ROOM)); }

static long predict_write(long number, const long *a) {
  if (!has_hint(a[0], HINT_IS_OPEN) || FORECAST(a[0], ROOM) == 0) return NOT_HANDLED;
  long size = output_size(number, a);
  if (size <= 0 || size > MIN(FORECAST(a[0], ROOM), LIMIT_PREDICTED_BYTES - unsent_bytes())) return NOT_HANDLED;
  begin_request(number, a, size);
  if (!attach_output(number, a)) {
    cancel_request();
    return NOT_HANDLED;
  }
  use_room(a[0], size);
  return size;
}

/* Offered input is read only as a whole. */
static long predict_read(long number, const long *a, int flags) {
  if (a[2] <= 0 || a[2] > READ_BYTES_MAX) return NOT_HANDLED;
  if (has_hint(a[0], HINT_NO_INPUT)) return flags & MSG_DONTWAIT || is_nonblocking(a[0]) ? -EAGAIN : NOT_HANDLED;
  if (number == SYS_recvfrom && a[4]) return NOT_HANDLED;
  if (has_hint(a[0], HINT_INPUT_ENDED)) return 0;
  long size = offer.size;
  if (size == 0 || (int)a[0] != offer.fd || a[2] < size || flags & MSG_PEEK) return NOT_HANDLED;
  if (!store(a[1], offer.bytes, size) || !queue(number, a, size, 0, 0)) return NOT_HANDLED;
  offer.size = 0;
  HINTS(offer.fd) |= HINT_NO_INPUT;
  if (has_hint(offer.epoll_fd, HINT_IS_EPOLL)) HINTS(offer.epoll_fd) |= HINT_NO_EVENTS;
  return size;
}

static long predict_close(const long *a) {
  if (!has_hint(a[0], HINT_IS_PRIVATE) || !queue(SYS_close, a, 0, 0, 0)) return NOT_HANDLED;
  if ((int)a[0] == offer.fd) offer.size = 0;
  HINTS(a[0]) = 0;
  return 0;
}

static long set_nonblocking(long number, const long *a, bool is_on, long input_size) {
  if (!has_hint(a[0], HINT_IS_PRIVATE) || !queue(number, a, 0, a[2], input_size)) return NOT_HANDLED;
  FORECAST(a[0], FLAGS) = (FORECAST(a[0], FLAGS) & ~O_NONBLOCK) | (is_on ? O_NONBLOCK : 0);
  use_room(a[0], 0);
  return 0;
}

static long predict_fcntl(const long *a) {
  if (!has_hint(a[0], HINT_IS_OPEN)) return NOT_HANDLED;
  int flags = FORECAST(a[0], FLAGS);
  switch ((int)a[1]) {
  case F_GETFL: return flags;
  case F_SETFL: return ((int)a[2] ^ flags) & ~O_NONBLOCK ? NOT_HANDLED : set_nonblocking(SYS_fcntl, a, a[2] & O_NONBLOCK, 0);
  case F_SETFD: return queue(SYS_fcntl, a, 0, 0, 0) ? 0 : NOT_HANDLED;
  default: return NOT_HANDLED;
  }
}

static long predict_ioctl(const long *a) {
  int is_on;
  if ((int)a[1] == FIONBIO && LOAD(is_on, a[2])) return set_nonblocking(SYS_ioctl, a, is_on, sizeof is_on);
  return is_terminal_query(a[1]) && has_hint(a[0], HINT_IS_FILE | HINT_IS_PIPE) ? -ENOTTY : NOT_HANDLED;
}

static long predict_epoll_ctl(const long *a) {
  if (!has_hint(a[0], HINT_IS_EPOLL)) return NOT_HANDLED;
  if (has_hint(a[2], HINT_IS_FILE)) return -EPERM;
  int id = FORECAST(a[0], EPOLL), operation = a[1];
  bool removes = operation == EPOLL_CTL_DEL;
  if (id < 0 || !has_hint(a[2], HINT_IS_TCP) || operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD) return NOT_HANDLED;
  if (FORECAST(a[2], EPOLL) != (operation == EPOLL_CTL_ADD ? 0 : id)) return NOT_HANDLED;
  if (!queue(SYS_epoll_ctl, a, 0, a[3], removes ? 0 : sizeof(struct epoll_event))) return NOT_HANDLED;
  FORECAST(a[2], EPOLL) = removes ? 0 : id;
  if (removes) return 0;
  /* The instance may have an event now, under each of its descriptors. */
  offer.epoll_fd = -1;
  for (long fd = 0; fd < descriptors_end; fd++) {
    if (HINTS(fd) & HINT_NO_EVENTS && FORECAST(fd, EPOLL) == id) HINTS(fd) &= ~HINT_NO_EVENTS;
  }
  return 0;
}

/* 0 unless every TCP socket treats the option alike. */
static u64 option_key(const long *a) {
  unsigned level = a[1], name = a[2], value;
  if (!has_hint(a[0], HINT_IS_TCP) || (level != SOL_SOCKET && level != IPPROTO_TCP) || name > 0xffff) return 0;
  return (int)a[4] == sizeof value && LOAD(value, a[3]) ? (u64)value << 32 | level << 16 | name : 0;
}

static long predict_setsockopt(const long *a) {
  u64 key = option_key(a);
  for (long i = 0; key && i < COUNT(valid_options); i++) {
    if (valid_options[i] == key) return queue(SYS_setsockopt, a, 0, a[3], 4) ? 0 : NOT_HANDLED;
  }
  return NOT_HANDLED;
}

static long predict_getsockopt(const long *a) {
  int size, error = 0;
  if ((int)a[1] != SOL_SOCKET || (int)a[2] != SO_ERROR || !has_hint(a[0], HINT_NO_ERROR)) return NOT_HANDLED;
  return LOAD(size, a[4]) && size == sizeof error && STORE(a[3], error) ? 0 : NOT_HANDLED;
}

static bool is_file_offset(long fd, u64 offset) { return has_hint(fd, HINT_IS_FILE) && offset < LIMIT_PREDICTED_OFFSET; }

/* The first thread may have inherited another affinity through an exec. */
static bool has_default_affinity(const long *a) {
  bool is_own = (int)a[0] == 0 || (int)a[0] == current->tid;
  return is_own && current->tid != current->process->pid && !has_set_affinity && (unsigned)a[1] > 0 && a[1] % 8 == 0;
}

long predict(long number, const long *a) {
  switch (number) {
  case SYS_read: return predict_read(number, a, 0);
  case SYS_recvfrom:
    if (!has_hint(a[0], HINT_IS_TCP) || (int)a[3] & ~(MSG_DONTWAIT | MSG_PEEK)) return NOT_HANDLED;
    return predict_read(number, a, a[3]);
  case SYS_sendto:
    if (!has_hint(a[0], HINT_IS_TCP) || a[4] || (int)a[3] & ~(MSG_DONTWAIT | MSG_NOSIGNAL)) return NOT_HANDLED;
    /* fall through */
  case SYS_write: case SYS_writev: return predict_write(number, a);
  case SYS_pwrite64: return is_file_offset(a[0], a[3]) ? predict_write(number, a) : NOT_HANDLED;
  case SYS_lseek: return (int)a[2] == SEEK_SET && is_file_offset(a[0], a[1]) && queue(number, a, a[1], 0, 0) ? a[1] : NOT_HANDLED;
  case SYS_epoll_wait: case SYS_epoll_pwait:
    return (int)a[2] > 0 && (int)a[3] == 0 && has_hint(a[0], HINT_NO_EVENTS) ? 0 : NOT_HANDLED;
  case SYS_accept4:
    if ((int)a[3] & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) return NOT_HANDLED;
    /* fall through */
  case SYS_accept: return has_hint(a[0], HINT_NO_CONNECTION) && is_nonblocking(a[0]) ? -EAGAIN : NOT_HANDLED;
  case SYS_close: return predict_close(a);
  case SYS_fcntl: return predict_fcntl(a);
  case SYS_ioctl: return predict_ioctl(a);
  case SYS_epoll_ctl: return predict_epoll_ctl(a);
  case SYS_setsockopt: return predict_setsockopt(a);
  case SYS_getsockopt: return predict_getsockopt(a);
  case SYS_clone3: return lacks_clone3 ? -ENOSYS : NOT_HANDLED;
  case SYS_set_robust_list: return a[1] == ROBUST_LIST_HEAD_BYTES && queue(number, a, 0, 0, 0) ? 0 : NOT_HANDLED;
  case SYS_sched_getaffinity:
    return default_affinity && has_default_affinity(a) && STORE(a[2], default_affinity) ? (long)sizeof(long) : NOT_HANDLED;
  case SYS_sysinfo: return SHARED->now < system_info.uptime * SECOND && STORE(a[0], system_info) ? 0 : NOT_HANDLED;
  default: return NOT_HANDLED;
  }
}

/* Such a call can wait for the next round trip, while other threads run. */
bool will_block(long number, const long *a) {
  switch (number) {
  case SYS_epoll_wait: case SYS_epoll_pwait: return has_hint(a[0], HINT_NO_EVENTS);
  case SYS_read: case SYS_recvfrom:
    return a[2] > 0 && (number == SYS_read || (int)a[3] == 0) && has_hint(a[0], HINT_NO_INPUT) && !is_nonblocking(a[0]);
  default: return number == SYS_fsync || number == SYS_fdatasync;
  }
}

/* Called with the simulator's response. */
void learn(long number, const long *a, long result) {
  if (number == SYS_clone3) lacks_clone3 = result == -ENOSYS;
  if (number == SYS_sched_setaffinity) has_set_affinity = true;
  if (number == SYS_sched_getaffinity && result == sizeof(long) && has_default_affinity(a)) LOAD(default_affinity, a[2]);
  if (result != 0) return;
  if (number == SYS_sysinfo) LOAD(system_info, a[0]);
  u64 key = number == SYS_setsockopt ? option_key(a) : 0;
  if (key) valid_options[learned_options++ % COUNT(valid_options)] = key;
}
