/* Chooses the next thread by the seed, and lets time pass when none can run. */
#include "shim.h"

/* A wait of this length shows that a thread is not polling. */
#define REAL_WAIT_NS 10000
/*
 * Beyond the free ones, each poll takes this long. The thread pays in advance for many, to save
 * round trips.
 */
#define POLL_NS 10000
#define POLLS_PER_THROTTLE 100
/* After a second of polling, polls take ten times as long. */
#define SHORT_THROTTLES 1000
#define YIELD_NS 250L
#define YIELD_DOUBLINGS 12

static long stall_ns;
static u64 sites_start, sites_count;
static bool should_switch;

void begin_turn(u64 seed, long stall_duration, u64 first_site, u64 site_count) {
  SHARED->random = next_random(&seed);
  data_random = next_random(&seed);
  stall_ns = stall_duration;
  sites_start = first_site;
  sites_count = site_count;
}

/* Returns its last argument, which a wake-up before the deadline replaces. */
long block(enum state state, long deadline, long timeout_result) {
  current->state = state;
  current->deadline = MIN(deadline, LIMIT_NEVER);
  current->blocked_at = SHARED->now;
  return timeout_result;
}

void wake(struct thread *t, long result) {
  if (t->state == STALLED) t->blocked_at = LIMIT_NEVER;
  t->state = READY;
  t->registers[REG_RESULT] = result;
  t->deadline = LIMIT_NEVER;
  t->slack = t->remaining_at = 0;
  t->has_wall_deadline = false;
}

/*
 * A thread that was just woken or created races with the running one, so a switch is likelier than
 * at other calls.
 */
void favor_switch(void) { should_switch |= next_random(&SHARED->random) >> 32 < 16 * SHARED->yield_below; }

/*
 * A polling thread looks once more after the others have run. It may then block for long, which
 * saves the round trip of its next poll.
 */
static long slack_of(const struct thread *t) {
  return t->state == SLEEPING && t->seen_calls != active_calls && t->deadline <= SHARED->horizon ? 0 : t->slack;
}

/* When a thread can next run without the simulator; 0 if one can now. */
long next_deadline(void) {
  long first = LIMIT_NEVER;
  EACH_THREAD(t) {
    if (t->state == READY) return 0;
    first = MIN(first, t->deadline + slack_of(t));
  }
  return first;
}

/* Consecutive yields wait for another thread, which may be stalled, so they back off. */
long yield(void) {
  long doublings = current->yields++ / 2;
  return block(STALLED, SHARED->now + (YIELD_NS << MIN(doublings, YIELD_DOUBLINGS)), 0);
}

static void throttle(void) {
  long ns = POLLS_PER_THROTTLE * POLL_NS * (current->throttles++ < SHORT_THROTTLES ? 1 : 10);
  SHARED->polls = FREE_POLLS - POLLS_PER_THROTTLE;
  SHARED->cpu_time += ns;
  block(STALLED, SHARED->now + ns, 0);
}

static void stall_if_at_site(void) {
  unsigned site = stall_site();
  if (site - sites_start >= sites_count) return;
  block(STALLED, SHARED->now + stall_ns, 0);
  if (sites_count <= LIMIT_REPORTED_SITES) report(EVENT_STALL, site, 0);
}

static struct thread *draw_ready_thread(void) {
  struct thread *chosen = 0;
  unsigned ready = 0;
  EACH_THREAD(t) {
    if (t->deadline <= SHARED->now) wake(t, t->registers[REG_RESULT]);
    if (t->state == READY && (unsigned)next_random(&SHARED->random) % ++ready == 0) chosen = t;
  }
  return chosen;
}

static struct thread *wait_for_ready_thread(void) {
  for (;;) {
    if (SHARED->now > SHARED->horizon) {
      exchange(SHARED->now);
      continue;
    }
    struct thread *chosen = draw_ready_thread();
    if (chosen) return chosen;
    long deadline = next_deadline();
    if (deadline > SHARED->horizon) exchange(deadline);
    else SHARED->now = deadline;
  }
}

static void note_end_of_wait(void) {
  if (SHARED->now - current->blocked_at >= REAL_WAIT_NS) SHARED->polls = current->throttles = 0;
  current->blocked_at = LIMIT_NEVER;
}

/* Afterwards `current` is ready. Reaching the horizon ends a time slice, so no thread starves. */
void schedule(void) {
  if (current->state == READY) {
    note_end_of_wait();
    if (SHARED->polls > FREE_POLLS) throttle();
    else if (drew_stall()) stall_if_at_site();
  }
  if (current->state == READY && !should_switch && !drew_yield() && SHARED->now <= SHARED->horizon) return;
  should_switch = false;
  switch_to(wait_for_ready_thread());
  note_end_of_wait();
}
