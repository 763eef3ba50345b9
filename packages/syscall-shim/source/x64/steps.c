/* Single steps by the trap flag. A breakpoint is an int3. */
#include "shim.h"

void set_stepping(long *registers, struct fpu *, bool is_on) {
  registers[REG_EFL] = (registers[REG_EFL] & ~TRAP_FLAG) | (is_on ? TRAP_FLAG : 0);
}

bool finish_step(siginfo_t *info, long *) { return info->si_signo == SIGTRAP && info->si_code == TRAP_TRACE; }

bool may_be_breakpoint(const siginfo_t *info) { return info->si_signo == SIGTRAP && info->si_code == SI_KERNEL; }
