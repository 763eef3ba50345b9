/* flock, POSIX and open file description locks. */
#include "check.h"
#include <sys/file.h>

static int lock(int fd, int command, short type, long start, long length) {
  return fcntl(fd, command, &(struct flock){type, SEEK_SET, start, length, 0});
}

static void show_conflict(int fd, int command, long start, long length) {
  struct flock found = {F_WRLCK, SEEK_SET, start, length, 0};
  SHOW(fcntl(fd, command, &found) ?: found.l_type);
  SHOW(found.l_start);
  SHOW(found.l_len);
  SHOW(found.l_pid == getppid() ? 100 : found.l_pid + 1);
}

static void whole_files(void) {
  int a = file_with("f", ""), b = open("f", O_RDONLY), copy = dup(a);
  SHOW(flock(a, LOCK_SH));
  SHOW(flock(b, LOCK_SH));
  SHOW(flock(b, LOCK_EX | LOCK_NB));
  SHOW(flock(a, LOCK_EX | LOCK_NB));
  SHOW(lock(b, F_SETLK, F_RDLCK, 0, 0));
  SHOW(flock(a, 0));
  close(a);
  SHOW(flock(b, LOCK_SH | LOCK_NB));
  IN_CHILD(usleep(2000); write(copy, "x", 1));
  close(copy);
  SHOW(flock(b, LOCK_EX) ?: status_of(b).st_size);
  SHOW(flock(b, LOCK_UN));
  reap();
}

static void ranges(void) {
  int fd = file_with("r", "");
  SHOW(lock(fd, F_SETLK, F_WRLCK, 0, 10));
  SHOW(lock(fd, F_SETLK, F_WRLCK, 10, 0));
  SHOW(lock(fd, F_SETLK, F_UNLCK, 30, -10));
  SHOW(lock(fd, F_SETLK, F_RDLCK, 40, 5));
  SHOW(lock(fd, F_SETLK, F_RDLCK, -1, 5));
  SHOW(lock(open("r", O_RDONLY), F_SETLK, F_WRLCK, 0, 1));
  IN_CHILD(for (int at = 2; at < 60; at += 10) show_conflict(fd, F_GETLK, at, 1);
           SHOW(lock(fd, F_SETLK, F_RDLCK, 40, 5)); SHOW(lock(fd, F_SETLK, F_RDLCK, 40, 6)));
  reap();
  /* Closing any descriptor of the file releases the locks of the process. */
  close(open("r", O_RDONLY));
  IN_CHILD(SHOW(lock(fd, F_SETLKW, F_WRLCK, 0, 0)));
  reap();
  int other = open("r", O_RDWR);
  SHOW(lock(fd, F_OFD_SETLK, F_WRLCK, 0, 4));
  SHOW(lock(other, F_OFD_SETLK, F_RDLCK, 3, 1));
  SHOW(lock(fd, F_SETLK, F_RDLCK, 3, 1));
  show_conflict(other, F_OFD_GETLK, 0, 0);
  close(fd);
  SHOW(lock(other, F_OFD_SETLKW, F_WRLCK, 0, 0));
}

/* Exactly one of the two processes is refused. */
static void deadlock(void) {
  int fd = file_with("d", ""), ends[2];
  pipe(ends);
  lock(fd, F_SETLK, F_WRLCK, 0, 1);
  IN_CHILD(lock(fd, F_SETLK, F_WRLCK, 1, 1); write(ends[1], "x", 1);
           _exit(lock(fd, F_SETLKW, F_WRLCK, 0, 1) ? errno : 0));
  read(ends[0], buffer, 1);
  int error = lock(fd, F_SETLKW, F_WRLCK, 1, 1) ? errno : 0;
  close(fd);
  SHOW(error + (reap() >> 8));
}

int main(void) {
  whole_files();
  ranges();
  deadlock();
}
