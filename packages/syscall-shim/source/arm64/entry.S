/* The parts of the shim that C cannot express. */
#include <sys/syscall.h>

#define GLOBAL(name) .globl name; .hidden name; name:

.text
GLOBAL(_start)
  mov x0, sp
  bl start

/* Unwinders recognize a signal frame by the two instructions of return_from_signal. */
GLOBAL(return_through)
  mov sp, x0
GLOBAL(return_from_signal)
  mov x8, SYS_rt_sigreturn
  svc 0

GLOBAL(memset)
  cbz x2, 2f
1:subs x2, x2, 1
  strb w1, [x0, x2]
  b.ne 1b
2:ret

GLOBAL(memcpy)
  mov x3, x0
  b 1f

/* After a fault from try_copy_access on, the trap handler continues at try_copy_failure. */
GLOBAL(try_copy)
  mov x3, x0
  mov x0, 1
GLOBAL(try_copy_access)
1:cmp x2, 16
  b.lo 2f
  ldp x4, x5, [x1], 16
  stp x4, x5, [x3], 16
  sub x2, x2, 16
  b 1b
2:cbz x2, 3f
  ldrb w4, [x1], 1
  strb w4, [x3], 1
  sub x2, x2, 1
  b 2b
GLOBAL(try_copy_failure)
  mov x0, 0
3:ret

GLOBAL(vdso_start)
  .incbin "vdso.so"
GLOBAL(vdso_end)

.section .note.GNU-stack, "", @progbits
