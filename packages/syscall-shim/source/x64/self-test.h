/* The instructions of self-test.c. */
#include <cpuid.h>

#define ENTRY_POINT __attribute__((force_align_arg_pointer))
#define SET_VECTOR "movq %0, %%xmm7"
#define GET_LOCAL_AND_VECTOR "mov %%fs:0, %0; movq %%xmm7, %1"

static void clone_and_work(long flags, void *stack, void *local, u64 id) {
  long number = SYS_clone;
  register u64 *storage __asm__("r8") = local;
  __asm__ volatile("syscall; test %%eax, %%eax; jnz 1f; mov %%rbx, %%rdi; call work; 1:"
                   : "+a"(number)
                   : "D"(flags), "S"(stack), "b"(id), "r"(storage)
                   : "rcx", "r11", "memory");
}

static u64 cpu_counter(void) { return __builtin_ia32_rdtsc(); }

static bool sees_hardware_randomness(void) {
  unsigned a, b, c, d;
  __cpuid(1, a, b, c, d);
  return c & bit_RDRND;
}
