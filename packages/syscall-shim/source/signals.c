/*
 * Pending signals: which thread receives one, which waits it interrupts, and what happens before
 * the thread continues.
 */
#include "shim.h"

#define FIRST_REALTIME_SIGNAL 32
#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))

/* In order of arrival. A tid of 0 stands for any thread of the process. */
static struct queued {
  int pid, tid;
  struct signal_info info;
} queue[2 * LIMIT_THREADS];
static long queued;

u64 due_signals(const struct thread *t) { return (t->pending | t->process->pending) & (~t->mask | t->awaited); }

bool is_ignored(const struct process *process, int signal) {
  u64 handler = process->actions[signal].handler;
  return handler == (u64)SIG_IGN || (handler == (u64)SIG_DFL && SIGNAL_BIT(signal) & IGNORED_BY_DEFAULT);
}

static bool accepts(const struct thread *t, int signal) { return (~t->mask | t->awaited) & SIGNAL_BIT(signal); }

/* Like Linux, prefers the main thread. */
static struct thread *choose_receiver(int pid, int signal) {
  struct thread *chosen = 0;
  EACH_THREAD(t) {
    if (t->state == FREE || t->process->pid != pid) continue;
    if (!chosen || (accepts(t, signal) && (t->tid == pid || !accepts(chosen, signal)))) chosen = t;
  }
  return chosen;
}

static void interrupt_wait(struct thread *t) {
  if (t->state != SLEEPING && t->state != ON_FUTEX) return;
  struct timespec left = to_timespec(t->deadline > SHARED->now ? t->deadline - SHARED->now : 0);
  if (t->remaining_at && !STORE(t->remaining_at, left)) wake(t, -EFAULT);
  else wake(t, t->state == ON_FUTEX && t->deadline == LIMIT_NEVER ? RESULT_RESTART : -EINTR);
}

/* Returns the thread whose call the simulator must interrupt, 0 for none, or an error. */
long send_signal(int pid, int tid, const struct signal_info *info) {
  int signal = info->number;
  struct thread *t = tid ? thread_of(tid) : choose_receiver(pid, signal);
  if (is_ignored(t->process, signal) && !(t->mask & SIGNAL_BIT(signal))) return 0;
  if (accepts(t, signal)) tid = t->tid;
  u64 *pending = tid ? &t->pending : &t->process->pending;
  if (signal < FIRST_REALTIME_SIGNAL && *pending & SIGNAL_BIT(signal)) return 0;
  if (queued == COUNT(queue)) return -EAGAIN;
  queue[queued++] = (struct queued){pid, tid, *info};
  *pending |= SIGNAL_BIT(signal);
  if (!accepts(t, signal)) return 0;
  interrupt_wait(t);
  return t->state == IN_SIMULATOR ? t->tid : 0;
}

/* Dequeues the lowest pending signal of the mask. */
bool take_signal(struct thread *t, u64 mask, struct signal_info *info) {
  int tid = t->pending & mask ? t->tid : 0;
  u64 *pending = tid ? &t->pending : &t->process->pending;
  if (!(*pending & mask)) return false;
  int signal = __builtin_ctzl(*pending & mask) + 1;
  long kept = 0, matches = 0;
  for (struct queued *one = queue; one < queue + queued; one++) {
    bool is_match = one->pid == t->process->pid && one->tid == tid && one->info.number == signal;
    if (is_match && matches++ == 0) *info = one->info;
    else queue[kept++] = *one;
  }
  queued = kept;
  if (matches == 1) *pending &= ~SIGNAL_BIT(signal);
  return true;
}

void forget_signals(int pid, int tid) {
  long kept = 0;
  for (long i = 0; i < queued; i++) {
    if (queue[i].pid != pid || queue[i].tid != tid) queue[kept++] = queue[i];
  }
  queued = kept;
}

static void settle_interrupted_call(bool restarts) {
  long *registers = current->registers;
  if (current->call >= 0 && registers[REG_RESULT] == RESULT_RESTART) {
    registers[REG_RESULT] = restarts ? current->restart_with : -EINTR;
    if (restarts) registers[REG_PC] -= SYSCALL_BYTES;
  }
  current->call = -1;
}

static void run_handler(const struct signal_info *info) {
  struct action *action = current->process->actions + info->number;
  settle_interrupted_call(action->flags & SA_RESTART);
  if (!enter_handler(action, info)) report(EVENT_FATAL_SIGNAL, SIGSEGV, current->registers[REG_SP]);
  else if (action->flags & SA_RESETHAND) action->handler = (u64)SIG_DFL;
}

/* A fault can be neither blocked nor ignored. */
void deliver_fault(const siginfo_t *fault) {
  struct signal_info info = {.number = fault->si_signo, .code = fault->si_code, .fields = {(long)fault->si_addr}};
  bool has_handler = current->process->actions[info.number].handler > (u64)SIG_IGN;
  if (has_handler && !(current->mask & SIGNAL_BIT(info.number))) run_handler(&info);
  else report(EVENT_FATAL_SIGNAL, info.number, info.fields[0]);
}

static void finish_sigtimedwait(void) {
  siginfo_t info = {0};
  long info_at = current->registers[REG_ARG1];
  if (take_signal(current, current->awaited, (struct signal_info *)&info)) {
    current->registers[REG_RESULT] = !info_at || STORE(info_at, info) ? info.si_signo : -EFAULT;
  }
  current->awaited = 0;
}

static void restore_mask(void) {
  if (current->has_saved_mask) current->mask = current->saved_mask;
  current->has_saved_mask = false;
}

/* Runs before the thread continues. A fatal signal leaves it no longer ready. */
void deliver_signals(void) {
  if (current->awaited) finish_sigtimedwait();
  /* A temporary mask admits signals only if they have interrupted the call. */
  if (current->registers[REG_RESULT] != -EINTR) restore_mask();
  struct signal_info info = {0};
  while (current->state == READY && take_signal(current, ~current->mask, &info)) {
    if (is_ignored(current->process, info.number)) continue;
    if (current->process->actions[info.number].handler == (u64)SIG_DFL) report(EVENT_FATAL_SIGNAL, info.number, -1);
    else run_handler(&info);
  }
  /* No handler has run, so the program must not see the interruption. */
  if (current->has_saved_mask) current->registers[REG_RESULT] = RESULT_RESTART;
  restore_mask();
  settle_interrupted_call(true);
}
