/*
 * What the parts of the library for LD_PRELOAD share. The kernel measures every timed wait in true
 * time, so the library splits a wait into slices. Each slice lasts as long as the node's clock
 * needs to reach the deadline at its current rate, but at most `slice_ns`. A wait therefore follows
 * a drift that begins or ends while it is under way, and it never times out before its deadline.
 *
 * The library declares what it needs instead of including system headers, so that it depends on no
 * symbol versions. build.ts turns it into built-preload.ts.
 */

typedef long i64;
struct timespec { i64 seconds, nanoseconds; };
typedef const struct timespec *deadline;

int clock_gettime(int, struct timespec *);
int *__errno_location(void);
void *dlsym(void *, const char *);
/* musl has none. */
__attribute__((weak)) void *dlvsym(void *, const char *, const char *);

#define errno (*__errno_location())

enum { sys_clock_gettime = 228 };
enum { realtime = 0, monotonic = 1, boottime = 7, tai = 11, absolute = 1 };
enum { eintr = 4, eagain = 11, etimedout = 110 };

static const i64 millisecond = 1000000, second = 1000000000, slice_ns = 50000000, unit_rate = 1L << 32;

/* The harness reads these counters from the process's memory (`waits.ts`). */
extern struct counters { i64 drifted_waits, periodic_timers; } process_clock_counters;

/* The rate of the node's clock, in units of 2^-32. */
__attribute__((visibility("hidden"))) i64 clock_rate(void);

static inline i64 call(i64 number, i64 a, i64 b, i64 c, i64 d, i64 e, i64 f) {
  register i64 r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
  return number;
}

static inline i64 in_ns(deadline time) { return time->seconds * second + time->nanoseconds; }

static inline struct timespec from_ns(i64 ns) { return (struct timespec){ ns / second, ns % second }; }

static inline i64 shown_ns(int clock) {
  struct timespec now = { 0, 0 };
  clock_gettime(clock, &now);
  return in_ns(&now);
}

static inline i64 true_ns(int clock) {
  struct timespec now = { 0, 0 };
  call(sys_clock_gettime, clock, (i64)&now, 0, 0, 0, 0);
  return in_ns(&now);
}

/*
 * Missing, invalid and practically infinite times are passed on unchanged. So is zero, which polls,
 * or disarms a timer.
 */
static inline int is_finite(deadline time) {
  return time != 0 && (unsigned long)time->seconds < 1UL << 32 && (unsigned long)time->nanoseconds < 1000000000 && in_ns(time) != 0;
}

static inline void count(i64 *counter) { __atomic_fetch_add(counter, 1, __ATOMIC_RELAXED); }

/* The true length of the next slice of a wait that has `left` ns to go on the node's clock. */
static inline i64 slice_of(i64 left) {
  i64 rate = clock_rate();
  if (left <= 0) return 0;
  if (rate != unit_rate) count(&process_clock_counters.drifted_waits);
  double ns = (double)left * unit_rate / rate;
  return ns >= slice_ns ? slice_ns : (i64)ns + (rate != unit_rate);
}

/* Without a version, glibc before 2.36 returns the oldest one, which has another ABI. */
static inline void *next(const char *name, const char *version) {
  void *found = version != 0 && dlvsym != 0 ? dlvsym((void *)-1, name, version) : 0;
  return found != 0 ? found : dlsym((void *)-1, name);
}

/* Declares `real`, the function that `name` hides. */
#define REAL(name, version) \
  static __typeof__(name) *real; \
  if (real == 0) real = next(#name, version)

/* Sleeps for a span of the node's time. Returns 0 or an error number, as clock_nanosleep does. */
__attribute__((visibility("hidden"))) int sleep_for(deadline span, struct timespec *left);
