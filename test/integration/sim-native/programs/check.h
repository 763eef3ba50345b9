/* Shared by the conformance programs. Each runs in an empty directory, and prints only what must be equal on Linux and in simulation. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>
#include "arch.h"

static inline long show(int line, const char *text, long result) {
  if (result == -1) printf("%d: %s fails with %s\n", line, text, strerrorname_np(errno));
  else printf("%d: %s = %ld\n", line, text, result);
  fflush(stdout);
  return result;
}

/* Prints an expression with its value or error code, and returns the value. */
#define SHOW(...) show(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__))

/* Makes exactly this system call, where libc might choose another. */
#define RAW(name, ...) syscall(SYS_##name, ##__VA_ARGS__)

static char buffer[1 << 16];

static inline void show_bytes(long count) {
  for (long i = 0; i < count; i++) putchar(buffer[i] ? buffer[i] : '.');
  if (count > 0) putchar('\n');
  fflush(stdout);
}

/* For a call that returns the number of bytes that it has put into `buffer`. */
#define SHOW_READ(...) show_bytes(show(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__)))

/* Runs the statements in a child process. `reap` returns its status. */
#define IN_CHILD(...) \
  if (fork() == 0) {  \
    __VA_ARGS__;      \
    _exit(0);         \
  }

static inline int reap(void) {
  int status;
  return wait(&status) < 0 ? -1 : status;
}

static inline int events_of(int fd) {
  struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}

/* Waits for one of the events, an error or a hang-up. Returns all events. */
static inline int await(int fd, short events) {
  poll(&(struct pollfd){fd, events, 0}, 1, -1);
  return events_of(fd);
}

static inline int unread(int fd) {
  int count;
  return ioctl(fd, FIONREAD, &count) ?: count;
}

static inline struct stat status_of(int fd) {
  struct stat status = {0};
  RAW(fstat, fd, &status);
  return status;
}

static inline int file_with(const char *path, const char *text) {
  int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);
  return pwrite(fd, text, strlen(text), 0) < 0 ? -1 : fd;
}
