/*
 * Identifies the call path of the running thread, so that a test can limit stalls to some paths and
 * a shrinker can bisect them.
 */
#include "shim.h"

#define FRAMES 6
#define STACK_BYTES (8UL << 20)
/* Stored tests name sites, so the site of a clock read must not follow the vDSO's code. */
#define CLOCK_READ_AT (ADDRESS_VDSO + 0x44d)

/* Set only for a program that is known to keep frame pointers. */
static long text_start, text_end;

void set_program_text(long start, long end) {
  text_start = start;
  text_end = end;
}

static u64 hash_callers(u64 hash) {
  struct { long next, return_address; } frame = {current->registers[REG_FP], 0};
  for (int i = 0; i < FRAMES && frame.next >= PAGE && LOAD(frame, frame.next); i++) {
    if (frame.return_address >= text_start && frame.return_address < text_end) hash = hash_word(hash, frame.return_address);
  }
  return hash;
}

/* Without frame pointers, the depth of the stack tells most paths to one instruction apart. */
unsigned stall_site(void) {
  u64 hash = hash_word(current->call, current->call == SYS_reschedule ? CLOCK_READ_AT : current->registers[REG_PC]);
  u64 depth = current->stack_top - current->registers[REG_SP];
  return (text_end ? hash_callers(hash) : hash_word(hash, depth < STACK_BYTES ? depth : 0)) >> 32;
}
