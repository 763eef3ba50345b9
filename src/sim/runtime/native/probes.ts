/** The calls that fail without a note, because they cannot explain a failure of a program. */

import type { ErrorCode } from '../system-error.ts';
import type { CallTable } from './call.ts';
import { errno } from './errors.ts';
import type { CallName } from './numbers.ts';

// biome-ignore format: a table
const probes: readonly (readonly [ErrorCode, readonly CallName[]])[] = [
  // Standard libraries try them and fall back, as old kernels and containers require.
  ['ENOSYS', ['clone3', 'rseq', 'fchmodat2', 'pidfd_open', 'pidfd_send_signal', 'map_shadow_stack']],
  ['ENOSYS', ['get_mempolicy', 'set_mempolicy', 'mbind']],
  // Privileges that the user lacks.
  ['EPERM', ['setgroups', 'sethostname', 'settimeofday', 'clock_settime']],
];

export const probeCalls: CallTable = Object.fromEntries(
  probes.flatMap(([code, names]) => names.map((name) => [name, () => errno[code]])),
);
