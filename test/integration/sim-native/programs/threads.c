/* Threads and futexes, also between processes. */
#include "check.h"
#include <linux/futex.h>
#include <linux/membarrier.h>
#include <pthread.h>
#include <semaphore.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static __thread long own;
static int total, word, other;

static pthread_t start(void *function, long argument) {
  pthread_t thread;
  pthread_create(&thread, 0, function, (void *)argument);
  return thread;
}

static long join(pthread_t thread) {
  void *result;
  return pthread_join(thread, &result) ?: (long)result;
}

static long count_up(long rounding) {
  SET_ROUNDING(rounding);
  for (int i = 0; i < 20; i++) {
    pthread_mutex_lock(&lock);
    int seen = total;
    sched_yield();
    total = seen + 1;
    own++;
    pthread_mutex_unlock(&lock);
  }
  return own + GET_ROUNDING();
}

static long wait_for_word(long bits) { return RAW(futex, &word, FUTEX_WAIT_BITSET_PRIVATE, 0, 0, 0, bits); }
static void outlive(pthread_t main_thread) { exit(SHOW(join(main_thread))); }

static void futexes(void) {
  SHOW(RAW(futex, &word, FUTEX_WAIT_PRIVATE, 1, 0));
  SHOW(RAW(futex, &word, FUTEX_WAIT_PRIVATE, 0, &(struct timespec){0, 1000000}));
  SHOW(RAW(futex, &word, FUTEX_WAIT_PRIVATE, 0, &(struct timespec){0, -1}));
  SHOW(RAW(futex, &word, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, &(struct timespec){1, 0}, 0, -1));
  SHOW(RAW(futex, 8L, FUTEX_WAIT_PRIVATE, 0, 0));
  SHOW(RAW(futex, (char *)&word + 1, FUTEX_WAKE_PRIVATE, 1));
  SHOW(RAW(futex, &word, FUTEX_WAKE, 1));
  SHOW(wait_for_word(0));
  pthread_t waiter = start(wait_for_word, 2);
  SHOW(RAW(futex, &word, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1, &other, 5));
  while (RAW(futex, &word, FUTEX_CMP_REQUEUE_PRIVATE, 0, 1, &other, 0) == 0) usleep(1000);
  SHOW(RAW(futex, &word, FUTEX_WAKE_PRIVATE, 1));
  SHOW(RAW(futex, &other, FUTEX_WAKE_BITSET_PRIVATE, 1, 0, 0, 1));
  SHOW(RAW(futex, &other, FUTEX_WAKE_BITSET_PRIVATE, 1, 0, 0, 2));
  SHOW(join(waiter));
}

static long wait_shared(void) { return RAW(futex, &word, FUTEX_WAIT, 0, 0); }

static void other_wake_ups(void) {
  for (int op = 0; op < 16; op++) {
    SHOW(RAW(futex, &word, FUTEX_WAKE_OP_PRIVATE, 1, 1, &other, FUTEX_OP(op, (op == FUTEX_OP_ADD ? -9 : op + 3), 0, 0)) ?: other);
  }
  pthread_t waiter = start(wait_for_word, 1);
  usleep(1000);
  SHOW(RAW(futex, &other, FUTEX_WAKE_OP_PRIVATE, 1, 1, &word, FUTEX_OP(FUTEX_OP_SET, 0, FUTEX_OP_CMP_LT, -1)));
  while (RAW(futex, &other, FUTEX_WAKE_OP_PRIVATE, 1, 1, &word, FUTEX_OP(FUTEX_OP_SET, 0, FUTEX_OP_CMP_GT, -1)) == 0) usleep(1000);
  SHOW(join(waiter));
  waiter = start(wait_shared, 0);
  SHOW(RAW(futex, &word, FUTEX_CMP_REQUEUE, 0, 1, &other, 5));
  while (RAW(futex, &word, FUTEX_CMP_REQUEUE, 0, 1, &other, 0) == 0) usleep(1000);
  RAW(futex, &other, FUTEX_WAKE, 1);
  SHOW(join(waiter));
}

static void between_processes(void) {
  struct { sem_t ready; pthread_mutex_t lock; } *shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t robust;
  pthread_mutexattr_init(&robust);
  pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&shared->lock, &robust);
  sem_init(&shared->ready, 1, 0);
  IN_CHILD(usleep(1000); pthread_mutex_lock(&shared->lock); sem_post(&shared->ready); usleep(1000));
  SHOW(sem_wait(&shared->ready));
  SHOW(pthread_mutex_lock(&shared->lock) == EOWNERDEAD);
  reap();
  IN_CHILD(SHOW(RAW(set_tid_address, &word) == gettid()); SHOW(RAW(set_robust_list, buffer, 1)); RAW(exit, 3));
  SHOW(reap());
}

static long count_cpus(long is_pinned) {
  cpu_set_t cpus = {0};
  CPU_SET(sched_getcpu(), &cpus);
  if (is_pinned) sched_setaffinity(0, sizeof cpus, &cpus);
  return sched_getaffinity(gettid(), sizeof cpus, &cpus) ?: CPU_COUNT(&cpus);
}

/* The shim repeats the simulator's response to the first of these threads. */
static void affinities(void) {
  for (int i = 0; i < 2; i++) SHOW(join(start(count_cpus, 0)) == count_cpus(0));
  SHOW(join(start(count_cpus, 1)));
}

int main(void) {
  pthread_t first = start(count_up, 1), second = start(count_up, 2), sleeper = start(pause, 0);
  SHOW(join(first));
  SHOW(join(second));
  SHOW(total);
  SHOW(join(start(gettid, 0)) != getpid());
  affinities();
  futexes();
  other_wake_ups();
  between_processes();
  SHOW(pthread_cancel(sleeper) ?: join(sleeper) == (long)PTHREAD_CANCELED);
  SHOW(RAW(clone, CLONE_THREAD, 0));
  ON_X86(SHOW(RAW(arch_prctl, ARCH_GET_FS, &first) ?: first == pthread_self()));
  SHOW(RAW(membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0) ?: RAW(membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0));
  SHOW(RAW(membarrier, 3, 0));
  start(outlive, pthread_self());
  pthread_exit((void *)5);
}
