/* Devices, /proc, /etc and installed files, as libraries use them. */
#include "check.h"
#include <pthread.h>
#include <pwd.h>

int main(int count, char **words) {
  SHOW(read(open("/dev/null", O_RDONLY), buffer, 4));
  SHOW(write(open("/dev/null", O_WRONLY | O_CREAT | O_TRUNC, 0644), "x", 1));
  SHOW(lseek(3, 5, SEEK_SET));
  SHOW(status_of(3).st_mode);
  SHOW(status_of(3).st_rdev);
  SHOW_READ(read(open("/dev/zero", O_RDONLY), buffer, 4));
  SHOW(read(open("/dev/urandom", O_RDONLY), buffer, 33));
  SHOW(memcmp(buffer, buffer + 16, 16) != 0);
  SHOW_READ(read(open("/proc/self/exe", O_RDONLY), buffer, 4));
  SHOW(strcmp(realpath("/proc/self/exe", 0), realpath(words[count - 1], 0)));
  SHOW(strcmp(realpath("/proc/self/cwd", 0), getcwd(0, 0)));
  SHOW(read(open("/proc/self/cmdline", O_RDONLY), buffer, 999) && !strcmp(buffer, words[0]));
  SHOW(read(open("/proc/self/stat", O_RDONLY), buffer, 999) && atoi(buffer) == getpid());
  sprintf(buffer, "/proc/%d/comm", getpid());
  IN_CHILD(SHOW_READ(read(open(buffer, O_RDONLY), buffer, 99)));
  reap();
  SHOW(open("/proc/meminfo", O_WRONLY));
  dup2(file_with("f", "text"), 40);
  SHOW(strcmp(realpath("/proc/self/fd/40", 0), realpath("f", 0)));
  unlink("f");
  SHOW_READ(read(open("/dev/fd/40", O_RDONLY), buffer, 9));
  SHOW(open("/dev/fd/41", O_RDONLY));
  int ends[2];
  pipe(ends);
  dup2(ends[1], 2);
  SHOW(write(open("/dev/stderr", O_WRONLY | O_CREAT | O_APPEND, 0644), "piped", 5));
  SHOW_READ(read(ends[0], buffer, 9));
  puts(realpath("/bin/sh", 0));
  SHOW(status_of(open("/bin/sh", O_RDONLY)).st_size);
  SHOW(sysconf(_SC_NPROCESSORS_ONLN) > 0);
  SHOW(status_of(open("/etc/group", O_PATH)).st_size > 0);
  SHOW(getpwuid(getuid()) != 0);

  /* glibc finds the main thread's stack in /proc/self/maps. */
  pthread_attr_t attributes;
  void *stack;
  size_t size;
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
  pthread_attr_getstack(&attributes, &stack, &size);
  SHOW((size_t)((char *)&size - (char *)stack) < size);
}
