/*
 * Single steps without a trap flag. An instruction runs in a slot, where a brk follows it, so the
 * program's code never changes. One that would behave differently there is emulated instead.
 */
#include "shim.h"

#define BRK 0xd4200000
#define BITS(code, from, count) ((code) >> (from) & ((1 << (count)) - 1))
#define SIGNED(code, from, count) ((long)((u64)(code) << (64 - (from) - (count))) >> (64 - (count)))

/* From the program counter in a slot to the program's. */
static long displacement;

static long get(const long *r, unsigned number) { return number == ZERO_REGISTER ? 0 : r[number]; }

static void set(long *r, unsigned number, long value) {
  if (number != ZERO_REGISTER) r[number] = value;
}

static bool holds(unsigned condition, u64 flags) {
  bool n = BITS(flags, 31, 1), z = BITS(flags, 30, 1), c = BITS(flags, 29, 1), v = BITS(flags, 28, 1);
  bool results[] = {z, c, n, v, c && !z, n == v, n == v && !z};
  return condition >= 14 || results[condition >> 1] != (condition & 1);
}

static bool emulate_branch(long *r, unsigned code) {
  long pc = r[REG_PC], target = pc + 4 * SIGNED(code, 5, 19), tested = get(r, BITS(code, 0, 5));
  bool if_set = BITS(code, 24, 1), top = BITS(code, 31, 1), is_taken = true, links = false;
  if ((code & 0x7c000000) == 0x14000000) { /* b, bl */
    target = pc + 4 * SIGNED(code, 0, 26);
    links = top;
  } else if (code >> 24 == 0x54) { /* b.cond */
    is_taken = holds(BITS(code, 0, 4), r[REG_PSTATE]);
  } else if ((code & 0x7e000000) == 0x34000000) { /* cbz, cbnz */
    is_taken = ((top ? tested : (int)tested) != 0) == if_set;
  } else if ((code & 0x7e000000) == 0x36000000) { /* tbz, tbnz */
    target = pc + 4 * SIGNED(code, 5, 14);
    is_taken = BITS(tested, 32 * top + BITS(code, 19, 5), 1) == if_set;
  } else if ((code & 0xfe800000) == 0xd6000000) { /* br, blr, ret, and their authenticating forms */
    target = r[MIN(BITS(code, 5, 5), REG_LR)];
    links = BITS(code, 21, 1);
  } else return false;
  if (links) r[REG_LR] = pc + 4;
  r[REG_PC] = is_taken ? target : pc + 4;
  return true;
}

/* adr, adrp. */
static bool form_address(long *r, unsigned code) {
  long offset = 4 * SIGNED(code, 5, 19) + BITS(code, 29, 2);
  set(r, BITS(code, 0, 5), BITS(code, 31, 1) ? (r[REG_PC] & -PAGE) + PAGE * offset : r[REG_PC] + offset);
  return true;
}

static bool load_literal(long *r, struct fpu *fpu, unsigned code) {
  enum { WORD, DOUBLEWORD, SIGNED_WORD, PREFETCH } kind = BITS(code, 30, 2);
  bool is_vector = BITS(code, 26, 1);
  long value[2] = {0, 0};
  if (kind == PREFETCH) return !is_vector;
  if (!try_copy(value, (void *)(r[REG_PC] + 4 * SIGNED(code, 5, 19)), 4 << (is_vector ? kind : kind & 1))) return false;
  if (is_vector) memcpy(fpu->vectors[BITS(code, 0, 5)], value, sizeof value);
  else set(r, BITS(code, 0, 5), kind == SIGNED_WORD ? (int)value[0] : value[0]);
  return true;
}

/* After a trap it would always fail, although no other thread has run since its load. */
static bool store_exclusive(long *r, unsigned code) {
  long at = r[BITS(code, 5, 5)], size = 1 << BITS(code, 30, 2);
  long first = get(r, BITS(code, 0, 5)), second = get(r, BITS(code, 10, 5));
  bool is_pair = BITS(code, 21, 1);
  if (!store(at, &first, size) || (is_pair && !store(at + size, &second, size))) return false;
  set(r, BITS(code, 16, 5), 0);
  return true;
}

enum method { EMULATED, IN_SLOT, TRAPS_IN_PLACE };

static enum method try_emulation(long *r, struct fpu *fpu, unsigned code) {
  bool is_done;
  if (emulate_branch(r, code)) return EMULATED;
  if (code >> 24 == 0xd4) return TRAPS_IN_PLACE; /* svc, brk */
  if ((code & 0x1f000000) == 0x10000000) is_done = form_address(r, code);
  else if ((code & 0x3b000000) == 0x18000000) is_done = load_literal(r, fpu, code);
  else if ((code & 0x3fe00000) == 0x08000000 || (code & 0xbfe00000) == 0x88200000) is_done = store_exclusive(r, code);
  else return IN_SLOT;
  if (is_done) r[REG_PC] += 4;
  return is_done ? EMULATED : TRAPS_IN_PLACE;
}

static bool is_in_slot(const long *r) { return (u64)(r[REG_PC] - ADDRESS_SLOTS) < PAGE; }

void set_stepping(long *r, struct fpu *fpu, bool is_on) {
  unsigned code;
  if (!is_on || is_in_slot(r) || r[REG_PC] % 4 || !LOAD(code, r[REG_PC])) return;
  /* Each instruction of a short loop keeps its own slot, which saves flushes. */
  unsigned *slot = (unsigned *)(ADDRESS_SLOTS + 2 * r[REG_PC] % PAGE);
  enum method method = try_emulation(r, fpu, code);
  if (method == TRAPS_IN_PLACE) return;
  if (slot[0] != code) {
    slot[0] = code;
    slot[1] = BRK;
    flush_code(slot);
  }
  displacement = r[REG_PC] - (long)(slot + (method == EMULATED));
  r[REG_PC] -= displacement;
}

bool finish_step(siginfo_t *info, long *r) {
  if (!is_in_slot(r)) return false;
  if ((long)info->si_addr == r[REG_PC]) info->si_addr += displacement;
  r[REG_PC] += displacement;
  return info->si_signo == SIGTRAP;
}

/* The simulator sets a breakpoint by making the instruction undefined. */
bool may_be_breakpoint(const siginfo_t *info) { return info->si_signo == SIGILL; }
