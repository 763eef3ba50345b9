/* Executes the simulator's commands. protocol.ts describes their arguments. */
#include <elf.h>
#include "shim.h"

struct command {
  long kind, a, b, c, d, size;
  long data[];
};

static long cpu_limit_ms;

static void make_real_call(struct command *command) {
  long *args = command->data, *buffer = args + 6;
  if (command->b >= 0) args[command->b] = (long)buffer;
  reply(real_call(command->a, args[0], args[1], args[2], args[3], args[4], args[5]), buffer, command->size - 48);
}

static void map_file(const struct command *command) {
  const long *args = command->data;
  long fd = REAL(openat, AT_FDCWD, args + 6, command->a);
  long result = fd < 0 ? fd : REAL(mmap, args[0], args[1], args[2], args[3], fd, args[5]);
  REAL(close, fd);
  reply(result, 0, 0);
}

/* A second copy of the C library keeps its own function. */
static long hook_lock(long address) {
  if (SHARED->lock) return address;
  SHARED->lock = (void *)address;
  return ADDRESS_VDSO + ((Elf64_Ehdr *)ADDRESS_VDSO)->e_entry;
}

static void start_program(const struct command *command) {
  create_first_thread(command->a, command->b, command->c);
  current->mask = command->data[0];
  for (int signal = 1; signal <= 64; signal++) {
    if (command->data[1] & SIGNAL_BIT(signal)) current->process->actions[signal].handler = (u64)SIG_IGN;
  }
  set_program_text(command->data[2], command->data[3]);
  timer_slack = command->data[4];
  start_cpu_timer(cpu_limit_ms = command->d);
}

static void describe_signals(const struct thread *t) {
  const struct action *actions = t->process->actions;
  u64 masks[] = {t->mask, 0, t->pending | t->process->pending};
  for (int signal = 1; signal <= 64; signal++) {
    if (actions[signal].handler == (u64)SIG_IGN) masks[1] |= SIGNAL_BIT(signal);
  }
  reply(masks[1] & SIGNAL_BIT(SIGCHLD) || actions[SIGCHLD].flags & SA_NOCLDWAIT, masks, sizeof masks);
}

static void finish_call(struct thread *t, long result) {
  wake(t, t->has_write_fault ? -EFAULT : result);
  t->has_write_fault = false;
}

static void execute(struct command *command) {
  long a = command->a, b = command->b, c = command->c, d = command->d;
  struct signal_info info = {0};
  switch (command->kind) {
  case COMMAND_RUN:
    if (a > SHARED->now) SHARED->now = a;
    SHARED->horizon = b;
    set_wall_offset(c * SECOND + d);
    break;
  case COMMAND_TURN: begin_turn(a, b, c, d); break;
  case COMMAND_RATES:
    SHARED->yield_below = a;
    SHARED->stall_below = b;
    SHARED->has_quiet_calls = c;
    break;
  case COMMAND_WRITE:
    if (!store(a, command->data, command->size) && b) thread_of(b)->has_write_fault = true;
    break;
  case COMMAND_FINISH: finish_call(thread_of(a), b); break;
  case COMMAND_START: start_program(command); break;
  case COMMAND_CLONE: clone_thread(a, b, c, d); break;
  case COMMAND_END_THREAD: end_thread(thread_of(a)); break;
  case COMMAND_UNMAP: REAL(munmap, a, b); break;
  case COMMAND_MAP_ZEROS:
    if (REAL(mmap, a, b, c, d, -1) != a) REAL(exit_group, 1);
    break;
  case COMMAND_OFFER: set_offer(a, b, command->data, command->size); break;
  case COMMAND_FORECAST: set_forecast(a, (const int *)command->data); break;
  case COMMAND_CONFIGURE_STOPS: configure_stops(a, b); break;
  case COMMAND_PATCH: reply(patch_code(command->data, (char *)(command->data + a), a), command->data + a, a); break;
  case COMMAND_THREAD_STATE: describe_thread(a ? thread_of(a) : current); break;
  case COMMAND_READ: reply(0, (void *)a, b); break;
  case COMMAND_REAL_CALL: make_real_call(command); break;
  case COMMAND_MAP_FILE: map_file(command); break;
  case COMMAND_HOOK_LOCK: reply(hook_lock(a), 0, 0); break;
  case COMMAND_FORK:
    if (fork_with_channel() == 0 && current) start_cpu_timer(cpu_limit_ms);
    break;
  case COMMAND_FUTEX_WAKE: reply(futex_wake(a, b, c), 0, 0); break;
  case COMMAND_SIGNAL: reply(send_signal(a, b, (struct signal_info *)command->data), 0, 0); break;
  case COMMAND_TAKE_SIGNAL: reply(take_signal(thread_of(a), command->data[0], &info), &info, sizeof info); break;
  case COMMAND_SIGNAL_STATE: describe_signals(thread_of(a)); break;
  case COMMAND_IS_ON_FUTEX: reply(thread_of(a)->state == ON_FUTEX, 0, 0); break;
  default: arch_command(command->kind, a, b, c, d);
  }
}

/* Returns when the simulator lets the program run, with the first argument of that command. */
long run_commands(void) {
  for (;;) {
    long *message, words = receive(&message);
    for (long at = 0; at < words;) {
      struct command *command = (struct command *)(message + at);
      execute(command);
      if (command->kind == COMMAND_RUN || command->kind == COMMAND_RESUME) return command->a;
      at += (sizeof *command + command->size + 7) / 8;
    }
  }
}

/* One round trip. The simulator need not respond before `idle_until`. */
void exchange(long idle_until) {
  set_offer(-1, -1, 0, 0);
  note_round_trip();
  send_requests(idle_until);
  run_commands();
}

void report(long event, long a, long b) {
  begin_request(event, (long[6]){a, b}, -1);
  exchange(0);
}
