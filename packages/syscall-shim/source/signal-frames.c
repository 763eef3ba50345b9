/* Enters and leaves the program's signal handlers, with the stack frames that Linux would build. */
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

stack_t describe_altstack(void) {
  stack_t stack = current->altstack;
  bool is_in_use = (u64)(current->registers[REG_RSP] - (long)stack.ss_sp - 1) < stack.ss_size;
  stack.ss_flags = stack.ss_size == 0 ? SS_DISABLE : is_in_use ? SS_ONSTACK : 0;
  return stack;
}

/* False if the stack has no room. */
bool enter_handler(const struct action *action, const struct signal_info *info) {
  greg_t *registers = current->registers;
  stack_t altstack = describe_altstack();
  bool changes_stack = action->flags & SA_ONSTACK && altstack.ss_flags == 0;
  long top = changes_stack ? (long)altstack.ss_sp + (long)altstack.ss_size : registers[REG_RSP] - RED_ZONE;
  long fpu_at = (top - sizeof(struct fpu)) & -64L;
  long frame_at = ((fpu_at - sizeof(struct frame)) & -16L) - 8;
  if (changes_stack && frame_at < (long)altstack.ss_sp) return false;

  struct frame frame = {.return_address = action->restorer};
  frame.context.stack = altstack;
  frame.context.machine.fpregs = (void *)fpu_at;
  frame.context.mask = current->has_saved_mask ? current->saved_mask : current->mask;
  memcpy(frame.context.machine.gregs, registers, sizeof(gregset_t));
  memcpy(&frame.info, info, sizeof *info);
  if (!STORE(fpu_at, *current->fpu) || !STORE(frame_at, frame)) return false;

  current->has_saved_mask = false;
  current->mask |= action->mask | (action->flags & SA_NODEFER ? 0 : SIGNAL_BIT(info->number));
  registers[REG_RIP] = action->handler;
  registers[REG_RSP] = frame_at;
  registers[REG_RDI] = info->number;
  registers[REG_RSI] = frame_at + offsetof(struct frame, info);
  registers[REG_RDX] = frame_at + offsetof(struct frame, context);
  registers[REG_RAX] = 0;
  registers[REG_EFL] &= ~DIRECTION_FLAG;
  return true;
}

/* rt_sigreturn. */
long leave_handler(void) {
  struct context context;
  long at = current->registers[REG_RSP];
  if (!LOAD(context, at) || !LOAD(*current->fpu, context.machine.fpregs)) {
    report(EVENT_FATAL_SIGNAL, SIGSEGV, at);
    return 0;
  }
  memcpy(current->registers, context.machine.gregs, sizeof(gregset_t));
  current->registers[REG_EFL] &= USER_FLAGS;
  current->mask = context.mask & ~UNBLOCKABLE;
  current->call = -1;
  return current->registers[REG_RAX];
}
