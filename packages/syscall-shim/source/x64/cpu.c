/* The state of an x86-64 thread, and the instructions that trap: cpuid and rdtsc. */
#include <asm/hwcap2.h>
#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <linux/prctl.h>
#include "shim.h"

#define DEFAULT_MXCSR 0x1f80
#define CPUID 0xa20f
#define RDTSC 0x310f
#define RDTSCP 0xf9010f
/* These replace the three in mapped code. */
#define CLTS 0x060f
#define RDMSR 0x320f
#define SWAPGS 0xf8010f
#define WATCHED_MAPPINGS 8
#define WATCHED_ROUND_TRIPS 256

static bool has_fsgsbase, traps_counter;
static long trapping_round_trips;

static long auxiliary_value(const long *stack, long type) {
  const long *word = stack + stack[0] + 2;
  while (*word++) {} /* the environment */
  while (word[0] != AT_NULL && word[0] != type) word += 2;
  return word[1];
}

bool prepare_launcher(const long *stack) {
  has_fsgsbase = auxiliary_value(stack, AT_HWCAP2) & HWCAP2_FSGSBASE;
  map_direct_calls();
  return REAL(prctl, PR_SET_TSC, PR_TSC_ENABLE) == 0;
}

void prepare_first_thread(void) { current->fpu->legacy.mxcsr = DEFAULT_MXCSR; }

/*
 * While the CPU traps cpuid, each context switch writes a model-specific register. In a virtual
 * machine that exits to the hypervisor, so it is done only for code that could not be patched.
 */
static void trap_cpuid(long round_trips) {
  if (trapping_round_trips == 0) REAL(arch_prctl, ARCH_SET_CPUID, 0); /* fails on CPUs that cannot */
  if (round_trips > trapping_round_trips) trapping_round_trips = round_trips;
}

/* The same holds for the counter, whose trap is in a control register. */
static void trap_counter(void) {
  if (!traps_counter && REAL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV) < 0) REAL(exit_group, 1);
  traps_counter = true;
}

/* A just-in-time compiler examines the CPU with the first code that it generates. */
void note_generated_code(void) {
  static long count;
  trap_counter();
  if (count++ < WATCHED_MAPPINGS) trap_cpuid(WATCHED_ROUND_TRIPS);
}

void note_round_trip(void) {
  if (trapping_round_trips > 0 && --trapping_round_trips == 0) REAL(arch_prctl, ARCH_SET_CPUID, 1);
}

void load_thread_pointer(long base) {
  if (has_fsgsbase) __asm__ volatile("wrfsbase %0" : : "r"(base));
  else REAL(arch_prctl, ARCH_SET_FS, base);
}

static bool is_at_instruction(unsigned opcode, int size) {
  unsigned code = 0;
  return try_copy(&code, (void *)current->registers[REG_RIP], size) && code == opcode;
}

static bool is_at_cpuid(void) { return is_at_instruction(CPUID, 2) || is_at_instruction(CLTS, 2); }

/* On Intel CPUs, glibc asks for the same few leaves a hundred times. */
static void emulate_cpuid(void) {
  static const int outputs[] = {REG_RAX, REG_RBX, REG_RCX, REG_RDX};
  static struct { bool is_known; unsigned leaf, subleaf, values[4]; } cache[32];
  long *registers = current->registers;
  unsigned leaf = registers[REG_RAX], subleaf = registers[REG_RCX];
  typeof(*cache) *entry = cache + (4 * leaf + subleaf) % COUNT(cache);
  registers[REG_RIP] += 2;
  if (!entry->is_known || entry->leaf != leaf || entry->subleaf != subleaf) {
    call_at_stop(EVENT_CPUID, (long[6]){leaf, subleaf});
    *entry = (typeof(*entry)){.is_known = true, .leaf = leaf, .subleaf = subleaf};
    for (int i = 0; i < 4; i++) entry->values[i] = registers[outputs[i]];
  }
  for (int i = 0; i < 4; i++) registers[outputs[i]] = entry->values[i];
}

/* How often libc executes cpuid depends on the CPU's vendor, which must not change the run. */
bool emulate_quietly(void) {
  if (!is_at_cpuid() || !take_quiet_call()) return false;
  emulate_cpuid();
  return true;
}

bool emulate_instruction(void) {
  long *registers = current->registers;
  if (is_at_cpuid()) {
    emulate_cpuid();
    return true;
  }
  bool reads_core = is_at_instruction(RDTSCP, 3) || is_at_instruction(SWAPGS, 3);
  if (!reads_core && !is_at_instruction(RDTSC, 2) && !is_at_instruction(RDMSR, 2)) return false;
  registers[REG_RIP] += reads_core ? 3 : 2;
  u64 ticks = read_counter();
  registers[REG_RAX] = (unsigned)ticks;
  registers[REG_RDX] = ticks >> 32;
  if (reads_core) registers[REG_RCX] = 0;
  return true;
}

/* Removes all traces of single-stepping, which starts at a moment that differs from run to run. */
void save_thread(int signal, ucontext_t *context) {
  long *registers = memcpy(current->registers, REGISTERS(context), sizeof(registers_t));
  current->fpu = FPU(context);
  registers[REG_EFL] &= ~(TRAP_FLAG | RESUME_FLAG);
  /* The address of the latest fault, which may be that of a debugger's patch. */
  if (signal == SIGTRAP) registers[REG_CR2] = 0;
  if (signal != SIGSYS) return;
  registers[REG_R11] &= ~TRAP_FLAG;
  registers[REG_ERR] = registers[REG_TRAPNO] = registers[REG_CR2] = 0;
}

u64 hash_registers(ucontext_t *context) {
  u64 hash = hash_bytes(0, REGISTERS(context), 8 * REG_EFL);
  hash = hash_word(hash, REGISTERS(context)[REG_EFL] & ~RESUME_FLAG);
  return hash_bytes(hash, FPU(context)->legacy._xmm, sizeof FPU(context)->legacy._xmm);
}

long arch_call(long number, const long *a) {
  if (number != SYS_arch_prctl) return NOT_HANDLED;
  if ((int)a[0] == ARCH_GET_FS) return STORE(a[1], current->thread_pointer) ? 0 : -EFAULT;
  if ((int)a[0] != ARCH_SET_FS) return NOT_HANDLED;
  if ((u64)a[1] > ADDRESS_SHIM) return -EPERM;
  load_thread_pointer(current->thread_pointer = a[1]);
  return 0;
}

static void read_cpuid(unsigned leaf, unsigned subleaf) {
  unsigned values[4];
  __cpuid_count(leaf, subleaf, values[0], values[1], values[2], values[3]);
  reply(0, values, sizeof values);
}

void arch_command(long kind, long a, long b, long c, long d) {
  switch (kind) {
  case COMMAND_SET_CPUID:
    current->registers[REG_RAX] = a;
    current->registers[REG_RBX] = b;
    current->registers[REG_RCX] = c;
    current->registers[REG_RDX] = d;
    break;
  case COMMAND_TRAP_CPUID: trap_cpuid(a); break;
  case COMMAND_TRAP_COUNTER: trap_counter(); break;
  case COMMAND_CPUID: read_cpuid(a, b); break;
  }
}
