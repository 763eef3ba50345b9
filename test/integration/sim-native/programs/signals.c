/* Handlers, masks, queues, interrupted calls and faults. */
#include "check.h"
#include <semaphore.h>
#include <setjmp.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <time.h>

static volatile int handled, stack_flags;
static siginfo_t last;
static sigset_t none, all;
static sigjmp_buf escape;
static int ends[2];

static void record(int signal, siginfo_t *info, void *context) {
  stack_t stack;
  sigaltstack(0, &stack);
  stack_flags = stack.ss_flags;
  last = *info;
  handled++;
  if (signal == SIGSEGV || signal == SIGFPE) siglongjmp(escape, 1);
  if (signal == SIGILL) SKIP_UNDEFINED((ucontext_t *)context);
}

static int handle(int signal, int flags) {
  handled = 0;
  return sigaction(signal, &(struct sigaction){.sa_sigaction = record, .sa_flags = SA_SIGINFO | flags}, 0);
}

static long pending(void) {
  long set;
  return RAW(rt_sigpending, &set, 8) ?: set;
}

static void masks_and_queues(void) {
  SHOW(handle(SIGKILL, 0));
  SHOW(RAW(rt_sigaction, SIGUSR1, 8L, 0, 8));
  SHOW(RAW(rt_sigprocmask, 9, &all, 0, 8));
  SHOW(RAW(rt_sigprocmask, SIG_BLOCK, &all, 0, 4));
  handle(SIGUSR1, 0);
  handle(SIGRTMIN, 0);
  SHOW(RAW(tkill, gettid(), SIGUSR1) ?: last.si_code);
  SHOW(RAW(tgkill, getpid(), -1, SIGUSR1));
  SHOW(RAW(rt_sigqueueinfo, getpid(), SIGUSR1, &(siginfo_t){.si_code = SI_QUEUE}) ?: last.si_code);
  SHOW(RAW(rt_tgsigqueueinfo, getpid(), gettid(), SIGUSR1, &(siginfo_t){.si_code = SI_MESGQ}) ?: last.si_code);
  sigprocmask(SIG_SETMASK, &all, 0);
  for (int i = 1; i <= 3; i++) sigqueue(getpid(), SIGRTMIN, (union sigval){i});
  SHOW(RAW(rt_sigtimedwait, &all, &last, 0, 8));
  SHOW(last.si_int);
  for (int i = 0; i < 3; i++) kill(getpid(), SIGUSR1);
  SHOW(raise(SIGHUP) ?: pending());
  signal(SIGHUP, SIG_IGN);
  SHOW(pending());
  SHOW(sigprocmask(SIG_SETMASK, &none, 0) ?: handled);
  SHOW(sigtimedwait(&all, 0, &(struct timespec){0, 1000000}));
  IN_CHILD(handle(SIGUSR1, SA_RESETHAND); SHOW(raise(SIGUSR1)); raise(SIGUSR1));
  SHOW(reap());
}

static void temporary_masks(void) {
  struct epoll_event event;
  int epoll = epoll_create1(0);
  handle(SIGUSR1, SA_RESTART);
  sigprocmask(SIG_SETMASK, &all, 0);
  SHOW(raise(SIGUSR1) ?: RAW(rt_sigsuspend, &none, 8));
  SHOW(raise(SIGUSR1) ?: ppoll(0, 0, 0, &none));
  SHOW(raise(SIGUSR1) ?: ppoll(0, 0, &(struct timespec){0}, &none));
  SHOW(raise(SIGUSR1) ?: pselect(0, 0, 0, 0, 0, &none));
  SHOW(raise(SIGUSR1) ?: epoll_pwait(epoll, &event, 1, -1, &none));
  SHOW(raise(SIGWINCH) ?: ppoll(0, 0, &(struct timespec){0, 1000000}, &none));
  SHOW(raise(SIGUSR1) ?: ppoll(&(struct pollfd){ends[1], POLLOUT}, 1, 0, &none));
  SHOW(handled);
  SHOW(sigwaitinfo(&all, 0));
  IN_CHILD(usleep(1000); _exit(3));
  SHOW(sigwaitinfo(&all, &last));
  SHOW(100 * last.si_code + last.si_status);
  reap();
  sigprocmask(SIG_SETMASK, &none, 0);
}

/* The timer repeats, so a busy machine cannot make a call miss its signal. */
static void interruptions(void) {
  struct timespec left;
  sem_t empty;
  sem_init(&empty, 0, 0);
  handle(SIGALRM, 0);
  ualarm(2000, 2000);
  SHOW(read(ends[0], buffer, 1));
  SHOW(sem_wait(&empty));
  handle(SIGALRM, SA_RESTART);
  SHOW(pause());
  SHOW(poll(0, 0, -1));
  SHOW(nanosleep(&(struct timespec){1000}, &left));
  SHOW(left.tv_sec > 900 && left.tv_sec <= 1000);
  IN_CHILD(usleep(10000); write(ends[1], "x", 1); usleep(10000));
  SHOW(read(ends[0], buffer, 1));
  SHOW(reap());
  ualarm(0, 0);
}

static int recurse(int depth) { return recurse(depth + 1) + 1; }

static void faults(void) {
  volatile int zero = 0;
  SHOW(sigaltstack(&(stack_t){buffer, 0, 100}, 0));
  SHOW(sigaltstack(&(stack_t){malloc(65536), 0, 65536}, 0));
  handle(SIGSEGV, SA_ONSTACK);
  handle(SIGFPE, 0);
  handle(SIGILL, 0);
  if (!sigsetjmp(escape, 1)) *(volatile int *)24 = 1;
  SHOW(last.si_addr);
  if (!sigsetjmp(escape, 1)) recurse(0);
  SHOW(stack_flags);
  if (!sigsetjmp(escape, 1)) zero = 7 / zero;
  SHOW(last.si_code);
  __asm__ volatile(UNDEFINED_INSTRUCTION);
  SHOW(handled);
  IN_CHILD(handle(SIGSEGV, 0); recurse(0));
  SHOW(WTERMSIG(reap()));
}

int main(void) {
  sigfillset(&all);
  pipe(ends);
  masks_and_queues();
  temporary_masks();
  interruptions();
  faults();
}
