/**
 * Drivers throw from socket events and timers, where no caller can catch. An adapter's functions
 * run in an async context that their sockets and timers inherit, so such an exception is attributed
 * to the adapter and not to Dissent.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { inspect } from 'node:util';
import { redact } from '#packages/core/credentials';
import type { StartContext } from '../system-kind/system.ts';
import { groupsOf } from './groups.ts';
import type { Options, System } from './system.ts';
import { withFields } from './with-fields.ts';

type Connect = (...args: unknown[]) => unknown;
type Handler = (error: unknown) => boolean;

/** Its handler returns whether it has dealt with the exception. */
const storage = new AsyncLocalStorage<Handler>();
const originals = new WeakMap<System, System>();

/** Marks a driver's exception for `bin/dissent.js`, which ends the process on any other. */
const handled = Symbol.for('dissent.handledError');

/** The message and the first frame outside Node, which usually names the driver. */
function describe(error: unknown): string {
  if (!(error instanceof Error)) return inspect(error);
  const frame = error.stack?.split('\n').find((line) => /^\s+at (?!.*\bnode:)/.test(line));
  return `${error.name}: ${error.message}${frame === undefined ? '' : ` (${frame.trim()})`}`;
}

function listen(event: 'uncaughtException' | 'unhandledRejection'): void {
  const emitter: NodeJS.EventEmitter = process;
  const listener = (error: unknown): void => {
    const handle = storage.getStore();
    if (storage.exit(() => handle?.(error))) {
      Reflect.set(process, handled, { error });
    } else if (process.listenerCount(event) === 1) {
      // Without this listener, Node would have ended the process.
      emitter.off(event, listener);
      process.nextTick(() => {
        throw error;
      });
    }
  };
  emitter.prependListener(event, listener);
}

let isListening = false;

/** Passes the uncaught exceptions of the sockets, timers and promises of `run` to the handler. */
export function catchingUncaught<T>(handle: Handler, run: () => T): T {
  if (!isListening) {
    listen('uncaughtException');
    listen('unhandledRejection');
    isListening = true;
  }
  return storage.run(handle, run);
}

/** Wraps the system so that its uncaught exceptions go to `onDriverError`. */
export function watched(
  system: System,
  { onDriverError, onHarnessFailure }: StartContext<unknown>,
): System {
  const report: Handler = (error) => {
    (onDriverError ?? onHarnessFailure)(
      `the adapter of ${system.name} or its driver threw an uncaught exception: ${redact(describe(error))}`,
    );
    return true;
  };
  const inContext = (value: unknown, self: object): unknown =>
    typeof value === 'function'
      ? (...args: unknown[]): unknown =>
          catchingUncaught(report, () => Reflect.apply(value, self, args))
      : value;
  // A client may open sockets in any of its methods, and may be an instance of a class.
  const connecting =
    (connect: unknown) =>
    async (...args: unknown[]): Promise<unknown> => {
      const client: unknown = await (inContext(connect, system) as Connect)(...args);
      if (typeof client !== 'object' || client === null) return client;
      const get = (_: object, name: string | symbol): unknown => {
        const value: unknown = Reflect.get(client, name);
        // It only returns a string, and a change of context for every request is costly.
        const isPure = name === 'lastResponse' && typeof value === 'function';
        return isPure ? value.bind(client) : inContext(value, client);
      };
      return new Proxy({}, { get });
    };
  const mapped = (from: object, wrap: (value: unknown) => unknown): object =>
    Object.fromEntries(Object.entries(from).map(([name, value]) => [name, wrap(value)]));
  const eachGroup = (groups: object): object =>
    mapped(groups, (group) =>
      mapped(group as object, (value) => inContext(value, group as object)),
    );
  const copy = {
    ...mapped(system, (value) => inContext(value, system)),
    ...(system.connect && { connect: connecting(Reflect.get(system, 'connect')) }),
    ...(system.groups && { groups: (options: Options) => eachGroup(groupsOf(system, options)) }),
    ...(system.clients && { clients: mapped(system.clients, connecting) }),
  };
  const result = withFields(system, copy);
  originals.set(result, system);
  return result;
}

export const unwatched = (system: System): System => originals.get(system) ?? system;
