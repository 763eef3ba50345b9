/*
 * The first process is the launcher. It never runs a program: the simulator has it fork a child for
 * each one.
 */
#include <linux/prctl.h>
#include <sys/resource.h>
#include "shim.h"

static long parse_decimal(const char *text) {
  long value = 0;
  while (*text) value = 10 * value + *text++ - '0';
  return value;
}

static bool map_vdso(void) {
  long size = vdso_end - vdso_start;
  if (REAL(mmap, SHARED, PAGE + size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1) < 0) return false;
  memcpy((void *)ADDRESS_VDSO, vdso_start, size);
  return REAL(mprotect, ADDRESS_VDSO, size, PROT_READ | PROT_EXEC) == 0;
}

/* The only argument is the simulator's pid. */
__attribute__((used)) _Noreturn void start(const long *stack) {
  /* Ctrl-C must not end programs before their worker. */
  REAL(setpgid, 0);
  REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (stack[0] != 2 || REAL(getppid, 0) != parse_decimal((char *)stack[2])) REAL(exit_group, 1);
  struct rlimit no_core_files = {0, 0};
  REAL(setrlimit, RLIMIT_CORE, &no_core_files);
  /* The kernel may have put its own vDSO among the program's addresses. */
  REAL(munmap, 0, ADDRESS_SHIM);
  install_trap_handler();
  open_first_channel();
  if (!map_vdso() || REAL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV) < 0 || !prepare_launcher(stack) || !install_filter()) REAL(exit_group, 1);
  run_commands();
  continue_program();
}
