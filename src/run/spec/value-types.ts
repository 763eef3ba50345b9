/**
 * Finds out which values a user's system stores besides integers. It may crash on the others or
 * turn them into 0, which is no bug, so this needs a cluster that is discarded afterwards.
 */

import type { Call } from '#packages/core/client/connection';
import { BadInput } from '#packages/core/errors';
import { shippedWorkloads } from '#workloads/index';
import { type Marker, nativeWorkload } from '#workloads/native';
import { oddValueSizeMax } from '#workloads/odd-values';
import { purposeOf } from '#workloads/purpose';
import { valueSizeWithin } from '#workloads/value-size';
import type { RunningSystem, Session, SystemKind } from '../../system-kind/system.ts';
import type { TestSpec } from './spec.ts';

export type Clients = Session & Pick<RunningSystem, 'session' | 'world'>;

/** Like the shortest value of the workload option `valueSize`. */
const text = '7:1:PaddedValuesAreStringsLikeIt';
const timeoutMs = 3000;

/** A read may be stale, or meet an election. */
const retries = { count: 5, pauseMs: 200 };

/** Whether a read returns the value, or else the part of it that is `expected`. */
async function roundTrips(
  session: Session,
  node: string,
  value: unknown,
  expected = JSON.stringify(value),
): Promise<boolean> {
  const marker: Marker<unknown> | undefined = session.marker;
  // Only integers are proposed for write-once keys.
  if (marker === undefined || marker.readOf) return false;
  const connection = session.connect(node);
  try {
    for (let attempt = 0; attempt < retries.count; attempt += 1) {
      await connection.call(marker.write(value as number), timeoutMs);
      const read = await connection.call(marker.read, timeoutMs);
      const found = read.kind === 'ok' ? JSON.stringify([read.result]) : '';
      if (found.toLowerCase().includes(expected.toLowerCase())) return true;
      await new Promise((resolve) => setTimeout(resolve, retries.pauseMs));
    }
    return false;
  } finally {
    connection.close();
  }
}

/**
 * A store of integers refuses a string, or makes a number of it. One that returns some of its
 * letters stores strings, so the workload must see if it damages them.
 */
const takesStrings = (session: Session, node: string): Promise<boolean> =>
  roundTrips(session, node, text, 'Padd');

async function nativeTakesStrings(system: Clients, node: string, name: string): Promise<boolean> {
  const kind = shippedWorkloads.get(name);
  const options = kind?.options.safeParse({ valueSize: text.length });
  if (kind === undefined || options?.success !== true) return false;
  const workload = kind.create(options.data, { concurrency: 1, nodes: system.world.nodes });
  await using session = await system.session?.(nativeWorkload(workload, Object(options.data)));
  return session !== undefined && (await takesStrings(session, node));
}

export interface ValueTypes {
  /** What the key-value client stores; `unknown` if it did not even return an integer. */
  readonly keyValue: 'strings' | 'lists' | 'integers' | 'unknown';
  /** The native clients that store strings. */
  readonly native: readonly string[];
}

async function keyValueTypes(system: Session, node: string): Promise<ValueTypes['keyValue']> {
  if (!(await roundTrips(system, node, 7351))) return 'unknown';
  if (await takesStrings(system, node)) return 'strings';
  return (await roundTrips(system, node, [73, 51])) ? 'lists' : 'integers';
}

/**
 * Probes which types of value a running system's clients can store. `servers` are the nodes that
 * serve clients.
 */
export async function valueTypesOf(
  system: Clients,
  servers: readonly string[],
  nativeClients: readonly string[] = [],
): Promise<ValueTypes> {
  const leaders = await system.world.leaders();
  const node = servers.find((one) => leaders.includes(one)) ?? servers[0] ?? '';
  const keyValue = await keyValueTypes(system, node);
  const native: string[] = [];
  for (const name of nativeClients) {
    if (await nativeTakesStrings(system, node, name).catch(() => false)) native.push(name);
  }
  return { keyValue, native };
}

/** A declaration overrides the probe, whose result a bug may have caused. */
export function asDeclared(
  probed: ValueTypes,
  { values, nativeWorkloads = [] }: SystemKind,
): ValueTypes {
  if (values === undefined) return probed;
  if (values === 'strings') return { keyValue: 'strings', native: nativeWorkloads };
  return { keyValue: probed.keyValue === 'lists' ? 'lists' : 'integers', native: [] };
}

/**
 * Whether the command stores a list or an object, as an emulated one for a collection or a lock
 * does.
 */
export function storesStructure(call: Call, session: Pick<Session, 'emulation'>): boolean {
  const commands = call.f === 'txn' ? call.steps.map(([f]) => f) : [call.f];
  const isStructured = commands.some((f) => ['append', 'insert', 'acquire'].includes(f));
  return (
    purposeOf(call) === 'lock-as-value' || (isStructured && session.emulation?.(call) !== undefined)
  );
}

/** Throws BadInput if the test asks for values above the system's `maxValueSize`. */
export function refuseLargeValues(spec: TestSpec, { name, maxValueSize }: SystemKind): void {
  if (maxValueSize === undefined) return;
  const limit = `the maxValueSize of ${name}, ${maxValueSize} bytes of JSON`;
  const [size, most] = [Number(spec.workloadOptions['valueSize']), valueSizeWithin(maxValueSize)];
  if (size > most) throw new BadInput(`valueSize ${size} exceeds ${limit}; allowed: up to ${most}`);
  if (spec.oddValues === true && maxValueSize < oddValueSizeMax) {
    throw new BadInput(`odd values have up to ${oddValueSizeMax} bytes, which exceeds ${limit}`);
  }
}
