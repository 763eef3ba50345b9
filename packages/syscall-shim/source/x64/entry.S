/* The parts of the shim that C cannot express. */
#include <sys/syscall.h>

#define GLOBAL(name) .globl name; .hidden name; name:
/* x87, SSE, AVX, AVX-512 and APX. */
#define FPU_FEATURES 0x800e7

.text
GLOBAL(_start)
  mov %rsp, %rdi
  call start

GLOBAL(return_from_signal)
  mov $SYS_rt_sigreturn, %eax
  syscall

GLOBAL(memcpy)
  mov %rdi, %rax
  mov %rdx, %rcx
  rep movsb
  ret

GLOBAL(memset)
  mov %rdi, %r8
  mov %esi, %eax
  mov %rdx, %rcx
  rep stosb
  mov %r8, %rax
  ret

/* After a fault at try_copy_access, the trap handler continues at try_copy_failure. */
GLOBAL(try_copy)
  mov %rdx, %rcx
GLOBAL(try_copy_access)
  rep movsb
  mov $1, %eax
  ret
GLOBAL(try_copy_failure)
  xor %eax, %eax
  ret

/* Leaves the trap handler without the cost of rt_sigreturn. Offsets are those of gregset_t. */
GLOBAL(resume)
  mov $FPU_FEATURES, %eax
  xor %edx, %edx
  xrstor64 (%rsi)
  mov %ss, %eax
  push %rax
  push 120(%rdi) /* rsp */
  push 136(%rdi) /* flags */
  mov %cs, %eax
  push %rax
  push 128(%rdi) /* rip */
  .irp n, 8, 9, 10, 11, 12, 13, 14, 15
  mov 8 * (\n - 8)(%rdi), %r\n
  .endr
  mov 72(%rdi), %rsi
  mov 80(%rdi), %rbp
  mov 88(%rdi), %rbx
  mov 96(%rdi), %rdx
  mov 104(%rdi), %rax
  mov 112(%rdi), %rcx
  mov 64(%rdi), %rdi
  iretq

GLOBAL(vdso_start)
  .incbin "vdso.so"
GLOBAL(vdso_end)

.section .note.GNU-stack, "", @progbits
