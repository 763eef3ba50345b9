/**
 * The calls that fail without making a run inconclusive. Runtimes try them and fall back, because old kernels and containers reject
 * them in the same way.
 */

import type { ErrorCode } from '../system-error.ts';
import type { CallName } from './numbers.ts';

// biome-ignore format: a table
export const probes: readonly (readonly [ErrorCode, readonly CallName[]])[] = [
  // Newer forms of other calls.
  ['ENOSYS', ['clone3', 'openat2', 'fchmodat2', 'futex_waitv', 'pidfd_open', 'pidfd_send_signal', 'process_madvise']],
  // Optional features of the kernel.
  ['ENOSYS', ['rseq', 'io_uring_setup', 'io_setup', 'bpf', 'perf_event_open', 'userfaultfd', 'pkey_alloc', 'cachestat']],
  ['ENOSYS', ['get_mempolicy', 'set_mempolicy', 'mbind', 'landlock_create_ruleset', 'map_shadow_stack']],
  // Privileges that the user lacks.
  ['EPERM', ['setgroups', 'chroot', 'sethostname', 'settimeofday', 'clock_settime']],
];
