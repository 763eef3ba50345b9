/*
 * The handler of all real signals: system calls, trapped instructions, faults, and the timer that
 * finds loops.
 */
#include <linux/audit.h>
#include "shim.h"

#define TRAP_NS 200
#define EXACT_READS 16

/* Since the latest system call. */
static long counter_reads;

static bool is_protection_fault(const siginfo_t *info) { return info->si_signo == SIGSEGV && info->si_code == SI_KERNEL; }

/*
 * The CPU's counter runs at 1 GHz. A long series of reads gets jitter, without which the
 * entropy source of AWS-LC aborts. That is less than a read takes, so the counter never goes back.
 */
u64 read_counter(void) {
  u64 state = SHARED->now;
  return SHARED->now + (counter_reads++ < EXACT_READS ? 0 : next_random(&state) % TRAP_NS);
}

static void handle_trap(int signal, const siginfo_t *info) {
  current->spins = 0;
  if (signal != SIGSYS) {
    if (!is_protection_fault(info) || !emulate_instruction()) deliver_fault(info);
  } else if (info->si_arch != SECCOMP_ARCH) {
    report(EVENT_LEGACY_CALL, info->si_syscall, 0);
  } else {
    counter_reads = 0;
    current->call = (unsigned)info->si_syscall;
    current->restart_with = current->registers[REG_RESULT];
    long result = system_call(current->call);
    current->registers[REG_RESULT] = result;
  }
}

_Noreturn void continue_program(void) {
  do {
    schedule();
    deliver_signals();
  } while (current->state != READY);
  return_to_program();
}

_Noreturn void serve_trap(int signal, const siginfo_t *info, bool is_step) {
  if (signal == SIGVTALRM) report(EVENT_BUSY_LOOP, 0, 0);
  if (signal == SIGSYS) stop_if_output(info->si_syscall);
  if (signal == SIGSYS && info->si_arch == SECCOMP_ARCH && try_quiet_call(info->si_syscall)) return_to_program();
  if (is_protection_fault(info) && emulate_quietly()) return_to_program();

  /* The vDSO has passed its own scheduling point. */
  if (signal != SIGSYS || info->si_syscall != SYS_reschedule) pass_scheduling_point(TRAP_NS);
  if (is_step) stall_spinning_thread();
  else handle_trap(signal, info);
  continue_program();
}

static void on_signal(int signal, siginfo_t *info, ucontext_t *context) {
  long *registers = REGISTERS(context);
  if (registers[REG_PC] >> 32 == ADDRESS_SHIM >> 32) {
    if (signal == SIGVTALRM) return;
    /* The search for a spin has stepped into a rewritten call. */
    if (signal == SIGTRAP) return set_stepping(registers, FPU(context), false);
    if (registers[REG_PC] < (long)try_copy_access || registers[REG_PC] >= (long)try_copy_failure) REAL(exit_group, 1);
    registers[REG_PC] = (long)try_copy_failure;
    return;
  }
  if (signal == SIGVTALRM && !has_exceeded_cpu_limit(context)) return;
  bool is_step = finish_step(info, registers);
  if (is_debug_trap(info, is_step)) {
    save_thread(signal, context);
    handle_debug_trap(is_step);
  }
  if (is_step && !has_proved_spin(context)) return;
  save_thread(signal, context);
  if (signal == SIGSYS) count_trap(info->si_syscall);
  serve_trap(signal, info, is_step);
}

/* No signal is ever blocked, so the handler can leave without restoring a mask. */
void install_trap_handler(void) {
  static char memory[1 << 17];
  static const int signals[] = {SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGVTALRM};
  /* The vector registers, at the top, may take less room than a `struct fpu`. */
  stack_t stack = {.ss_sp = memory, .ss_size = sizeof memory - sizeof(struct fpu)};
  u64 flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_NODEFER | HAS_RESTORER;
  struct action action = {(u64)on_signal, flags, (u64)return_from_signal, 0};
  REAL(sigaltstack, &stack);
  for (long i = 0; i < COUNT(signals); i++) REAL(rt_sigaction, signals[i], &action, 0, 8);
  REAL(rt_sigprocmask, SIG_SETMASK, &action.mask, 0, 8);
}
