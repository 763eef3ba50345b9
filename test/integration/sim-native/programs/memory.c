/* Anonymous mappings, the heap, shared segments and bad pointers. */
#include "check.h"
#include <sys/shm.h>

#define PAGE 4096L

static char *map(void *at, long size, int flags) { return mmap(at, size, PROT_READ | PROT_WRITE, MAP_ANONYMOUS | flags, -1, 0); }

static void mappings(void) {
  char *start = map(0, 4 * PAGE, MAP_PRIVATE);
  SHOW(map(0, 0, MAP_PRIVATE));
  SHOW(map(0, PAGE, 0));
  SHOW(map(0, 1L << 60, MAP_PRIVATE));
  SHOW(map(start + 1, PAGE, MAP_PRIVATE | MAP_FIXED));
  SHOW(map(start, PAGE, MAP_PRIVATE | MAP_FIXED_NOREPLACE));
  SHOW(map(start, PAGE, MAP_PRIVATE) != start);
  ON_X86(SHOW((unsigned long)map(0, PAGE, MAP_PRIVATE | MAP_32BIT) < 1UL << 31));
  SHOW(munmap(start + 1, PAGE));
  SHOW(munmap(start + PAGE, PAGE));
  SHOW(mprotect(start + PAGE, PAGE, PROT_READ));
  SHOW(mincore(start, 2 * PAGE, buffer));
  SHOW(madvise(start, 2 * PAGE, MADV_WILLNEED));
  SHOW(madvise(start, PAGE, -1));
  *start = 7;
  SHOW(mremap(start, PAGE, 2 * PAGE, 0) == start);
  SHOW(mremap(start, 2 * PAGE, 3 * PAGE, 0));
  SHOW(*(start = mremap(start, 2 * PAGE, 64 * PAGE, MREMAP_MAYMOVE)));
  SHOW(mincore(start, PAGE, buffer) ?: buffer[0]);
  SHOW(madvise(start, PAGE, MADV_REMOVE));
  SHOW(madvise(mmap(0, PAGE, PROT_READ, MAP_PRIVATE, file_with("private", "x"), 0), PAGE, MADV_REMOVE));
  SHOW(madvise(start, PAGE, MADV_DONTNEED) ?: *start);
  SHOW(mlock(start, PAGE) ?: RAW(mlock2, start, PAGE, 0) ?: munlock(start, PAGE) ?: munlockall());
  SHOW(mlockall(0));
  /* In total, more than the address space. */
  int failures = 0;
  for (int i = 0; i < 200; i++) failures -= munmap(mmap(0, 1L << 40, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1L << 40);
  SHOW(failures);
  long end = RAW(brk, 0L);
  SHOW(RAW(brk, end + 10000) - end);
  SHOW(((char *)end)[9999]);
  SHOW(RAW(brk, end) - end);
}

static void bad_pointers(void) {
  char *page = map(0, 2 * PAGE, MAP_PRIVATE), *guard = page + PAGE;
  int fd = file_with("file", "text");
  mprotect(guard, PAGE, PROT_NONE);
  SHOW(access(strcpy(guard - 5, "file"), F_OK));
  guard[-1] = 'x';
  SHOW(access(guard - 5, F_OK));
  SHOW(write(fd, guard, 1));
  SHOW(write(1, guard, 1));
  SHOW(pread(fd, guard, 1, 0));
  SHOW(RAW(fstat, fd, "read-only memory"));
  SHOW(RAW(fstat, fd, -PAGE));
  SHOW(write(fd, (void *)(1L << 62), 1));
  long size = 5 << 20;
  char *written = memset(malloc(size), 'x', size), *copy = malloc(size);
  SHOW(pwrite(fd, written, size, 0));
  SHOW(pread(fd, copy, size, 0));
  SHOW(memcmp(written, copy, size));
}

static void segments(void) {
  struct shmid_ds status;
  SHOW(shmget(IPC_PRIVATE, 0, 0600));
  int id = shmget(IPC_PRIVATE, 56, 0600), *value = shmat(id, 0, 0);
  IN_CHILD(*value = shmctl(id, IPC_STAT, &status) ?: status.shm_nattch + status.shm_segsz);
  SHOW(reap() ?: *value);
  SHOW(shmdt(value));
  SHOW(shmdt(value));
  SHOW(shmctl(id, IPC_RMID, 0));
  SHOW(shmctl(id, IPC_STAT, &status));
}

int main(void) {
  mappings();
  bad_pointers();
  segments();
}
