/* Reading, writing, resizing, syncing and copying regular files. */
#include "check.h"
#include <sys/sendfile.h>

static void positions(void) {
  int fd = SHOW(LEGACY(open, "a", O_RDWR | O_CREAT, 0644));
  SHOW(write(fd, "hello", 5));
  SHOW(read(fd, buffer, 9));
  SHOW(lseek(fd, 3, SEEK_END));
  SHOW(write(fd, "", 0));
  SHOW(status_of(fd).st_size);
  SHOW(write(fd, "x", 1));
  SHOW(RAW(pwrite64, fd, "E", 1, 1L));
  SHOW_READ(RAW(pread64, fd, buffer, 99, 0L));
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(lseek(fd, -99, SEEK_CUR));
  SHOW(lseek(fd, 0, 9));
  SHOW(lseek(fd, 2, SEEK_DATA));
  SHOW(lseek(fd, 2, SEEK_HOLE));
  SHOW(lseek(fd, 99, SEEK_DATA));
  SHOW(pread(fd, buffer, 1, -1));
  SHOW(RAW(pread64, fd, 8L, 1, 0L));
  SHOW(RAW(write, fd, 8L, 1));
  SHOW(pwrite(fd, "far", 3, 5L << 30));
  SHOW_READ(pread(fd, buffer, 9, (5L << 30) - 2));
  SHOW(ftruncate(fd, 2));
  int appending = open("a", O_WRONLY | O_APPEND);
  SHOW(pwrite(appending, "1", 1, 0));
  SHOW(lseek(appending, 0, SEEK_CUR));
  SHOW(write(appending, "2", 1));
  SHOW(lseek(appending, 0, SEEK_CUR));
  SHOW(read(appending, buffer, 1));
  SHOW(write(open("a", O_RDONLY), "x", 1));
  SHOW_READ(pread(fd, buffer, 99, 0));
}

static void vectors(void) {
  int fd = file_with("v", "");
  struct iovec out[] = {{"ab", 2}, {0, 0}, {"cde", 3}}, in[] = {{buffer, 1}, {buffer + 1, 50}};
  SHOW(writev(fd, out, 3));
  SHOW(pwritev(fd, out, 3, 7));
  SHOW(pwritev2(fd, out, 1, -1, RWF_DSYNC));
  SHOW(pwritev2(fd, out, 1, 0, RWF_APPEND));
  SHOW_READ(preadv(fd, in, 2, 1));
  SHOW_READ(preadv2(fd, in, 1, -1, 0));
  SHOW(unread(fd));
  SHOW_READ(readv(fd, in, 2));
  SHOW(RAW(writev, fd, out, 2000));
}

static void sizes(void) {
  int fd = file_with("s", "0123456789"), reading = open("s", O_RDONLY);
  SHOW(truncate("s", 8));
  SHOW(truncate(".", 0));
  SHOW(ftruncate(fd, -1));
  SHOW(ftruncate(reading, 1));
  SHOW(fallocate(fd, 0, 4, 8));
  SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 9999));
  SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, 2, 3));
  SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 2, 3));
  SHOW(fallocate(fd, 0, 0, 0));
  SHOW(fallocate(reading, 0, 0, 1));
  SHOW_READ(read(reading, buffer, 99));
  SHOW(status_of(LEGACY(creat, "s", 0600)).st_size);
}

static void syncs(void) {
  int fd = open("d", O_WRONLY | O_CREAT | O_SYNC, 0644), ends[2];
  pipe(ends);
  SHOW(write(fd, "abc", 3));
  SHOW(fsync(fd));
  SHOW(fdatasync(fd));
  SHOW(fsync(open(".", O_RDONLY)));
  SHOW(fsync(open(".", O_PATH)));
  SHOW(fsync(ends[1]));
  SHOW(fsync(open("/dev/null", O_WRONLY)));
  SHOW(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
  SHOW(sync_file_range(fd, 0, 0, 64));
  SHOW(sync_file_range(ends[0], 0, 0, 0));
  SHOW(syncfs(99));
  SHOW(RAW(fadvise64, fd, 0L, 0L, POSIX_FADV_DONTNEED));
  SHOW(RAW(fadvise64, fd, 0L, 0L, 77));
  SHOW(readahead(open("d", O_RDONLY), 0, 3));
  SHOW(readahead(fd, 0, 3));
}

static void copies(void) {
  int from = file_with("from", "0123456789"), to = file_with("to", ""), ends[2];
  off_t source = 6, target = 12;
  pipe(ends);
  SHOW(sendfile(to, from, 0, 3));
  SHOW(sendfile(ends[1], from, &source, 99));
  SHOW(source);
  SHOW(sendfile(to, from, &source, 99));
  SHOW(splice(ends[0], 0, to, 0, 3, 0));
  SHOW(splice(from, 0, to, 0, 3, 0));
  SHOW(splice(from, 0, ends[1], 0, 1, 0));
  SHOW_READ(read(ends[0], buffer, 99));
  SHOW(splice(ends[0], 0, to, 0, 3, SPLICE_F_NONBLOCK));
  SHOW(copy_file_range(from, 0, to, &target, 99, 0));
  SHOW(target);
  SHOW(copy_file_range(to, 0, to, 0, 1, 0));
  SHOW(copy_file_range(from, 0, ends[1], 0, 1, 0));
  SHOW(copy_file_range(from, 0, open("to", O_WRONLY | O_APPEND), 0, 1, 0));
  SHOW_READ(pread(to, buffer, 99, 0));
}

int main(void) {
  positions();
  vectors();
  sizes();
  syncs();
  copies();
}
