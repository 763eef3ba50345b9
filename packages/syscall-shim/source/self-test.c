/*
 * Not part of the shim: the program that `dissent doctor` simulates. It prints lines of a name and
 * a hexadecimal value.
 */
#include <linux/futex.h>
#include <linux/sched.h>
#include "shim.h"
#include "self-test.h"

#define THREADS 3
#define STEPS 10
#define THREAD_FLAGS (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SETTLS)

static volatile int finished;
static volatile u64 order, intact_steps;

static void print(const char *name, u64 value) {
  char line[64], *end = line;
  while (*name) *end++ = *name++;
  *end++ = ' ';
  for (int shift = 60; shift >= 0; shift -= 4) *end++ = "0123456789abcdef"[value >> shift & 15];
  *end++ = '\n';
  REAL(write, 1, line, end - line);
}

/* A switch must keep the thread's own storage and vector registers. */
__attribute__((used)) static void work(u64 id) {
  __asm__ volatile(SET_VECTOR : : "r"(id));
  for (int step = 0; step < STEPS; step++) {
    u64 local, vector;
    REAL(getppid, 0);
    __asm__ volatile(GET_LOCAL_AND_VECTOR : "=r"(local), "=r"(vector));
    intact_steps += local == id && vector == id;
    order = order << 2 | id;
  }
  finished++;
  REAL(futex, &finished, FUTEX_WAKE_PRIVATE, 1);
  REAL(exit, 0);
}

static void start_thread(u64 id) {
  static _Alignas(16) u64 stacks[THREADS][512];
  stacks[id][0] = id;
  clone_and_work(THREAD_FLAGS, stacks + id + 1, stacks[id], id);
}

static long monotonic_ns(void) {
  struct timespec time = {0, 0};
  REAL(clock_gettime, CLOCK_MONOTONIC, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

ENTRY_POINT void _start(void) {
  for (int id = 0; id < THREADS; id++) start_thread(id);
  for (int seen; (seen = finished) < THREADS;) REAL(futex, &finished, FUTEX_WAIT_PRIVATE, seen);
  print("order", order);
  print("corruptSteps", THREADS * STEPS - intact_steps);

  struct timespec hour = {3600, 0};
  u64 ns = monotonic_ns(), ticks = cpu_counter();
  REAL(nanosleep, &hour);
  print("sleptSeconds", (monotonic_ns() - ns) / SECOND);
  print("counterSeconds", (cpu_counter() - ticks) / SECOND);

  u64 bits = 0;
  REAL(getrandom, &bits, sizeof bits);
  print("random", bits);
  print("hardwareRandom", sees_hardware_randomness());
  REAL(exit_group, 0);
}
