/** Groups threads by where and for what they wait. */

import type { Stack, StackFrame, ThreadGroup } from './types.ts';

/** A project's copy of the glue is compiled with it, and so looks like the application. */
const isGlue = ({ place }: StackFrame): boolean => /^dissent(?:[_-]\w+)?\.\w+:/.test(place);

const isOwn = (frame: StackFrame): boolean => frame.origin === 'application' && !isGlue(frame);

/** The frames of the application or, if it has none, of the glue and the libraries. */
export function ownFrames({ frames }: Stack): readonly StackFrame[] {
  const own = frames.filter(isOwn);
  return own.length > 0 ? own : frames.filter(({ origin }) => origin !== 'runtime');
}

function calledFrames(stack: Stack): readonly StackFrame[] {
  const [own] = ownFrames(stack);
  return own ? stack.frames.slice(0, stack.frames.indexOf(own)) : [];
}

const waits = [
  [
    'waiting for a lock',
    /Mutex\)\.R?Lock$|pthread_(?:mutex|rwlock)_\w*lock|(?:Mutex|RwLock)\b.*::(?:lock|read|write)|Lock\.(?:lock|acquire)|^monitorenter$/,
  ],
  ['sending on a channel', /^runtime\.chansend|Sender\b.*::send$|Queue\.put$/],
  ['receiving from a channel', /^runtime\.chanrecv|Receiver\b.*::recv/],
  ['in a select', /^runtime\.(?:selectgo|block)$/],
] as const;

/** `waiting for a lock`, or else the function that the application called. Empty if unknown. */
export function waitOf(stack: Stack): string {
  const called = calledFrames(stack);
  const [lock] = waits;
  if (called.some(({ name }) => lock[1].test(name))) return lock[0];
  const name = called.findLast((one) => one.name !== '?')?.name;
  if (name === undefined) return '';
  return waits.find(([, pattern]) => pattern.test(name))?.[0] ?? `calling ${name}`;
}

/** An idle thread does not wait like this. */
export const isBlocked = (stack: Stack): boolean =>
  waits.slice(0, 2).some(([text]) => text === waitOf(stack));

export const waitsForLock = (stack: Stack): boolean => waitOf(stack) === waits[0][0];

export const holdsLock = ({ lockedAt }: Stack): boolean => lockedAt !== undefined;

const idleCalls = /poll|accept|sleep|select|^_*(?:libc_)?(?:recv(?:from|msg)?|read)$|Socket/i;

/** Whether it waits for the network or a timer, as the loops of a healthy node do. */
export const looksIdle = (stack: Stack): boolean =>
  calledFrames(stack).some(({ name }) => idleCalls.test(name));

/**
 * Whether it is one of the glue's loops, which wait for clients or commands in every node. The
 * application's `main` may have called it.
 */
function idlesInGlue(stack: Stack): boolean {
  const first = stack.frames.find((frame) => frame.origin === 'application' || isGlue(frame));
  return first !== undefined && isGlue(first) && !isBlocked(stack) && !holdsLock(stack);
}

const transfers =
  /(?:^|[\W_])(?:(?:recv|read)(?:_exact|_line|_until|_to_end|Full)?|write(?:_all)?|send|connect|Dial)$/i;

/** Whether it waits for one peer, and so serves no other, unlike a thread that accepts or polls. */
export const waitsForPeer = (stack: Stack): boolean =>
  waitOf(stack).startsWith('calling') &&
  calledFrames(stack).some(({ name }) => transfers.test(name));

export function keyOf(stack: Stack): string {
  const own = ownFrames(stack);
  return JSON.stringify([
    stack.kind,
    stack.lockedAt,
    waitOf(stack),
    own.length > 0 ? own : stack.frames,
  ]);
}

export const isApplication = (stack: Stack): boolean =>
  holdsLock(stack) || (stack.frames.some(isOwn) && !idlesInGlue(stack));

/**
 * The holders of locks come first, then blocked threads, then those of the application, then the
 * largest groups.
 */
export const byRelevance = (a: ThreadGroup, b: ThreadGroup): number =>
  Number(holdsLock(b)) - Number(holdsLock(a)) ||
  Number(isBlocked(b)) - Number(isBlocked(a)) ||
  Number(isApplication(b)) - Number(isApplication(a)) ||
  b.count - a.count;

export const groupStacks = (
  stacks: readonly (Stack & { readonly count?: number })[],
): ThreadGroup[] =>
  [...Map.groupBy(stacks, keyOf).values()]
    .map((same) => ({
      ...(same[0] as Stack),
      count: same.reduce((sum, { count = 1 }) => sum + count, 0),
    }))
    .sort(byRelevance);

/** Why a node has no stacks although nothing went wrong in reading them. */
export const routineNotes = {
  down: 'It was down.',
  noStack: 'A Node or WASI program has no stack to read while it waits.',
};
