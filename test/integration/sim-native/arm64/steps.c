/* Spins over every kind of instruction that a single step emulates, and checks their results. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static volatile int flag;
static _Alignas(16) long pair[2];

long checksum(long *pair);
__asm__(
    ".macro mix value; add x0, x0, x0, lsl 5; add x0, x0, \\value; .endm\n"
    ".macro branch text:vararg; lsl x4, x4, 1; \\text 9f; add x4, x4, 1; 9:; .endm\n"
    ".pushsection .text.checksum, \"ax\"; .balign 16; literal: .quad 0x1122334488776655, 7\n"
    "leaf: mix x30; ret\n"
    "checksum: mov x3, x0; mov x5, x30; mov x4, 0; mov x1, 1 << 63\n"
    ".irp other, x1, x3; cmp x1, \\other\n"
    ".irp c, eq, ne, cs, cc, mi, pl, vs, vc, hi, ls, ge, lt, gt, le, al; branch b.\\c; .endr; .endr\n"
    ".irp r, w1, x1, xzr; branch cbz \\r,; branch cbnz \\r,; .endr\n"
    ".irp bit, 31, 63; branch tbz x1, \\bit,; branch tbnz x1, \\bit,; .endr\n"
    "branch b; mix x4; bl leaf; adr x1, leaf; blr x1; adr x1, literal + 1; mix x1; adrp x1, flag; mix x1\n"
    "ldr w1, literal; mix x1; ldr x1, literal; mix x1; ldrsw x1, literal; mix x1; prfm pldl1keep, literal\n"
    ".irp r, q0, d0, s0; ldr \\r, literal; addp d0, v0.2d; fmov x1, d0; mix x1; .endr\n"
    "1: ldxp x1, x2, [x3]; stxp w1, x0, x4, [x3]; cbnz w1, 1b\n"
    "2: ldaxrh w1, [x3]; stlxrh w2, wzr, [x3]; cbnz w2, 2b\n"
    "ldp x1, x2, [x3]; mix x1; mix x2; stp xzr, xzr, [x3]; br x5; .popsection");

static void *set_flag(void *unused) {
  usleep(300);
  flag = 1;
  return unused;
}

int main(void) {
  long expected = checksum(pair);
  pthread_t thread;
  pthread_create(&thread, 0, set_flag, 0);
  while (!flag) {
    if (checksum(pair) != expected)
      abort(); // never
  }
  puts("done");
}
