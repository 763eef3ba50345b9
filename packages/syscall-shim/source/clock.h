/* The page that the shim shares with its vDSO. Times are nanoseconds of the node's monotonic clock. */
#pragma once
#include <stdbool.h>
#include <time.h>
#include "protocol.h"

typedef unsigned long u64;

#define SECOND 1000000000L
#define CLOCK_READ_NS 25
/* A thread that reads the clock or makes calls this often without blocking is probably polling. */
#define FREE_POLLS 20000
/* Not a Linux call: the vDSO makes it to enter the scheduler. */
#define SYS_reschedule 0x3fff

struct shared {
  long now;
  long cpu_time;
  long wall_offset;
  long horizon; /* how far `now` may lead the simulator */
  long polls;   /* of the running thread */
  long locks;   /* since the latest scheduling point */
  int (*lock)(void *mutex);
  u64 random;
  u64 draw; /* 32 bits that decide whether the thread stalls or yields at this point */
  u64 stall_below, yield_below;
};
#define SHARED ((struct shared *)(ADDRESS_VDSO - 4096))

/* SplitMix64. */
static inline u64 next_random(u64 *state) {
  u64 z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}

/* Every clock read and trap takes time, and is a point at which threads may switch. */
static inline void pass_scheduling_point(long ns) {
  SHARED->now += ns;
  SHARED->cpu_time += ns;
  SHARED->polls++;
  SHARED->locks = 0;
  SHARED->draw = next_random(&SHARED->random) >> 32;
}

static inline bool drew_stall(void) { return SHARED->draw < SHARED->stall_below; }

/* From the other end of the range, so that stalls and yields rarely coincide. */
static inline bool drew_yield(void) { return 0xffffffff - SHARED->draw < SHARED->yield_below; }

static inline bool is_clock(int id) { return id <= CLOCK_BOOTTIME || id == CLOCK_TAI; }

static inline bool is_wall_clock(int id) {
  return id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
}

static inline long clock_value(int id) {
  if (id < 0 || id == CLOCK_PROCESS_CPUTIME_ID || id == CLOCK_THREAD_CPUTIME_ID) return SHARED->cpu_time;
  return SHARED->now + (is_wall_clock(id) ? SHARED->wall_offset : 0);
}

static inline struct timespec to_timespec(long ns) { return (struct timespec){ns / SECOND, ns % SECOND}; }
