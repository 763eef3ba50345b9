/*
 * The program's threads are saved registers, which take turns on the one real thread. The simulator
 * creates and ends them.
 */
#include "shim.h"

/* One spare, for the child of a fork. */
struct thread threads[LIMIT_THREADS + 1], *threads_end = threads, *current;

static struct process processes[COUNT(threads)];
/* Apart from the threads, so that a scan of those touches few pages. */
static struct fpu saved_fpus[COUNT(threads)];

struct thread *thread_of(int tid) {
  if (current->tid == tid) return current;
  EACH_THREAD(t) if (t->tid == tid) return t;
  __builtin_trap();
}

static struct thread *allocate_thread(struct process *process, int tid) {
  struct thread *t = threads;
  while (t->state != FREE) t++;
  if (t == threads_end) threads_end++;
  *t = (struct thread){.state = READY, .tid = tid, .process = process, .deadline = LIMIT_NEVER, .call = -1};
  t->fpu = saved_fpus + (t - threads);
  return t;
}

static struct process *allocate_process(int pid) {
  struct process *process = processes;
  while (process->pid) process++;
  if (current) *process = *current->process;
  process->pid = pid;
  process->pending = 0;
  return process;
}

void create_first_thread(int pid, long entry, long stack) {
  current = allocate_thread(allocate_process(pid), pid);
  current->registers[REG_PC] = entry;
  current->registers[REG_SP] = current->stack_top = stack;
  prepare_first_thread();
}

/* Copies the running thread. A stack of 0 and a thread pointer of -1 are inherited. */
void clone_thread(int pid, int tid, long stack, long thread_pointer) {
  struct thread *t = allocate_thread(pid == tid ? allocate_process(pid) : current->process, tid);
  memcpy(t->registers, current->registers, sizeof t->registers);
  *t->fpu = *current->fpu;
  t->registers[REG_RESULT] = 0;
  if (stack) t->registers[REG_SP] = stack;
  t->stack_top = stack ? stack : current->stack_top;
  t->thread_pointer = thread_pointer == -1 ? current->thread_pointer : thread_pointer;
  t->mask = current->mask;
  if (pid == tid) t->altstack = current->altstack;
  favor_switch();
}

void end_thread(struct thread *t) {
  forget_signals(t->process->pid, t->tid);
  t->state = FREE;
  t->tid = 0;
  t->deadline = LIMIT_NEVER;
  EACH_THREAD(other) if (other->state != FREE && other->process == t->process) return;
  forget_signals(t->process->pid, 0);
  t->process->pid = 0;
}

void switch_to(struct thread *t) {
  if (t == current) return;
  struct fpu *saved = saved_fpus + (current - threads);
  if (current->fpu != saved) current->fpu = memcpy(saved, current->fpu, sizeof *saved);
  current->polls = SHARED->polls;
  SHARED->polls = t->polls;
  current->quiet_reads = SHARED->quiet_reads;
  SHARED->quiet_reads = t->quiet_reads;
  load_thread_pointer(t->thread_pointer);
  current = t;
}
