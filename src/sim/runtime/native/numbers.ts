/** The system calls of this machine, by number and by name. */

import { abi } from './arch/abi.ts';
import type { CallName } from './arch/call-names.ts';

export type { CallName };

export const { callNames } = abi;

/** ARM64 lacks the calls that have a successor, such as `open`. */
export const callNumber = Object.fromEntries(
  callNames.flatMap((name, number) => (name === undefined ? [] : [[name, number]])),
) as Readonly<Record<CallName, number>>;
