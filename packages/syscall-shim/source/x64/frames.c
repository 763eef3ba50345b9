/* The signal frames of x86-64 Linux. */
#include "shim.h"

/* The flags that a handler may change in its context. */
#define USER_FLAGS 0xcd5L

/* The kernel's `ucontext`, which is shorter than the C library's. */
struct context {
  long flags, link;
  stack_t stack;
  mcontext_t machine;
  u64 mask;
};

struct frame {
  u64 return_address;
  struct context context;
  siginfo_t info;
};

bool push_signal_frame(const struct action *action, const struct signal_info *info, u64 mask, long bottom, long top) {
  long *registers = current->registers;
  long fpu_at = (top - sizeof(struct fpu)) & -64L;
  long frame_at = ((fpu_at - sizeof(struct frame)) & -16L) - 8;
  if (frame_at < bottom) return false;

  struct frame frame = {.return_address = action->restorer};
  frame.context.stack = describe_altstack();
  frame.context.machine.fpregs = (void *)fpu_at;
  frame.context.mask = mask;
  memcpy(frame.context.machine.gregs, registers, sizeof(registers_t));
  memcpy(&frame.info, info, sizeof *info);
  if (!STORE(fpu_at, *current->fpu) || !STORE(frame_at, frame)) return false;

  registers[REG_RSP] = frame_at;
  registers[REG_RDI] = info->number;
  registers[REG_RSI] = frame_at + offsetof(struct frame, info);
  registers[REG_RDX] = frame_at + offsetof(struct frame, context);
  registers[REG_RAX] = 0;
  registers[REG_EFL] &= ~DIRECTION_FLAG;
  return true;
}

bool pop_signal_frame(u64 *mask) {
  struct context context;
  if (!LOAD(context, current->registers[REG_RSP]) || !LOAD(*current->fpu, context.machine.fpregs)) return false;
  memcpy(current->registers, context.machine.gregs, sizeof(registers_t));
  current->registers[REG_EFL] &= USER_FLAGS;
  *mask = context.mask;
  return true;
}
