/* The descriptor table, pipes and FIFOs. */
#include "check.h"

static void table(char *program) {
  int fd = file_with("f", "0123");
  SHOW(dup(fd));
  SHOW(dup2(fd, fd));
  SHOW(dup2(99, 4));
  SHOW(dup2(fd, -1));
  SHOW(dup3(fd, fd, 0));
  SHOW(dup3(fd, 10, O_CLOEXEC));
  SHOW(fcntl(10, F_DUPFD, 10));
  SHOW(fcntl(fd, F_DUPFD_CLOEXEC, 10));
  SHOW(fcntl(fd, F_DUPFD, -1));
  SHOW(read(10, buffer, 2) + lseek(11, 0, SEEK_CUR));
  SHOW(fcntl(fd, F_SETFL, O_APPEND | O_NONBLOCK | O_SYNC) ?: fcntl(10, F_GETFL));
  SHOW(ioctl(fd, FIONBIO, &(int){0}) ?: fcntl(10, F_GETFL));
  SHOW(ioctl(fd, FIOCLEX) ?: fcntl(fd, F_GETFD));
  SHOW(fcntl(fd, F_SETFD, 0) ?: fcntl(fd, F_GETFD));
  SHOW(ioctl(fd, TCGETS, buffer));
  IN_CHILD(execl(program, program, "inherited", NULL));
  reap();
  SHOW(close_range(11, 11, CLOSE_RANGE_CLOEXEC) ?: fcntl(11, F_GETFD));
  SHOW(close_range(5, 4, 0));
  SHOW(close_range(3, ~0U, 0));
  SHOW(close(10));
}

static void pipes(void) {
  int ends[2];
  SHOW(pipe2(ends, O_NONBLOCK) ?: fcntl(ends[1], F_GETFL));
  SHOW(status_of(ends[0]).st_mode);
  SHOW(read(ends[0], buffer, 1));
  SHOW(read(ends[0], buffer, 0));
  SHOW(write(ends[0], "x", 1));
  SHOW(lseek(ends[0], 0, SEEK_CUR));
  SHOW(pread(ends[0], buffer, 1, 0));
  SHOW(fcntl(ends[1], F_SETPIPE_SZ, 5000));
  SHOW(fcntl(ends[0], F_GETPIPE_SZ));
  SHOW(write(ends[1], buffer, 9000));
  SHOW(read(ends[0], buffer, 10));
  SHOW(write(ends[1], buffer, 20));
  SHOW(events_of(ends[1]));
  SHOW(unread(ends[0]));
  close(ends[1]);
  SHOW(events_of(ends[0]));
  SHOW(read(ends[0], buffer, 9000));
  SHOW(events_of(ends[0]));
  SHOW(read(ends[0], buffer, 1));
}

static void blocking(void) {
  int ends[2];
  long total = 0;
  LEGACY(pipe, ends);
  IN_CHILD(SHOW(write(ends[1], calloc(1, 1 << 20), 1 << 20)));
  close(ends[1]);
  for (long count; (count = read(ends[0], buffer, 50000)) > 0;) total += count;
  SHOW(total + reap());
  pipe(ends);
  close(ends[0]);
  SHOW(events_of(ends[1]));
  IN_CHILD(write(ends[1], "x", 1));
  SHOW(reap());
  signal(SIGPIPE, SIG_IGN);
  SHOW(write(ends[1], "x", 1));
}

static void ignore(int number) { (void)number; }

/* A signal ends a blocked write, which reports its progress. */
static void interrupted(void) {
  int ends[2];
  pipe(ends);
  fcntl(ends[1], F_SETPIPE_SZ, 4096);
  signal(SIGUSR1, ignore);
  IN_CHILD(await(ends[0], POLLIN); kill(getppid(), SIGUSR1));
  SHOW(write(ends[1], buffer, 9000));
  reap();
}

static void fifos(void) {
  SHOW(mknodat(AT_FDCWD, "fifo", S_IFIFO | 0600, 0));
  SHOW(LEGACY(mknod, "fifo", S_IFIFO | 0600, 0));
  SHOW(open("fifo", O_WRONLY | O_NONBLOCK));
  int fd = open("fifo", O_RDONLY | O_NONBLOCK);
  SHOW(events_of(fd));
  close(fd);
  IN_CHILD(write(open("fifo", O_WRONLY), "named", 5));
  fd = open("fifo", O_RDONLY);
  SHOW_READ(read(fd, buffer, 9));
  SHOW(read(fd, buffer, 9));
  reap();
}

int main(int count, char **words) {
  if (count > 1) {
    for (int fd = 10; fd < 13; fd++) SHOW(fcntl(fd, F_GETFD));
    return 0;
  }
  table(words[0]);
  pipes();
  blocking();
  interrupted();
  fifos();
}
