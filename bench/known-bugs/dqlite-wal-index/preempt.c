// Linked into the server, this delays shared mappings on worker threads, as preemption can.

#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  // The event loop is the first thread to map the WAL index.
  static atomic_long loop;
  if (flags & MAP_SHARED) {
    long thread = syscall(SYS_gettid);
    if (loop == 0) loop = thread;
    if (loop != thread) usleep(20000);
  }
  return (void *)syscall(SYS_mmap, address, length, protection, flags, fd, offset);
}
