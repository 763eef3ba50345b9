/** Converts the `stacks` effect of an async Go node to a thread dump. */

import { groupStacks } from '#reports/threads/groups';
import type { NodeThreads, Stack, StackFrame } from '#reports/threads/types';
import { framesIn } from '../../../sim/runtime/go/traces.ts';
import { frameOf } from '../../../sim/runtime/threads/go-tables.ts';

/** The number of goroutines that have each stack. A stack has the format of Go's traces. */
export type StackCounts = Readonly<Record<string, number>>;

/**
 * Parses the frames of a stack. Only the glue counts as a library: the user's consensus library is
 * the code under test, even if it is a dependency.
 */
function framesOf(trace: string): StackFrame[] {
  return framesIn(trace).map(({ name, place }) => {
    const at = place.lastIndexOf(':');
    const frame = frameOf(name, place.slice(0, at), Number(place.slice(at + 1)));
    if (frame.origin === 'runtime') return frame;
    return {
      ...frame,
      origin: /^dissent(_\w+)?\.go/.test(frame.place) ? 'library' : 'application',
    };
  });
}

/**
 * Parses the line that the runtime overlay puts before the frames of a goroutine that holds a
 * mutex.
 */
function lockIn(trace: string): Pick<Stack, 'lockedAt'> {
  const [, lockedAt] = /^holds a lock from (?:.*\/)?(.+)/.exec(trace) ?? [];
  return lockedAt === undefined ? {} : { lockedAt };
}

/** Parses the goroutine stacks that a node has reported, and groups them for a thread dump. */
export function threadsOf(node: string, counts: StackCounts): NodeThreads {
  const stacks = Object.entries(counts).map(([trace, count]) => ({
    kind: 'goroutine' as const,
    frames: framesOf(trace),
    ...lockIn(trace),
    count,
  }));
  return { node, groups: groupStacks(stacks), notes: [] };
}
