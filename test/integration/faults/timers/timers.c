/* Every kind of timed wait of the C library, each in a thread; see timers.test.ts for the protocol. */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static long span;

static long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static struct timespec of(long us) { return (struct timespec){ us / 1000000, us % 1000000 * 1000 }; }

/* Returns whether the wait timed out. `idle` is a socket that never has data. */
static int wait_once(const char *kind, int idle) {
  struct timespec relative = of(span * 1000), until = of(now() + span * 1000);
  struct timeval timeout = { relative.tv_sec, relative.tv_nsec / 1000 };
  struct pollfd file = { idle, POLLIN };
  int word = 0;
#define IS(name) if (strcmp(kind, name) == 0)
  IS("nanosleep") return nanosleep(&relative, 0) == 0;
  IS("usleep") return usleep(span * 1000) == 0;
  IS("clock_nanosleep") return clock_nanosleep(CLOCK_MONOTONIC, 0, &relative, 0) == 0;
  IS("absolute-sleep") return clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, 0) == 0;
  IS("poll") return poll(&file, 1, span) == 0;
  IS("futex") return syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &relative) < 0 && errno == ETIMEDOUT;
  IS("select") {
    fd_set set;
    FD_ZERO(&set);
    FD_SET(idle, &set);
    return select(idle + 1, &set, 0, 0, &timeout) == 0;
  }
  IS("epoll") {
    int epoll = epoll_create1(0), result = epoll_wait(epoll, &(struct epoll_event){ 0 }, 1, span);
    close(epoll);
    return result == 0;
  }
  IS("semaphore") {
    sem_t semaphore;
    sem_init(&semaphore, 0, 0);
    return sem_clockwait(&semaphore, CLOCK_MONOTONIC, &until) < 0 && errno == ETIMEDOUT;
  }
  /* Like many election timers, this one starts again after any wake-up. */
  IS("condition") {
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_cond_t cond = PTHREAD_COND_INITIALIZER;
    pthread_mutex_lock(&mutex);
    return pthread_cond_clockwait(&cond, &mutex, CLOCK_MONOTONIC, &until) == ETIMEDOUT;
  }
  /* The kinds below keep true time. */
  IS("direct") {
    long result = SYS_poll;
    __asm__ volatile("syscall" : "+a"(result) : "D"(0), "S"(0), "d"(span) : "rcx", "r11", "memory");
    return result == 0;
  }
  IS("syscall") return syscall(SYS_epoll_wait, epoll_create1(0), &(struct epoll_event){ 0 }, 1, span) == 0;
  IS("periodic") {
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    timerfd_settime(timer, 0, &(struct itimerspec){ relative, relative }, 0);
    return read(timer, &until, 8) == 8;
  }
  return pause();
}

static void *repeat(void *kind) {
  int pair[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  for (;;) {
    long from = now();
    if (wait_once(kind, pair[0])) dprintf(1, "%s %ld\n", (char *)kind, (now() - from) / 1000);
  }
}

int main(int count, char **args) {
  span = atol(args[1]);
  for (int i = 2; i < count; i++) pthread_create(&(pthread_t){ 0 }, 0, repeat, args[i]);
  dprintf(1, "ready\n");
  for (;;) pause();
}
