/* The registers and calling conventions of ARM64 Linux. */
#pragma once
#include <signal.h>
#include <ucontext.h>

#define SECCOMP_ARCH AUDIT_ARCH_AARCH64
#define RED_ZONE 0
#define SYSCALL_BYTES 4
#define BREAKPOINT_ADVANCE 0
#define VDSO(name) __kernel_##name
#define ALLOW_ARCH_CALLS
/* The bits of pstate that belong to the program: NZCV and DIT. */
#define USER_FLAGS 0xf1000000L
/* Two executable pages: the slots of steps.c, and the return from a program's signal handler. */
#define ADDRESS_SLOTS (ADDRESS_VDSO + 0x10000)
#define ADDRESS_RESTORER (ADDRESS_SLOTS + PAGE)

/* ARM64 lacks these calls. No program can pass their numbers, which exceed 32 bits. */
enum { SYS_open = 1L << 32, SYS_stat, SYS_lstat, SYS_access, SYS_readlink, SYS_poll, SYS_select, SYS_epoll_wait, SYS_time, SYS_pause,
       SYS_rename, SYS_unlink, SYS_mkdir };

typedef long registers_t[34];
enum { REG_RESULT = 0, REG_ARG0 = 0, REG_ARG1, REG_ARG2, REG_FP = 29, REG_LR, REG_SP, REG_PC, REG_PSTATE };
#define CALL_ARGUMENTS(r) {r[0], r[1], r[2], r[3], r[4], r[5]}
/* In most operands, this number stands for zero instead of sp. */
#define ZERO_REGISTER 31

/*
 * The kernel's `fpsimd_context`, the first record of a signal frame. Programs are not told of SVE.
 */
struct fpu {
  _Alignas(16) unsigned magic;
  unsigned size, status, control;
  char vectors[32][16];
};

/* The kernel's `rt_sigframe`. */
struct frame {
  siginfo_t info;
  ucontext_t context;
};

/* They follow the fault address. */
#define REGISTERS(context) ((long *)&(context)->uc_mcontext + 1)
#define FPU(context) ((struct fpu *)(context)->uc_mcontext.__reserved)

static inline long real_call(long number, long a, long b, long c, long d, long e, long f) {
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b, x2 __asm__("x2") = c;
  register long x3 __asm__("x3") = d, x4 __asm__("x4") = e, x5 __asm__("x5") = f;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
  return x0;
}

static inline void call_without_arguments(long number) { real_call(number, 0, 0, 0, 0, 0, 0); }

/* Makes a change within one cache line visible to instruction fetches. */
static inline void flush_code(const void *at) {
  __asm__ volatile("dc cvau, %0; dsb ish; ic ivau, %0; dsb ish; isb" : : "r"(at) : "memory");
}
