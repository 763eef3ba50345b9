/* Enters and leaves the program's signal handlers, with the stack frames that Linux would build. */
#include "shim.h"

stack_t describe_altstack(void) {
  stack_t stack = current->altstack;
  bool is_in_use = (u64)(current->registers[REG_SP] - (long)stack.ss_sp - 1) < stack.ss_size;
  stack.ss_flags = stack.ss_size == 0 ? SS_DISABLE : is_in_use ? SS_ONSTACK : 0;
  return stack;
}

/* False if the stack has no room. */
bool enter_handler(const struct action *action, const struct signal_info *info) {
  long *registers = current->registers;
  stack_t altstack = describe_altstack();
  bool changes_stack = action->flags & SA_ONSTACK && altstack.ss_flags == 0;
  long top = changes_stack ? (long)altstack.ss_sp + (long)altstack.ss_size : registers[REG_SP] - RED_ZONE;
  u64 mask = current->has_saved_mask ? current->saved_mask : current->mask;
  if (!push_signal_frame(action, info, mask, changes_stack ? (long)altstack.ss_sp : 0, top)) return false;
  current->has_saved_mask = false;
  current->mask |= action->mask | (action->flags & SA_NODEFER ? 0 : SIGNAL_BIT(info->number));
  registers[REG_PC] = action->handler;
  return true;
}

/* rt_sigreturn. */
long leave_handler(void) {
  u64 mask;
  if (!pop_signal_frame(&mask)) {
    report(EVENT_FATAL_SIGNAL, SIGSEGV, current->registers[REG_SP]);
    return 0;
  }
  current->mask = mask & ~UNBLOCKABLE;
  current->call = -1;
  return current->registers[REG_RESULT];
}
