/*
 * The seccomp filter. Every call of the program traps, and the shim itself may make only the calls
 * listed here.
 */
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/prctl.h>
#include <linux/seccomp.h>
#include "shim.h"

#define FIELD(name, offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, name) + (offset))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_##action)
#define TRAP_UNLESS(value) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), RETURN(TRAP)
#define ALLOW(name) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##name, 0, 1), RETURN(ALLOW)

static struct sock_filter rules[] = {
    FIELD(instruction_pointer, 4), TRAP_UNLESS(ADDRESS_SHIM >> 32),
    FIELD(arch, 0), TRAP_UNLESS(SECCOMP_ARCH),
    FIELD(nr, 0),
    /* The channel. */
    ALLOW(read), ALLOW(write), ALLOW(pipe2), ALLOW(close),
    /* Memory, and the files behind it. */
    ALLOW(mmap), ALLOW(munmap), ALLOW(mremap), ALLOW(mprotect), ALLOW(madvise), ALLOW(mincore), ALLOW(openat), ALLOW(lseek),
    ALLOW(memfd_create),
    /* Traps. */
    ALLOW(rt_sigreturn), ALLOW(setitimer), ALLOW_ARCH_CALLS
    /* Processes. */
    ALLOW(clone), ALLOW(prctl), ALLOW(getpid), ALLOW(getppid), ALLOW(wait4), ALLOW(exit_group), ALLOW(restart_syscall),
    ALLOW(getcpu), ALLOW(sched_getaffinity), ALLOW(sched_setaffinity),
    RETURN(KILL_PROCESS),
};

bool install_filter(void) {
  struct sock_fprog program = {COUNT(rules), rules};
  return REAL(prctl, PR_SET_NO_NEW_PRIVS, 1) == 0 && REAL(prctl, PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}
