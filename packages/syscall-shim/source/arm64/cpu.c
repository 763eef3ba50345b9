/* The state of an ARM64 thread, and the instructions that trap: reads of the counter. */
#include <linux/prctl.h>
#include "shim.h"

/* mrs, without its target register. */
#define READ_CNTFRQ 0xd53be000
#define READ_CNTVCT 0xd53be040
#define READ_CNTVCTSS 0xd53be0c0
/* The kernel chooses this bit of pstate. Clearing it would restrict speculation. */
#define SSBS_FLAG 0x1000L

/* entry.S */
_Noreturn void return_through(struct frame *frame);

static struct frame exit_frame;
static long host_flags;

bool prepare_launcher(const long *) {
  /*
   * Random keys would sign return addresses differently in each run. Fails on a CPU without them.
   */
  REAL(prctl, PR_PAC_SET_ENABLED_KEYS, PR_PAC_APIAKEY | PR_PAC_APIBKEY | PR_PAC_APDAKEY | PR_PAC_APDBKEY, 0);
  REAL(sigaltstack, 0, &exit_frame.context.uc_stack);
  if (REAL(mmap, ADDRESS_SLOTS, 2 * PAGE, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1) < 0) return false;
  flush_code(memcpy((void *)ADDRESS_RESTORER, return_from_signal, 8));
  return true;
}

void prepare_first_thread(void) { *current->fpu = (struct fpu){.magic = FPSIMD_MAGIC, .size = sizeof(struct fpu)}; }

/* Programs set their thread pointer without a system call, and no signal frame has it. */
void save_thread(int, ucontext_t *context) {
  long *registers = memcpy(current->registers, REGISTERS(context), sizeof(registers_t));
  host_flags = registers[REG_PSTATE] & SSBS_FLAG;
  registers[REG_PSTATE] &= USER_FLAGS;
  current->fpu = FPU(context);
  __asm__ volatile("mrs %0, tpidr_el0" : "=r"(current->thread_pointer));
}

/* No instruction restores all registers and jumps, so every trap ends with rt_sigreturn. */
_Noreturn void resume(const long *registers, const struct fpu *fpu) {
  memcpy(REGISTERS(&exit_frame.context), registers, sizeof(registers_t));
  exit_frame.context.uc_mcontext.pstate |= host_flags;
  *FPU(&exit_frame.context) = *fpu;
  return_through(&exit_frame);
}

void load_thread_pointer(long value) { __asm__ volatile("msr tpidr_el0, %0" : : "r"(value)); }

bool emulate_instruction(void) {
  unsigned code = 0;
  LOAD(code, current->registers[REG_PC]);
  unsigned read = code & ~31, target = code & 31;
  if (read != READ_CNTFRQ && read != READ_CNTVCT && read != READ_CNTVCTSS) return false;
  if (target != ZERO_REGISTER) current->registers[target] = read == READ_CNTFRQ ? SECOND : read_counter();
  current->registers[REG_PC] += sizeof code;
  return true;
}

u64 hash_registers(ucontext_t *context) {
  u64 hash = hash_bytes(0, REGISTERS(context), 8 * REG_PSTATE);
  hash = hash_word(hash, REGISTERS(context)[REG_PSTATE] & USER_FLAGS);
  return hash_bytes(hash, FPU(context), sizeof(struct fpu));
}

/* ARM64 has no counterpart of cpuid or arch_prctl. */
bool emulate_quietly(void) { return false; }
long arch_call(long, const long *) { return NOT_HANDLED; }
void arch_command(long, long, long, long, long) {}

void note_generated_code(void) {}

void note_round_trip(void) {}

void count_trap(long) {}
