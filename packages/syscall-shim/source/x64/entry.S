/* The parts of the shim that C cannot express. */
#include <sys/syscall.h>
#include "protocol.h"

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

/* A rewritten call jumps to one of these. Like `syscall`, they may change rcx and r11. */
  .balign 16
GLOBAL(direct_entries)
  .set index, 0
  .rept LIMIT_DIRECT_CALLS
  mov $index, %ecx
  jmp save_context
  .balign 16
  .set index, index + 1
  .endr
GLOBAL(direct_entries_end)

/* Builds what a trap would, on the trap handler's stack: the vector registers, and a gregset_t. */
save_context:
  mov %rsp, %r11
  mov trap_fpu(%rip), %rsp
  push %rsp /* fpregs */
  .rept 5
  push $0 /* from cr2 down to csgsfs */
  .endr
  pushfq
  push $0 /* rip */
  .irp name, r11, rcx, rax, rdx, rbx, rbp, rsi, rdi, r15, r14, r13, r12, r11, r10, r9, r8
  push %\name
  .endr
  cld
  mov $FPU_FEATURES, %eax
  xor %edx, %edx
  mov trap_fpu(%rip), %rdi
  xsave64 (%rdi)
  lea -40(%rsp), %rdi /* as a ucontext_t */
  mov %rcx, %rsi
  call enter_directly

GLOBAL(vdso_start)
  .incbin "vdso.so"
GLOBAL(vdso_end)

.section .note.GNU-stack, "", @progbits
