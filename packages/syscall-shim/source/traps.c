/*
 * The handler of all real signals: system calls, trapped instructions, faults, and the timer that
 * finds loops.
 */
#include <linux/audit.h>
#include "shim.h"

#define TRAP_NS 200
#define HAS_RESTORER 0x4000000
#define CPUID 0xa20f
/* Replaces cpuid where the CPU cannot trap that. */
#define CLTS 0x060f
#define RDTSC 0x310f
#define RDTSCP 0xf9010f
#define EXACT_READS 16

/* Since the latest system call. */
static long counter_reads;

static bool is_at_instruction(unsigned opcode, int size) {
  unsigned code = 0;
  return try_copy(&code, (void *)current->registers[REG_RIP], size) && code == opcode;
}

static bool is_protection_fault(const siginfo_t *info) { return info->si_signo == SIGSEGV && info->si_code == SI_KERNEL; }

static bool is_at_cpuid(void) { return is_at_instruction(CPUID, 2) || is_at_instruction(CLTS, 2); }

static void emulate_cpuid(void) {
  greg_t *registers = current->registers;
  registers[REG_RIP] += 2;
  call_at_stop(EVENT_CPUID, (long[6]){(unsigned)registers[REG_RAX], (unsigned)registers[REG_RCX]});
}

/*
 * The time stamp counter runs at 1 GHz. A long series of reads gets jitter, without which the
 * entropy source of AWS-LC aborts. That is less than a read takes, so the counter never goes back.
 */
static u64 read_counter(void) {
  u64 state = SHARED->now;
  return SHARED->now + (counter_reads++ < EXACT_READS ? 0 : next_random(&state) % TRAP_NS);
}

static bool emulate_instruction(void) {
  greg_t *registers = current->registers;
  if (is_at_cpuid()) {
    emulate_cpuid();
    return true;
  }
  bool reads_core = is_at_instruction(RDTSCP, 3);
  if (!reads_core && !is_at_instruction(RDTSC, 2)) return false;
  registers[REG_RIP] += reads_core ? 3 : 2;
  u64 ticks = read_counter();
  registers[REG_RAX] = (unsigned)ticks;
  registers[REG_RDX] = ticks >> 32;
  if (reads_core) registers[REG_RCX] = 0;
  return true;
}

/* Removes all traces of single-stepping, which starts at a moment that differs from run to run. */
static void save_thread(int signal, const ucontext_t *context) {
  greg_t *registers = memcpy(current->registers, context->uc_mcontext.gregs, sizeof(gregset_t));
  current->fpu = (struct fpu *)context->uc_mcontext.fpregs;
  registers[REG_EFL] &= ~(TRAP_FLAG | RESUME_FLAG);
  if (signal != SIGSYS) return;
  registers[REG_R11] &= ~TRAP_FLAG;
  registers[REG_ERR] = registers[REG_TRAPNO] = registers[REG_CR2] = 0;
}

static void handle_trap(int signal, const siginfo_t *info) {
  current->spins = 0;
  if (signal != SIGSYS) {
    if (!is_protection_fault(info) || !emulate_instruction()) deliver_fault(info);
  } else if (info->si_arch != AUDIT_ARCH_X86_64) {
    report(EVENT_LEGACY_CALL, info->si_syscall, 0);
  } else {
    counter_reads = 0;
    current->call = (unsigned)info->si_syscall;
    long result = system_call(current->call);
    current->registers[REG_RAX] = result;
  }
}

_Noreturn void continue_program(void) {
  do {
    schedule();
    deliver_signals();
  } while (current->state != READY);
  return_to_program();
}

static void on_signal(int signal, siginfo_t *info, ucontext_t *context) {
  greg_t *registers = context->uc_mcontext.gregs;
  if (registers[REG_RIP] >> 32 == ADDRESS_SHIM >> 32) {
    if (signal == SIGVTALRM) return;
    if (registers[REG_RIP] != (long)try_copy_access) REAL(exit_group, 1);
    registers[REG_RIP] = (long)try_copy_failure;
    return;
  }
  if (signal == SIGTRAP && is_debug_trap(info)) {
    save_thread(signal, context);
    handle_debug_trap(info);
  }
  bool is_step = signal == SIGTRAP && info->si_code == TRAP_TRACE;
  if (is_step && !has_proved_spin(context)) return;
  if (signal == SIGVTALRM && !has_exceeded_cpu_limit(context)) return;
  save_thread(signal, context);
  if (signal == SIGVTALRM) report(EVENT_BUSY_LOOP, 0, 0);
  if (signal == SIGSYS) stop_if_output(info->si_syscall);
  if (signal == SIGSYS && info->si_arch == AUDIT_ARCH_X86_64 && try_quiet_call(info->si_syscall)) return_to_program();
  /* How often libc executes cpuid depends on the CPU's vendor, which must not change the run. */
  if (is_protection_fault(info) && is_at_cpuid() && take_quiet_call()) {
    emulate_cpuid();
    return_to_program();
  }

  /* The vDSO has passed its own scheduling point. */
  if (signal != SIGSYS || info->si_syscall != SYS_reschedule) pass_scheduling_point(TRAP_NS);
  if (is_step) stall_spinning_thread();
  else handle_trap(signal, info);
  continue_program();
}

/* No signal is ever blocked, so the handler can leave without restoring a mask. */
void install_trap_handler(void) {
  static char memory[1 << 17];
  static const int signals[] = {SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGVTALRM};
  /* The kernel's XSAVE area, at the top, may be shorter than a `struct fpu`. */
  stack_t stack = {.ss_sp = memory, .ss_size = sizeof memory - sizeof(struct fpu)};
  u64 flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART | SA_NODEFER | HAS_RESTORER;
  struct action action = {(u64)on_signal, flags, (u64)return_from_signal, 0};
  REAL(sigaltstack, &stack);
  for (long i = 0; i < COUNT(signals); i++) REAL(rt_sigaction, signals[i], &action, 0, 8);
  REAL(rt_sigprocmask, SIG_SETMASK, &action.mask, 0, 8);
}
