/*
 * What the files of the shim share. There is no C library: its headers supply only types and
 * constants.
 */
#pragma once
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include "arch.h"
#include "clock.h"

#pragma GCC visibility push(hidden)

#define PAGE 4096L
#define COUNT(array) ((long)(sizeof(array) / sizeof *(array)))
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define SIGNAL_BIT(signal) (1UL << ((signal) - 1))
#define UNBLOCKABLE (SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP))
#define HAS_RESTORER 0x4000000
/* The result of a handler that leaves the call to the simulator. */
#define NOT_HANDLED (-4096L)

#define FIRST_SIX(a, b, c, d, e, f, ...) (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f)
/* A system call that reaches Linux. */
#define REAL(name, ...) real_call(SYS_##name, FIRST_SIX(__VA_ARGS__, 0, 0, 0, 0, 0, 0))

static inline u64 hash_word(u64 hash, u64 word) {
  hash = (hash ^ word) * 0x9e3779b97f4a7c15;
  return hash ^ hash >> 29;
}

static inline u64 hash_bytes(u64 hash, const void *bytes, long size) {
  for (long i = 0; i < size / 8; i++) hash = hash_word(hash, ((const u64 *)bytes)[i]);
  return hash;
}

/* The kernel's `struct sigaction`. */
struct action {
  u64 handler, flags, restorer, mask;
};

/* Usually one per address space. The child of a vfork is another, until it executes a program. */
struct process {
  int pid; /* 0 for a free slot */
  u64 pending;
  struct action actions[65];
};

enum state { FREE, READY, STALLED, SLEEPING, ON_FUTEX, IN_SIMULATOR };

struct thread {
  enum state state;
  int tid;
  long deadline, slack, blocked_at;
  long seen_calls; /* `active_calls` when it began to sleep */
  long futex;
  int futex_bits;
  bool has_wall_deadline, has_saved_mask, has_write_fault;
  struct process *process;
  long call;         /* the system call in progress, or -1 */
  long restart_with; /* what the register of its result held before */
  long remaining_at; /* where an interrupted sleep stores the time left */
  long polls, throttles, yields, sleeps, spins, quiet_reads, quiet_calls;
  long thread_pointer, stack_top;
  u64 mask, saved_mask, pending, awaited;
  stack_t altstack;
  struct fpu *fpu; /* in the kernel's signal frame until another thread runs */
  registers_t registers;
};

/* The first 32 bytes of a `siginfo_t`; the rest is zero. */
struct signal_info {
  int number, error, code, padding;
  long fields[2];
};

/* Each architecture's folder implements the functions from here to those of channel.c. */

/* cpu.c */
/* In the launcher, before its filter. `stack` is the initial one. */
bool prepare_launcher(const long *stack);
void prepare_first_thread(void);
/* The program makes memory executable that the simulator has not patched. */
void note_generated_code(void);
void note_round_trip(void);
/* The running thread has trapped at a system call, which may then be rewritten. */
void count_trap(long number);
void save_thread(int signal, ucontext_t *context);
_Noreturn void resume(const long *registers, const struct fpu *fpu);
void load_thread_pointer(long value);
/* For a protection fault. False if the instruction is not one that is made to trap. */
bool emulate_instruction(void);
/* The same for an instruction that is no scheduling point. */
bool emulate_quietly(void);
/* The system calls and commands of one architecture. */
long arch_call(long number, const long *args);
void arch_command(long kind, long a, long b, long c, long d);
u64 hash_registers(ucontext_t *context);

/* steps.c */
/*
 * Whether the thread traps again after one instruction. Call it last before the thread continues.
 */
void set_stepping(long *registers, struct fpu *fpu, bool is_on);
/* Call it first in a trap. Returns whether that is the end of a step. */
bool finish_step(siginfo_t *info, long *registers);
bool may_be_breakpoint(const siginfo_t *info);

/* frames.c */
/*
 * Builds Linux's signal frame below `top`, and passes it to the handler. False if it does not fit.
 */
bool push_signal_frame(const struct action *action, const struct signal_info *info, u64 mask, long bottom, long top);
bool pop_signal_frame(u64 *mask);

/* entry.S */
void *memcpy(void *to, const void *from, size_t size);
void *memset(void *to, int byte, size_t size);
bool try_copy(void *to, const void *from, size_t size);
extern char try_copy_access[], try_copy_failure[], return_from_signal[], vdso_start[], vdso_end[];

/* Access to the program's memory; false for a bad pointer. */
#define LOAD(variable, at) try_copy(&(variable), (void *)(at), sizeof(variable))
#define STORE(at, variable) store(at, &(variable), sizeof(variable))
static inline bool store(long at, const void *from, long size) {
  return (u64)at <= (u64)(ADDRESS_SHIM - size) && try_copy((void *)at, from, size);
}

/* channel.c */
void open_first_channel(void);
long fork_with_channel(void);
long receive(long **message);
void reply(long value, const void *data, long size);
void begin_request(long number, const long *args, long promised);
bool attach(long at, long size);
void cancel_request(void);
bool keep_as_quiet(void);
long unsent_bytes(void);
long queued_words(void);
void send_requests(long idle_until);

/* commands.c */
long run_commands(void);
void exchange(long idle_until);
void report(long event, long a, long b);

/* forward.c */
long attach_vector(long at, unsigned count);
long forward(long number, const long *args);

/* predict.c */
void set_forecast(long fd, const int *words);
void set_offer(long fd, long epoll_fd, const void *bytes, long size);
bool has_hint(long fd, int hint);
long queue_log(long number, const long *args);
long predict(long number, const long *args);
bool will_block(long number, const long *args);
void learn(long number, const long *args, long result);

/* threads.c */
extern struct thread threads[], *threads_end, *current;
#define EACH_THREAD(t) for (struct thread *t = threads; t < threads_end; t++)
struct thread *thread_of(int tid);
void create_first_thread(int pid, long entry, long stack);
void clone_thread(int pid, int tid, long stack, long thread_pointer);
void end_thread(struct thread *t);
void switch_to(struct thread *t);

/* scheduler.c */
void begin_turn(u64 seed, long stall_duration, u64 first_site, u64 site_count);
long block(enum state state, long deadline, long timeout_result);
void wake(struct thread *t, long result);
void favor_switch(void);
long next_deadline(void);
long yield(void);
void schedule(void);

/* stall-sites.c */
void set_program_text(long start, long end);
unsigned stall_site(void);

/* time.c */
extern long timer_slack;
long block_until(enum state state, long time_at, bool is_absolute, int clock, long timeout_result);
void set_wall_offset(long offset);
long time_call(long number, const long *args);

/* futex.c */
long futex_wake(long address, int most, int bits);
long futex_call(const long *args);

/* signals.c */
u64 due_signals(const struct thread *t);
bool is_ignored(const struct process *process, int signal);
long send_signal(int pid, int tid, const struct signal_info *info);
bool take_signal(struct thread *t, u64 mask, struct signal_info *info);
void forget_signals(int pid, int tid);
void deliver_fault(const siginfo_t *info);
void deliver_signals(void);

/* signal-frames.c */
stack_t describe_altstack(void);
bool enter_handler(const struct action *action, const struct signal_info *info);
long leave_handler(void);

/* signal-calls.c */
long use_temporary_mask(long at, long size);
long signal_call(long number, const long *args);

/* calls.c */
extern u64 data_random;
/* All calls so far that were neither sleeps nor quiet. */
extern long active_calls;
long local_call(long number, const long *args);
long system_call(long number);

/* quiet-calls.c */
bool is_terminal_query(unsigned request);
bool take_quiet_call(void);
bool try_quiet_call(long number);

/* spins.c */
void start_cpu_timer(long limit_ms);
void note_progress(void);
bool has_exceeded_cpu_limit(ucontext_t *context);
bool has_proved_spin(ucontext_t *context);
void stall_spinning_thread(void);

/* stops.c */
void configure_stops(long tid, bool output);
long patch_code(const long *addresses, char *bytes, long count);
void describe_thread(const struct thread *t);
_Noreturn void return_to_program(void);
bool is_debug_trap(const siginfo_t *info, bool is_step);
void handle_debug_trap(bool is_step);
void stop_if_output(long number);
long call_at_stop(long number, const long *args);

/* traps.c */
u64 read_counter(void);
void install_trap_handler(void);
_Noreturn void continue_program(void);
/* Call it once the running thread has been saved. */
_Noreturn void serve_trap(int signal, const siginfo_t *info, bool is_step);

/* filter.c */
bool install_filter(void);
