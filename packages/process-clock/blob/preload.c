/*
 * A library for LD_PRELOAD that completes the vDSO patch in programs that use a C library. Its
 * parts deadlines.c and timeouts.c make timed waits follow the patched clock.
 *
 * execve(2) gives a process a fresh vDSO. The constructor overwrites it with the image in the file
 * that PROCESS_CLOCK_IMAGE names, so that a program has its clock before `main`.
 */

#include "preload.h"
#include "state.h"

char *getenv(const char *);
unsigned long getauxval(unsigned long);
long atol(const char *);

enum { sys_read = 0, sys_open = 2, sys_close = 3, sys_pwrite = 18 };
enum { at_sysinfo_ehdr = 33, o_wronly = 1, o_cloexec = 02000000 };

struct counters process_clock_counters;

/*
 * The patch's state, at the offset PROCESS_CLOCK_STATE of the vDSO. It is all zeros until the
 * patch.
 */
static const struct state *state;

i64 clock_rate(void) {
  i64 rate = state == 0 ? 0 : state->lines[state->sequence & 1][monotonic_line].rate;
  return rate > 0 ? rate : unit_rate;
}

static i64 read_file(const char *path, char *to, i64 most) {
  i64 file = call(sys_open, (i64)path, o_cloexec, 0, 0, 0, 0);
  if (file < 0) return file;
  i64 bytes = call(sys_read, file, (i64)to, most, 0, 0, 0);
  call(sys_close, file, 0, 0, 0, 0, 0);
  return bytes;
}

static int is_equal(const volatile char *a, const char *b, i64 bytes) {
  while (bytes > 0 && a[bytes - 1] == b[bytes - 1]) bytes -= 1;
  return bytes == 0;
}

__attribute__((constructor)) static void inherit_clock(void) {
  static char image[1 << 16];
  const char *path = getenv("PROCESS_CLOCK_IMAGE");
  const char *vdso = (const char *)getauxval(at_sysinfo_ehdr);
  const char *offset = getenv("PROCESS_CLOCK_STATE");
  if (path == 0 || vdso == 0) return;
  if (offset != 0) state = (const struct state *)(vdso + atol(offset));
  /* The file may be replaced between reading and writing it. */
  for (int tries = 0; tries < 8; tries += 1) {
    i64 bytes = read_file(path, image, sizeof image);
    if (bytes <= 0 || is_equal(vdso, image, bytes)) return;
    i64 memory = call(sys_open, (i64) "/proc/self/mem", o_wronly | o_cloexec, 0, 0, 0, 0);
    if (memory < 0) return;
    call(sys_pwrite, memory, (i64)image, bytes, (i64)vdso, 0, 0);
    call(sys_close, memory, 0, 0, 0, 0, 0);
  }
}
