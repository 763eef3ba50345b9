/* Clocks, sleeps, interval timers and randomness. */
#include "check.h"
#include <sys/random.h>
#include <sys/time.h>
#include <time.h>

static long now(int clock) {
  struct timespec time;
  return clock_gettime(clock, &time) ?: time.tv_sec * 1000000000 + time.tv_nsec;
}

static struct timespec at(long ns) { return (struct timespec){ns / 1000000000, ns % 1000000000}; }

static void clocks(void) {
  struct timespec time = at(2000000);
  struct timeval coarse;
  long before = now(CLOCK_MONOTONIC), counter = READ_COUNTER();
  SHOW(RAW(nanosleep, &time, 0) ?: now(CLOCK_MONOTONIC) - before >= 2000000);
  SHOW(READ_COUNTER() > counter);
  ON_X86(SHOW(__builtin_ia32_rdtscp((unsigned *)buffer) > counter));
  time = at(before = now(CLOCK_REALTIME) + 2000000);
  SHOW(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &time, 0) ?: now(CLOCK_REALTIME) >= before);
  SHOW(RAW(gettimeofday, &coarse, 0) ?: labs(coarse.tv_sec - now(CLOCK_REALTIME) / 1000000000) < 60);
  ON_X86(SHOW(labs(coarse.tv_sec - RAW(time, 0)) < 60));
  SHOW(now(CLOCK_THREAD_CPUTIME_ID) > 0);
  SHOW(now(99));
  SHOW(RAW(clock_gettime, CLOCK_MONOTONIC, 8L));
  SHOW(clock_getres(CLOCK_MONOTONIC, &time) ?: time.tv_sec);
  SHOW(RAW(nanosleep, &(struct timespec){0, 1000000000}, 0));
  SHOW(RAW(nanosleep, 0L, 0));
}

static void timers(void) {
  sigset_t all;
  siginfo_t info;
  struct itimerval old;
  struct itimerspec left;
  timer_t timer;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, 0);
  SHOW(alarm(1000));
  SHOW(getitimer(ITIMER_REAL, &old) ?: old.it_value.tv_sec > 900);
  SHOW(setitimer(9, &old, 0));
  SHOW(setitimer(ITIMER_REAL, &(struct itimerval){{0}, {0, 1000000}}, 0));
  SHOW(setitimer(ITIMER_REAL, &(struct itimerval){{500, 7}, {0, 1000}}, 0) ?: sigwaitinfo(&all, 0));
  SHOW(setitimer(ITIMER_REAL, &(struct itimerval){0}, &old) ?: old.it_interval.tv_usec);
  SHOW(timer_create(CLOCK_REALTIME, &(struct sigevent){.sigev_signo = 99}, &timer));
  SHOW(timer_create(CLOCK_REALTIME, &(struct sigevent){.sigev_signo = SIGRTMIN, .sigev_value = {42}}, &timer));
  SHOW(timer_settime(timer, TIMER_ABSTIME, &(struct itimerspec){at(1000000), at(now(CLOCK_REALTIME) + 1000000)}, 0));
  usleep(10000);
  SHOW(sigwaitinfo(&all, &info));
  SHOW(info.si_code * info.si_int);
  SHOW(timer_getoverrun(timer) >= 5);
  SHOW(timer_gettime(timer, &left) ?: left.it_interval.tv_nsec);
  SHOW(timer_delete(timer));
  SHOW(timer_delete(timer));
}

int main(void) {
  clocks();
  timers();
  char *shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  IN_CHILD(getrandom(shared, 13, 0));
  SHOW(getrandom(buffer, 13, GRND_NONBLOCK));
  SHOW(reap() ?: memcmp(buffer, shared, 13) != 0 && buffer[13] == 0);
  SHOW(RAW(getrandom, 8L, 1, 0));
  SHOW(getrandom(buffer, 1, 64));
}
