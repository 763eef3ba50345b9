/* epoll, poll and select, with eventfd, timerfd and signalfd. */
#include "check.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>

static struct epoll_event found[8];

static int control(int epoll, int how, int fd, unsigned events) {
  return epoll_ctl(epoll, how, fd, &(struct epoll_event){events, {.u64 = (1UL << 62) + fd}});
}

static int ready(int epoll) { return epoll_wait(epoll, found, 8, 0) ? found[0].events : 0; }

static long take(int fd) {
  long value;
  return read(fd, &value, 8) < 0 ? -1 : value;
}

static void triggers(unsigned mode) {
  int epoll = epoll_create1(EPOLL_CLOEXEC), ends[2];
  pipe(ends);
  SHOW(control(epoll, EPOLL_CTL_ADD, ends[0], EPOLLIN | mode) ?: ready(epoll));
  for (int i = 0; i < 2; i++) {
    write(ends[1], "x", 1);
    SHOW(events_of(epoll));
    SHOW(ready(epoll));
    SHOW(ready(epoll));
  }
  SHOW(read(ends[0], buffer, 1) * ready(epoll));
  SHOW(control(epoll, EPOLL_CTL_MOD, ends[0], EPOLLIN | mode) ?: ready(epoll));
  SHOW(close(ends[1]) ?: ready(epoll));
  int copy = dup(ends[0]);
  SHOW(close(ends[0]) ?: ready(epoll));
  SHOW(close(copy) ?: ready(epoll));
}

static void interests(void) {
  int epoll = LEGACY(epoll_create, 1), outer = epoll_create1(0), a = eventfd(1, 0), b = eventfd(1, 0);
  SHOW(LEGACY(epoll_create, 0));
  SHOW(control(outer, EPOLL_CTL_ADD, epoll, EPOLLIN) ?: ready(outer));
  SHOW(control(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
  SHOW(control(epoll, EPOLL_CTL_ADD, epoll, EPOLLIN));
  SHOW(control(epoll, EPOLL_CTL_ADD, file_with("f", ""), EPOLLIN));
  SHOW(control(epoll, EPOLL_CTL_MOD, a, EPOLLIN));
  SHOW(control(a, EPOLL_CTL_ADD, b, EPOLLIN));
  SHOW(control(epoll, EPOLL_CTL_ADD, a, EPOLLIN) ?: ready(outer));
  SHOW(control(epoll, EPOLL_CTL_ADD, a, EPOLLIN));
  SHOW(control(epoll, EPOLL_CTL_ADD, b, EPOLLIN));
  for (int i = 0; i < 3; i++) SHOW(epoll_wait(epoll, found, 1, -1) * found[0].data.u64);
  SHOW(LEGACY(epoll_wait, epoll, found, 0, 0));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_DEL, a, 0));
  take(b);
  SHOW(epoll_pwait2(epoll, found, 8, &(struct timespec){0, 1000}, 0));
  IN_CHILD(usleep(1000); eventfd_write(b, 1));
  SHOW(epoll_wait(outer, found, 8, -1));
  reap();
}

static void sets(void) {
  int fd = LEGACY(eventfd, 0, 0);
  struct pollfd list[] = {{fd, POLLIN, 0}, {-1, POLLIN, 7}, {60, 0, 0}, {fd, POLLOUT, 0}};
  SHOW(poll(list, 2, 1));
  SHOW(poll(list, 4, -1));
  for (int i = 0; i < 4; i++) SHOW(list[i].revents);
  SHOW(ppoll(list, 1, &(struct timespec){0, -1}, 0));
  long in = 1L << fd, out = in, timeout[] = {0, 1000};
  SHOW(RAW(pselect6, fd + 1, &in, &out, 0L, 0L, 0L));
  SHOW(in + (out >> fd));
  SHOW(LEGACY(select, fd + 1, &out, 0L, 0L, timeout));
  SHOW(out + timeout[1]);
  SHOW(LEGACY(select, 61, &(long){1L << 60}, 0L, 0L, 0L));
}

static void counters(void) {
  int fd = RAW(eventfd2, 2, EFD_NONBLOCK | EFD_SEMAPHORE);
  for (int i = 0; i < 3; i++) SHOW(take(fd));
  SHOW(read(fd, buffer, 4));
  SHOW(eventfd_write(fd, -1));
  SHOW(eventfd_write(fd, -2) ?: events_of(fd));
  SHOW(eventfd_write(fd, 1));
  struct itimerspec setting = {{7, 0}, {1000, 0}}, old;
  int timer = timerfd_create(CLOCK_REALTIME, 0);
  SHOW(timerfd_create(99, 0));
  SHOW(timerfd_settime(fd, 0, &setting, 0));
  SHOW(timerfd_settime(timer, 0, &setting, 0) ?: events_of(timer));
  SHOW(timerfd_gettime(timer, &old) ?: old.it_value.tv_sec > 900);
  SHOW(timerfd_settime(timer, 0, &(struct itimerspec){{0, 1000000}, {0, 1}}, &old));
  SHOW(old.it_interval.tv_sec);
  SHOW(usleep(5000) ?: take(timer) >= 5);
  SHOW(take(timer) > 0);
  setting.it_interval.tv_sec = 0;
  clock_gettime(CLOCK_REALTIME, &setting.it_value);
  SHOW(timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, 0) ?: take(timer));
  SHOW(timerfd_gettime(timer, &old) ?: old.it_value.tv_nsec);
}

static volatile int handled;
static void handle(int number) { handled += number; }

static void signals(void) {
  sigset_t none, blocked;
  sigemptyset(&none);
  blocked = none;
  sigaddset(&blocked, SIGUSR1);
  sigprocmask(SIG_BLOCK, &blocked, 0);
  signal(SIGUSR1, handle);
  int epoll = epoll_create1(0);
  SHOW(raise(SIGUSR1) ?: ppoll(0, 0, 0, &none));
  SHOW(raise(SIGUSR1) ?: pselect(0, 0, 0, 0, 0, &none));
  SHOW(raise(SIGUSR1) ?: epoll_pwait(epoll, found, 1, -1, &none));
  struct signalfd_siginfo info;
  int fd = RAW(signalfd4, -1, &blocked, 8, SFD_NONBLOCK);
  SHOW(read(fd, &info, sizeof info));
  control(epoll, EPOLL_CTL_ADD, fd, EPOLLIN);
  IN_CHILD(usleep(1000); kill(getppid(), SIGUSR1));
  SHOW(epoll_wait(epoll, found, 1, -1));
  SHOW(read(fd, &info, sizeof info) + info.ssi_signo);
  SHOW(ready(epoll));
  SHOW(kill(getpid(), SIGUSR1) ?: ready(epoll));
  SHOW(handled + reap());
}

int main(void) {
  triggers(0);
  triggers(EPOLLET);
  triggers(EPOLLONESHOT);
  interests();
  sets();
  counters();
  signals();
}
