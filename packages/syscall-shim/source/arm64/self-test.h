/* The instructions of self-test.c. */

#define ENTRY_POINT
#define SET_VECTOR ".arch_extension fp; fmov d7, %0"
#define GET_LOCAL_AND_VECTOR "mrs %0, tpidr_el0; ldr %0, [%0]; fmov %1, d7"

static void clone_and_work(long flags, void *stack, void *local, u64 id) {
  register long x8 __asm__("x8") = SYS_clone, x0 __asm__("x0") = flags;
  register void *x1 __asm__("x1") = stack, *x3 __asm__("x3") = local;
  __asm__ volatile("svc 0; cbnz x0, 1f; mov x0, %1; bl work; 1:" : "+&r"(x0) : "r"(id), "r"(x8), "r"(x1), "r"(x3) : "memory");
}

static u64 cpu_counter(void) {
  u64 ticks;
  __asm__ volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}

/* Pointer authentication signs return addresses with a random key. `hint 8` is pacia1716. */
static bool sees_hardware_randomness(void) {
  for (long modifier = 0; modifier < 8; modifier++) {
    register long x17 __asm__("x17") = PAGE, x16 __asm__("x16") = modifier;
    __asm__ volatile("hint 8" : "+r"(x17) : "r"(x16));
    if (x17 != PAGE) return true;
  }
  return false;
}
