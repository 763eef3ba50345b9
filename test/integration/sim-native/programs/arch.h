/* What the test programs do differently on each architecture. */
#ifdef __x86_64__
#include <asm/prctl.h>

#define MACHINE "x86_64"
#define ON_X86(...) __VA_ARGS__
/* A system call that ARM64 lacks. There, libc makes its successor. */
#define LEGACY(name, ...) syscall(SYS_##name, ##__VA_ARGS__)
#define READ_COUNTER() __builtin_ia32_rdtsc()
#define SET_ROUNDING(mode) __builtin_ia32_ldmxcsr(0x1f80 | (mode) << 13)
#define GET_ROUNDING() (__builtin_ia32_stmxcsr() >> 13 & 3)
#define UNDEFINED_INSTRUCTION "ud2"
#define SKIP_UNDEFINED(context) ((context)->uc_mcontext.gregs[REG_RIP] += 2)
#define ADD_IN_MEMORY "addq %1, %0" : "+m"

#else
#include <sys/time.h>
#include <utime.h>

#define MACHINE "aarch64"
#define ON_X86(...)
#define LEGACY(name, ...) name(__VA_ARGS__)
#define READ_COUNTER() ({ long count; __asm__ volatile("mrs %0, cntvct_el0" : "=r"(count)); count; })
#define SET_ROUNDING(mode) __builtin_aarch64_set_fpcr((mode) << 22)
#define GET_ROUNDING() (__builtin_aarch64_get_fpcr() >> 22 & 3)
#define UNDEFINED_INSTRUCTION "udf 0"
#define SKIP_UNDEFINED(context) ((context)->uc_mcontext.pc += 4)
#define ADD_IN_MEMORY ".arch armv8.1-a; stadd %1, %0" : "+Q"
#endif
