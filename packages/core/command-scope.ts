/**
 * State that lasts for one command, so that a process can run one command after another. Outside a
 * command, as in a library call or a worker thread, it lasts as long as the thread.
 */

interface Scope {
  readonly values: Map<() => unknown, unknown>;
  readonly cleanup?: DisposableStack;
}

let current: Scope = { values: new Map() };

/** Until the result is disposed of. Commands cannot overlap: they share the working directory. */
export function enterCommandScope(): DisposableStack {
  if (current.cleanup !== undefined) throw new Error('another command is still running');
  const [outer, cleanup] = [current, new DisposableStack()];
  current = { values: new Map(), cleanup };
  cleanup.defer(() => {
    current = outer;
  });
  return cleanup;
}

/** Returns the getter of a value that each command creates on first use. */
export function perCommand<T>(create: () => T): () => T {
  return () => {
    if (!current.values.has(create)) current.values.set(create, create());
    return current.values.get(create) as T;
  };
}

/** Whether `afterCommand` has any effect. */
export const isInCommand = (): boolean => current.cleanup !== undefined;

export function afterCommand(cleanUp: () => void): void {
  current.cleanup?.defer(cleanUp);
}

/** For registries, in which a command also sees what its caller has registered. */
export function setForCommand<Value>(map: Map<string, Value>, key: string, value: Value): void {
  const before = map.get(key);
  afterCommand(() => (before === undefined ? map.delete(key) : map.set(key, before)));
  map.set(key, value);
}
