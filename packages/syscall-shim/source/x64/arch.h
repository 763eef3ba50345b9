/* The registers and calling conventions of x86-64 Linux. */
#pragma once
#include <ucontext.h>

#define SECCOMP_ARCH AUDIT_ARCH_X86_64
#define RED_ZONE 128
#define SYSCALL_BYTES 2
/* How far the program counter has passed a breakpoint when that traps. */
#define BREAKPOINT_ADVANCE 1
#define VDSO(name) __vdso_##name
#define ALLOW_ARCH_CALLS ALLOW(arch_prctl),
#define TRAP_FLAG 0x100L
#define DIRECTION_FLAG 0x400L
#define RESUME_FLAG 0x10000L

typedef long registers_t[NGREG];
enum { REG_RESULT = REG_RAX, REG_ARG0 = REG_RDI, REG_ARG1 = REG_RSI, REG_FP = REG_RBP, REG_SP = REG_RSP, REG_PC = REG_RIP };
#define CALL_ARGUMENTS(r) {r[REG_RDI], r[REG_RSI], r[REG_RDX], r[REG_R10], r[REG_R8], r[REG_R9]}

/* The XSAVE area, up to and including AVX-512. */
struct fpu {
  _Alignas(64) struct _libc_fpstate legacy;
  char extended[2176];
};

#define REGISTERS(context) ((long *)(context)->uc_mcontext.gregs)
#define FPU(context) ((struct fpu *)(context)->uc_mcontext.fpregs)

static inline long real_call(long number, long a, long b, long c, long d, long e, long f) {
  register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
  __asm__ volatile("syscall"
                   : "+a"(number)
                   : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
                   : "rcx", "r11", "memory");
  return number;
}

static inline void call_without_arguments(long number) { __asm__ volatile("syscall" : "+a"(number) : : "rcx", "r11", "memory"); }

/* direct-calls.c */
void map_direct_calls(void);

/* The instruction cache is coherent. */
static inline void flush_code(const void *) {}
