// Linked into store.c, it makes calls that are not simulated. MODE says when, and what follows.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static int has(const char *word) { return strstr(getenv("MODE"), word) != NULL; }

static void expect(long result, int error) {
  if (result != -1 || errno != error) abort();
}

static void make_calls(void) {
  int value = 1, fd = socket(AF_INET, SOCK_STREAM, 0);
  expect(setsockopt(fd, SOL_SOCKET, SO_BUSY_POLL, &value, sizeof value), ENOPROTOOPT);
  expect(ioctl(fd, FS_IOC_GETFLAGS, NULL), ENOTTY);
  expect(fcntl(fd, F_SETLEASE, F_RDLCK), EINVAL);
  expect(send(fd, "", 1, MSG_OOB), EOPNOTSUPP);
  expect(syscall(462, 0, 0, 0), ENOSYS);
  close(fd);
}

__attribute__((constructor)) static void start(void) {
  if (has("at-start")) make_calls();
  if (has("bad-recovery") && open("started", O_CREAT | O_EXCL, 0600) < 0) abort();
}

// Every write renames a file.
int renameat(int from_folder, const char *from, int to_folder, const char *to) {
  static int writes;
  int is_fifth = ++writes == 5;
  if (has("always") || (has("once") && is_fifth)) make_calls();
  if (is_fifth && has("abort")) abort();
  if (is_fifth && has("hang")) pause();
  if (is_fifth && has("panic")) fprintf(stderr, "thread 'sealer' panicked at src/seal.rs:1:1:\n%m\n");
  if (writes >= 5 && has("lose")) return 0;
  return syscall(SYS_renameat, from_folder, from, to_folder, to);
}
