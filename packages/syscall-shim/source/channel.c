/*
 * Two pipes to the simulator, which opens its ends through /proc. Closing them ends the process.
 * See protocol.ts for the messages.
 */
#include <linux/prctl.h>
#include <sched.h>
#include "shim.h"

#define WORDS(bytes) (((bytes) + 7) / 8)
#define QUIET_WORDS WORDS(LIMIT_MESSAGE_BYTES * 3 / 8)

static int input, output;
static long launcher;
static long inbox[WORDS(LIMIT_MESSAGE_BYTES)], outbox[WORDS(LIMIT_MESSAGE_BYTES)];
static long used = BATCH_WORDS, quiet_words;
static long *request;

void open_first_channel(void) {
  int down[2] = {0}, up[2] = {0};
  if (REAL(pipe2, down) < 0 || REAL(pipe2, up) < 0) REAL(exit_group, 1);
  launcher = REAL(getpid, 0);
  input = down[0];
  output = up[1];
  if (REAL(dup3, down[1], FIRST_CHANNEL_DOWN) < 0 || REAL(dup3, up[0], FIRST_CHANNEL_UP) < 0) REAL(exit_group, 1);
  REAL(close, down[1]);
  REAL(close, up[0]);
}

/*
 * Returns 0 in the child. All processes are children of the first launcher and die with it, even
 * while they compute.
 */
long fork_with_channel(void) {
  int down[2] = {-1, -1}, up[2] = {-1, -1};
  long pid = REAL(pipe2, down);
  if (pid == 0) pid = REAL(pipe2, up);
  if (pid == 0) pid = REAL(clone, SIGCHLD | (REAL(getpid, 0) == launcher ? 0 : CLONE_PARENT));
  if (pid == 0) {
    REAL(prctl, PR_SET_PDEATHSIG, SIGKILL);
    if (REAL(getppid, 0) != launcher) REAL(exit_group, 1);
    REAL(close, input);
    REAL(close, output);
    input = down[0];
    output = up[1];
    return 0;
  }
  for (int i = 0; i < 2; i++) {
    REAL(close, down[i]);
    REAL(close, up[i]);
  }
  int ends[] = {down[1], up[0]};
  reply(pid, ends, sizeof ends);
  return pid;
}

/* Returns the number of words after the length. */
long receive(long **message) {
  for (long size = 0; size < 8 || size < inbox[0];) {
    long count = REAL(read, input, (char *)inbox + size, sizeof inbox - size);
    if (count <= 0) REAL(exit_group, 0);
    size += count;
  }
  *message = inbox + 1;
  return inbox[0] / 8 - 1;
}

static void send_message(long *message, long size) {
  message[0] = size;
  for (long sent = 0; sent < size;) {
    long count = REAL(write, output, (char *)message + sent, size - sent);
    if (count <= 0) REAL(exit_group, 0);
    sent += count;
  }
}

/* During a stop, the outbox still holds the queued requests. */
void reply(long value, const void *data, long size) {
  long *message = outbox + used;
  bool is_readable = try_copy(message + 2, data, size);
  message[1] = is_readable ? value : -EFAULT;
  send_message(message, 16 + (is_readable ? size : 0));
}

void begin_request(long number, const long *args, long promised) {
  request = outbox + used;
  request[REQUEST_NUMBER] = number;
  request[REQUEST_TID] = current->tid;
  request[REQUEST_PROMISED] = promised;
  request[REQUEST_FLAGS] = due_signals(current) ? REQUEST_FLAG_HAS_SIGNAL : 0;
  request[REQUEST_NOW] = SHARED->now;
  for (int i = 0; i < 6; i++) request[REQUEST_ARGS + i] = args[i];
  request[REQUEST_END] = used += REQUEST_WORDS;
}

/*
 * Adds memory to the request, if it is readable and there is room. The other half of the outbox is
 * for the requests themselves.
 */
bool attach(long at, long size) {
  if (size == 0) return true;
  if (at < PAGE || size < 0 || size > LIMIT_MESSAGE_BYTES / 2 - 8 * used) return false;
  if (!try_copy(outbox + used + 2, (void *)at, size)) return false;
  outbox[used] = at;
  outbox[used + 1] = size;
  request[REQUEST_END] = used += 2 + WORDS(size);
  return true;
}

void cancel_request(void) { used = request - outbox; }

/* Quiet requests have room of their own, so that they never force a round trip on another call. */
bool keep_as_quiet(void) {
  long words = outbox + used - request;
  if (quiet_words + words > QUIET_WORDS) return false;
  quiet_words += words;
  request[REQUEST_FLAGS] = REQUEST_FLAG_IS_QUIET;
  return true;
}

long unsent_bytes(void) { return 8 * (used - quiet_words); }

long queued_words(void) { return used; }

void send_requests(long idle_until) {
  outbox[BATCH_IDLE_UNTIL] = idle_until;
  outbox[BATCH_NOW] = SHARED->now;
  outbox[BATCH_CPU_TIME] = SHARED->cpu_time;
  send_message(outbox, 8 * used);
  used = BATCH_WORDS;
  quiet_words = 0;
}
