/*
 * Stops for debuggers and coverage, which the program cannot observe. A stop is neither a
 * scheduling point nor a round trip: the clock, the random state, the hints and the queued requests
 * stay as they are.
 */
#include "shim.h"

#define STDOUT 1
#define STDERR 2

static bool has_breakpoints, watches_output;
static long stepped_tid;

void configure_stops(long tid, bool output) {
  stepped_tid = tid;
  watches_output = output;
}

static void protect_code(long page) {
  if (page) REAL(mprotect, page, PAGE, PROT_READ | PROT_EXEC);
}

/* Swaps each byte with the one at its address. Kernels can forbid this through /proc/PID/mem. */
long patch_code(const long *addresses, char *bytes, long count) {
  long open_page = 0, done = 0;
  has_breakpoints = true;
  for (char old; done < count && LOAD(old, addresses[done]); done++) {
    char *at = (char *)addresses[done];
    if (!try_copy(at, bytes + done, 1)) {
      protect_code(open_page);
      open_page = (long)at & -PAGE;
      if (REAL(mprotect, open_page, PAGE, PROT_READ | PROT_WRITE) < 0) break;
      *at = bytes[done];
    }
    flush_code(at);
    bytes[done] = old;
  }
  protect_code(open_page);
  return done;
}

void describe_thread(const struct thread *t) {
  struct {
    registers_t registers;
    long thread_pointer;
    struct fpu fpu;
  } state = {.thread_pointer = t->thread_pointer, .fpu = *t->fpu};
  memcpy(state.registers, t->registers, sizeof state.registers);
  reply(t->tid, &state, sizeof state);
}

/* Serves commands until COMMAND_RESUME, and returns its argument. */
static long stop(long reason) {
  long place[] = {current->tid, current->registers[REG_PC], queued_words()};
  reply(reason, place, sizeof place);
  return run_commands();
}

static bool is_stepped(void) { return stepped_tid == current->tid || stepped_tid == STEP_ANY_THREAD; }

static _Noreturn void resume_thread(void) {
  note_progress();
  if (is_stepped()) set_stepping(current->registers, current->fpu, true);
  resume(current->registers, current->fpu);
}

/* A step over a system call ends here too, when its thread runs again. */
_Noreturn void return_to_program(void) {
  if (is_stepped()) stop(REASON_STEP);
  resume_thread();
}

bool is_debug_trap(const siginfo_t *info, bool is_step) {
  return is_step ? is_stepped() : has_breakpoints && may_be_breakpoint(info);
}

/* Only this outcome of a stop changes the run. */
static _Noreturn void stall_at_line(long ns) {
  current->spins = 0;
  block(STALLED, SHARED->now + ns, 0);
  report(EVENT_LINE_STALL, current->registers[REG_PC], 0);
  continue_program();
}

/* Returns only for a trap of the program's own. */
void handle_debug_trap(bool is_step) {
  if (is_step) return_to_program();
  current->registers[REG_PC] -= BREAKPOINT_ADVANCE;
  long delay_ns = stop(REASON_BREAKPOINT);
  if (delay_ns == 0) resume_thread();
  if (delay_ns > 0) stall_at_line(delay_ns);
  current->registers[REG_PC] += BREAKPOINT_ADVANCE;
}

/* By the time that the simulator sees a queued write, its thread has moved on. */
void stop_if_output(long number) {
  int fd = current->registers[REG_ARG0];
  if (watches_output && number == SYS_write && (fd == STDOUT || fd == STDERR)) stop(REASON_OUTPUT);
}

/* Has the simulator serve a call that cannot block, ahead of the queued ones. */
long call_at_stop(long number, const long *args) {
  long request[REQUEST_WORDS] = {
      [REQUEST_NUMBER] = number, [REQUEST_TID] = current->tid, [REQUEST_PROMISED] = -1,
      [REQUEST_FLAGS] = REQUEST_FLAG_IS_QUIET, [REQUEST_NOW] = SHARED->now};
  memcpy(request + REQUEST_ARGS, args, 6 * sizeof *args);
  reply(REASON_CALL, request, sizeof request);
  run_commands();
  return current->registers[REG_RESULT];
}
