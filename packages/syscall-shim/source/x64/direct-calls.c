/*
 * A trap costs several times as much as the rest of a call. The simulator therefore rewrites each
 * `syscall` that traps often, so that it jumps here through a table at a low address. The shim then
 * sees the registers that the trap would have saved, so the program runs the same way.
 */
#include <linux/audit.h>
#include "shim.h"

/* Rewriting a site costs about as much as these. */
#define TRAPS_BEFORE_REWRITE 64

#pragma GCC visibility push(hidden)

/* entry.S. Each entry has the same size, and passes its index to enter_directly(). */
extern char direct_entries[], direct_entries_end[];

/* Where the kernel saves the vector registers in a trap. Direct calls use the same place. */
struct fpu *trap_fpu;

static long return_addresses[LIMIT_DIRECT_CALLS], segments;
/* No site is rewritten if the host forbids the table's address. */
static long used = LIMIT_DIRECT_CALLS;

void map_direct_calls(void) {
  char **table = (void *)ADDRESS_DIRECT_CALLS;
  if (REAL(mmap, table, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1) < 0) return;
  long size = (direct_entries_end - direct_entries) / LIMIT_DIRECT_CALLS;
  for (long i = 0; i < LIMIT_DIRECT_CALLS; i++) table[i] = direct_entries + i * size;
  REAL(mprotect, table, PAGE, PROT_READ);
  used = 0;
}

/* Unwinders recognize a signal frame by the instructions of its rt_sigreturn, so those stay. */
void count_trap(long number) {
  static struct { long pc, traps; } sites[509];
  long *registers = current->registers, pc = registers[REG_RIP];
  if (used == LIMIT_DIRECT_CALLS || number == SYS_rt_sigreturn || pc >= ADDRESS_SHIM) return;
  typeof(*sites) *site = sites + pc % COUNT(sites);
  if (site->pc != pc) *site = (typeof(*sites)){pc, 0};
  if (++site->traps != TRAPS_BEFORE_REWRITE) return;
  trap_fpu = current->fpu;
  segments = registers[REG_CSGSFS];
  return_addresses[used] = pc;
  call_at_stop(EVENT_HOT_CALL, (long[6]){pc - SYSCALL_BYTES, ADDRESS_DIRECT_CALLS + 8 * used++});
}

/* Only the general registers and `fpregs` of the context exist. */
_Noreturn void enter_directly(ucontext_t *context, long index) {
  long *registers = REGISTERS(context);
  registers[REG_RIP] = registers[REG_RCX] = return_addresses[index];
  registers[REG_R11] = registers[REG_EFL];
  registers[REG_CSGSFS] = segments;
  siginfo_t info;
  info.si_signo = SIGSYS;
  info.si_syscall = registers[REG_RAX];
  info.si_arch = SECCOMP_ARCH;
  save_thread(SIGSYS, context);
  serve_trap(SIGSYS, &info, false);
}
