/** Classifies operations by function name, for formats with one record per operation. */

const named = (names: string): ((f: string) => boolean) => {
  const all = new Set(names.split(' '));
  return (f) => all.has(f);
};

/** It has no argument, and returns a value. */
export const isRead = named('read get dequeue pop consume receive drain generate');

/** It returns the counter. */
export const isIncrement = named('inc incr increment incrby dec decr decrement decrby subtract');

/** Includes `add`, which increments unless the model is a set. */
export const mayCount = (f: string): boolean => isIncrement(f) || f === 'add';

/** It has a precondition, and no effect if that fails. */
export const isConditional = named('cas acquire release lock unlock');

export const isTransaction = named('txn transaction');

export const isRemoval = named('delete del remove');

/** It requires an argument, so a record without a recognized one is rejected. */
export const needsValue = named(
  'write put set append add remove insert incrby decrby subtract enqueue push offer publish cas contains',
);

const isPlainUpdate = named(
  'write put set append add insert broadcast enqueue push offer publish transfer',
);

export const isUpdate = (f: string): boolean =>
  isPlainUpdate(f) || isRemoval(f) || isIncrement(f) || isConditional(f);
