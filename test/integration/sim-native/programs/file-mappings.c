/* Mapped files stay coherent with reads, writes and other processes. */
#include "check.h"

#define WRITABLE (PROT_READ | PROT_WRITE)

static void coherence(void) {
  int fd = file_with("f", "0123456789");
  char *shared = mmap(0, 1L << 31, WRITABLE, MAP_SHARED, fd, 0);
  char *private = mmap(0, 10, WRITABLE, MAP_PRIVATE, fd, 0);
  shared[0] = 'S';
  private[1] = 'P';
  pwrite(fd, "W", 1, 2);
  SHOW(shared[2]);
  IN_CHILD(shared[3] = 'C');
  reap();
  SHOW_READ(pread(fd, buffer, 99, 0));
  ftruncate(fd, 1L << 31);
  shared[1 << 30] = 'G';
  SHOW(msync(shared, 1L << 31, MS_SYNC));
  SHOW(msync(shared, 1, MS_ASYNC));
  SHOW(msync(shared + 1, 1, MS_SYNC));
  SHOW(msync(shared, 1, MS_SYNC | MS_ASYNC));
  SHOW_READ(pread(fd, buffer, 2, 1 << 30));
  shared[4] = shared[8] = 'T';
  ftruncate(fd, 6);
  ftruncate(fd, 10);
  SHOW(shared[8]);
  close(fd);
  shared[5] = 'U';
  munmap(shared, 1L << 31);
  SHOW_READ(read(open("f", O_RDONLY), buffer, 99));
}

static void changes(void) {
  int fd = file_with("g", "abc");
  char *map = mmap(0, 4096, PROT_READ, MAP_SHARED, fd, 0);
  SHOW(mprotect(map, 4096, WRITABLE));
  map[0] = 'M';
  SHOW_READ(pread(fd, buffer, 9, 0));
  ftruncate(fd, 1 << 20);
  map = mremap(map, 4096, 1 << 20, MREMAP_MAYMOVE);
  map[9000] = 'R';
  SHOW_READ(pread(fd, buffer, 1, 9000));
  SHOW(((char *)mmap(0, 4096, PROT_READ, MAP_SHARED, fd, 8192))[808]);
}

static void errors(void) {
  int reading = open("f", O_RDONLY);
  SHOW(mmap(0, 1, WRITABLE, MAP_SHARED, reading, 0));
  SHOW(mprotect(mmap(0, 1, PROT_READ, MAP_SHARED, reading, 0), 1, WRITABLE));
  SHOW(mmap(0, 1, PROT_READ, MAP_SHARED, open("f", O_WRONLY), 0));
  SHOW(mmap(0, 1, PROT_READ, MAP_SHARED, open(".", O_RDONLY), 0));
  SHOW(mmap(0, 1, PROT_READ, MAP_SHARED, 99, 0));
  SHOW(mmap(0, 0, PROT_READ, MAP_SHARED, reading, 0));
}

static void in_memory(int fd) {
  SHOW(ftruncate(fd, 4));
  IN_CHILD(strcpy(mmap(0, 4, WRITABLE, MAP_SHARED, fd, 0), "shm"));
  reap();
  SHOW(fsync(fd));
  SHOW_READ(read(fd, buffer, 9));
}

int main(void) {
  coherence();
  changes();
  errors();
  in_memory(memfd_create("test", MFD_CLOEXEC));
  char path[] = "/dev/shm/conformance-XXXXXX";
  in_memory(mkstemp(path));
  SHOW(rename(path, "moved"));
  SHOW(unlink(path));
  SHOW(*(char *)mmap(0, 1, WRITABLE, MAP_PRIVATE, open("/dev/zero", O_RDWR), 0));
}
