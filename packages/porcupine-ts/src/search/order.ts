/**
 * Hidden operations: updates that are overwritten before anything observes them.
 *
 * An always-legal (`total`) operation can be linearized directly before any blind write that takes
 * effect while it is open, where it has no visible effect. The search does this retroactively. It
 * keeps the operation available until it must return, and then *hides* it before the latest blind
 * write, without changing the state. So it linearizes one visibly only if it is observed or cannot
 * be hidden.
 *
 * This respects real time: everything before the blind write was called before the hidden operation
 * returned, and everything after it returns after that operation was called.
 */

import { at, ints } from './ints.ts';

/**
 * Converts a search path to a linearization. A hidden operation is stored as its bitwise
 * complement, and moves to just before the latest overwrite.
 */
export function unfolded(
  path: Int32Array,
  isOverwrite: (operation: number) => boolean,
): Int32Array {
  const hidden = hiddenBefore(path, isOverwrite);
  if (hidden.size === 0) return path;
  const order = ints(path.length);
  let length = 0;
  for (let i = 0; i < path.length; i += 1) {
    const operation = at(path, i);
    if (operation < 0) continue;
    for (const earlier of hidden.get(i) ?? []) {
      order[length] = earlier;
      length += 1;
    }
    order[length] = operation;
    length += 1;
  }
  return order.subarray(0, length);
}

/** The hidden operations, by the index of their overwrite in the path. */
function hiddenBefore(
  path: Int32Array,
  isOverwrite: (operation: number) => boolean,
): ReadonlyMap<number, readonly number[]> {
  const hidden = new Map<number, number[]>();
  let overwrite = -1;
  for (let i = 0; i < path.length; i += 1) {
    const operation = at(path, i);
    if (operation >= 0) {
      if (isOverwrite(operation)) overwrite = i;
      continue;
    }
    const list = hidden.get(overwrite);
    if (list === undefined) hidden.set(overwrite, [~operation]);
    else list.push(~operation);
  }
  return hidden;
}
