/*
 * The page that the shim shares with its vDSO. Times are nanoseconds of the node's monotonic clock.
 */
#pragma once
#include <stdbool.h>
#include <time.h>
#include "protocol.h"

typedef unsigned long u64;

#define SECOND 1000000000L
#define CLOCK_READ_NS 25
/* A thread that reads the clock or makes calls this often without blocking is probably polling. */
#define FREE_POLLS 20000
/* So many reads in a row take no time. See quiet-calls.c. */
#define QUIET_READS 1000
/* Not a Linux call: the vDSO makes it to enter the scheduler. */
#define SYS_reschedule 0x3fff

struct shared {
  unsigned short hints[LIMIT_HINTS]; /* of each descriptor; a patched Go runtime reads them too */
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
  bool has_quiet_calls;
  long quiet_reads; /* of the running thread, since its latest other call */
  long wall_read_at;
  bool has_read_wall; /* since the latest timestamp in the log */
};
#define SHARED ((struct shared *)ADDRESS_HINTS)

/* SplitMix64. */
static inline u64 next_random(u64 *state) {
  u64 z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}

/*
 * Unless it is quiet, a clock read or trap takes time, and is a point at which threads may switch.
 */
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

static inline bool take_quiet_read(void) { return SHARED->has_quiet_calls && SHARED->quiet_reads++ < QUIET_READS; }

/* Programs use the wall clock for unique ids, so its readings differ even if no time has passed. */
static inline long take_reading(int id) {
  if (!SHARED->has_quiet_calls || !is_wall_clock(id)) return clock_value(id);
  SHARED->wall_read_at = SHARED->now > SHARED->wall_read_at ? SHARED->now : SHARED->wall_read_at + 1;
  SHARED->has_read_wall = true;
  return SHARED->wall_read_at + SHARED->wall_offset;
}

static inline struct timespec to_timespec(long ns) { return (struct timespec){ns / SECOND, ns % SECOND}; }
