/*
 * Loops without a scheduling point. A thread may spin on memory that only a suspended thread will
 * change: Go's background sweeper does so until all other sweepers have finished.
 *
 * A CPU timer notices the loop, at a moment that differs from run to run. The thread is then
 * single-stepped. If its registers and all writable memory repeat, the number of iterations so far
 * has left no trace. Suspending it at a canonical point of the cycle, the state with the lowest
 * hash, is therefore deterministic. Any other loop runs on until the CPU limit.
 */
#include <sys/time.h>
#include "shim.h"

#define TICK_MS 10
/*
 * Stepping starts after 1, 2, 4 ... ticks. This many steps per tick slow a long computation by a
 * few percent.
 */
#define STEPS_PER_TICK 128
#define FIRST_STALL_NS 400000L
#define STALL_DOUBLINGS 11
/* About ten seconds of virtual time. */
#define SPINS_MAX 22

static long ticks, ticks_max;
/* Of the latest proof. The same loop is likely to come again. */
static long proof_steps;

static struct {
  enum { FINDING_CYCLE, REACHING_LOWEST, COMPARING_MEMORY } phase;
  long steps, steps_max;
  u64 checkpoint, lowest, memory;
} search;

void start_cpu_timer(long limit_ms) {
  struct itimerval timer = {{0, 1000 * TICK_MS}, {0, 1000 * TICK_MS}};
  ticks_max = limit_ms / TICK_MS;
  REAL(setitimer, ITIMER_VIRTUAL, &timer);
}

void note_progress(void) { ticks = search.steps_max = 0; }

/* Called at each tick. */
bool has_exceeded_cpu_limit(ucontext_t *context) {
  long whole_ticks = ticks++;
  if (whole_ticks > 0 && (whole_ticks & (whole_ticks - 1)) == 0 && search.steps_max == 0) {
    memset(&search, 0, sizeof search);
    search.steps_max = STEPS_PER_TICK * whole_ticks + proof_steps;
    set_stepping(REGISTERS(context), FPU(context), true);
  }
  return whole_ticks > ticks_max;
}

/*
 * The registers, and in the lower bits the top of the stack, where unoptimized code keeps its
 * variables.
 */
static u64 hash_state(ucontext_t *context) {
  u64 stack[48] = {0};
  LOAD(stack, REGISTERS(context)[REG_SP] - RED_ZONE);
  return hash_registers(context) << 24 | hash_bytes(0, stack, sizeof stack) >> 40;
}

/* A page that the loop writes to is resident. */
static u64 hash_resident_pages(u64 hash, long start, long end) {
  static unsigned char is_resident[4096];
  static u64 page[PAGE / 8];
  for (; start < end; start += PAGE * COUNT(is_resident)) {
    long pages = MIN((end - start) / PAGE, COUNT(is_resident));
    if (REAL(mincore, start, pages * PAGE, is_resident) < 0) REAL(exit_group, 1);
    for (long i = 0; i < pages; i++) {
      if (is_resident[i] & 1 && LOAD(page, start + i * PAGE)) hash = hash_bytes(hash, page, PAGE);
    }
  }
  return hash;
}

/* Each line of the map begins with "START-END rwxp ". */
static u64 hash_memory(ucontext_t *context) {
  static char text[PAGE];
  u64 hash = hash_bytes(SHARED->now + SHARED->quiet_reads, FPU(context), sizeof(struct fpu)), range[2] = {0, 0};
  long fd = REAL(openat, AT_FDCWD, "/proc/self/maps", O_RDONLY), field = 0, size;
  while ((size = REAL(read, fd, text, sizeof text)) > 0) {
    for (const char *c = text; c < text + size; c++) {
      if (*c == '\n') field = range[0] = range[1] = 0;
      else if (*c == ' ' || (*c == '-' && field == 0)) field++;
      else if (field < 2) range[field] = 16 * range[field] + (*c <= '9' ? *c - '0' : *c - 'a' + 10);
      else if (field == 2 && *c == 'w' && range[0] < ADDRESS_SHIM) hash = hash_resident_pages(hash, range[0], range[1]);
    }
  }
  if (size < 0) REAL(exit_group, 1);
  REAL(close, fd);
  return hash;
}

/* Brent's algorithm. */
static void find_cycle(u64 state) {
  if (state == search.checkpoint) {
    search.phase = REACHING_LOWEST;
    search.steps_max = 3 * search.steps;
  } else if ((search.steps & (search.steps - 1)) == 0) search.checkpoint = search.lowest = state;
  else search.lowest = MIN(search.lowest, state);
}

/* Returns whether the proof is complete. */
static bool advance_search(ucontext_t *context) {
  if (++search.steps > search.steps_max) {
    search.steps_max = 0;
    return false;
  }
  u64 state = hash_state(context);
  if (search.phase == FINDING_CYCLE) find_cycle(state);
  else if (state < search.lowest || (state == search.lowest && search.phase == REACHING_LOWEST)) {
    /* A lower state shows that the true cycle is longer than the one that was found. */
    search.lowest = state;
    search.phase = COMPARING_MEMORY;
    search.memory = hash_memory(context);
  } else if (state == search.lowest) {
    search.steps_max = 0;
    return hash_memory(context) == search.memory;
  }
  return false;
}

/* Called after each step. */
bool has_proved_spin(ucontext_t *context) {
  if (advance_search(context)) return true;
  set_stepping(REGISTERS(context), FPU(context), search.steps_max > 0);
  return false;
}

/*
 * Each proof costs CPU time, so the stalls grow, and outlast those of the threads that it may be
 * waiting for.
 */
void stall_spinning_thread(void) {
  long spins = current->spins++, from = SHARED->now;
  EACH_THREAD(t) if (t->state == STALLED && t->spins == 0 && t->deadline > from) from = t->deadline;
  proof_steps = search.steps;
  block(STALLED, from + (FIRST_STALL_NS << MIN(spins, STALL_DOUBLINGS)), 0);
  report(EVENT_SPIN, spins >= SPINS_MAX, 0);
}
