/* The signal frames of ARM64 Linux. */
#include "shim.h"

/* The interrupted fp and lr, which continue the chain of frame pointers. */
#define RECORD_BYTES 16

bool push_signal_frame(const struct action *action, const struct signal_info *info, u64 mask, long bottom, long top) {
  long *registers = current->registers;
  long record_at = (top - RECORD_BYTES) & -16L, frame_at = record_at - sizeof(struct frame);
  if (frame_at < bottom) return false;

  /* Static, so that its unused kilobytes need no clearing. */
  static struct frame frame;
  bool is_fault = (info->number == SIGSEGV || info->number == SIGBUS) && info->code > 0;
  frame.context.uc_stack = describe_altstack();
  frame.context.uc_sigmask.__val[0] = mask;
  frame.context.uc_mcontext.fault_address = is_fault ? info->fields[0] : 0;
  memcpy(REGISTERS(&frame.context), registers, sizeof(registers_t));
  *FPU(&frame.context) = *current->fpu;
  memcpy(&frame.info, info, sizeof *info);
  if (!store(record_at, registers + REG_FP, RECORD_BYTES) || !STORE(frame_at, frame)) return false;

  registers[REG_SP] = frame_at;
  registers[REG_FP] = record_at;
  registers[REG_LR] = action->flags & HAS_RESTORER ? action->restorer : ADDRESS_RESTORER;
  registers[REG_ARG0] = info->number;
  registers[REG_ARG1] = frame_at + offsetof(struct frame, info);
  registers[REG_ARG2] = frame_at + offsetof(struct frame, context);
  return true;
}

bool pop_signal_frame(u64 *mask) {
  ucontext_t context;
  if (!LOAD(context, current->registers[REG_SP] + offsetof(struct frame, context))) return false;
  if (FPU(&context)->magic != FPSIMD_MAGIC || FPU(&context)->size != sizeof(struct fpu)) return false;
  memcpy(current->registers, REGISTERS(&context), sizeof(registers_t));
  current->registers[REG_PSTATE] &= USER_FLAGS;
  *current->fpu = *FPU(&context);
  *mask = context.uc_sigmask.__val[0];
  return true;
}
