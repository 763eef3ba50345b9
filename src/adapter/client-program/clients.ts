/** A client program as the key-value client and as a native client of an adapter. */

import type { Client, ClientProgram, NativeClient, Run } from '../system.ts';
import type { ProcessPool } from './pool.ts';
import { invokerOf, type Request } from './protocol.ts';

const hooks = ['setup', 'teardown'] as const;
const keyValueOperations = [
  'read',
  'write',
  'delete',
  'cas',
  'txn',
  'append',
  'add',
  'acquire',
  'release',
] as const;

export const programOperations = [...keyValueOperations, ...hooks] as const;

/**
 * The key-value methods that it serves. Reads and writes are the default, unless it has native
 * workloads.
 */
export function methodsOf({ operations = [], workloads = [] }: ClientProgram): readonly string[] {
  const declared = keyValueOperations.filter((name) => operations.includes(name));
  return declared.length > 0 || workloads.length > 0 ? declared : ['read', 'write'];
}

export async function nativeClient(
  { operations = [] }: ClientProgram,
  pool: ProcessPool,
  node: string,
  { workload, prefix, options, keys }: Run,
): Promise<NativeClient> {
  const process = await pool.take(node);
  const invoke = invokerOf(process);
  const declared = hooks
    .filter((f) => operations.includes(f))
    .map((f) => [f, () => invoke({ f, value: { workload, prefix, options, keys } })]);
  return { ...Object.fromEntries(declared), invoke, close: () => pool.release(node, process) };
}

/** Only a lease has an owner, since a program may reject fields that it does not know. */
function operationOf(f: string, [key, value, to]: readonly unknown[], hasLeases: boolean): Request {
  if (f === 'txn') return { f, value: key };
  if (f === 'acquire') return { f, key: key as string, ...(hasLeases && Object(value)) };
  if (f === 'release') return { f, key: key as string, value, ...(hasLeases && Object(to)) };
  return { f, key: key as string, value: f === 'cas' ? [value, to] : value };
}

/** Returns a function that creates the key-value clients of one run. */
export function keyValueClients(program: ClientProgram): (native: NativeClient) => Client {
  let hasLeases = false;
  return (native) => {
    const methods = methodsOf(program).map((f) => [
      f,
      (...args: readonly unknown[]) => {
        hasLeases ||= f === 'acquire' && Object(args[1]).leaseMs !== undefined;
        return native.invoke(operationOf(f, args, hasLeases));
      },
    ]);
    return { ...Object.fromEntries(methods), close: () => native.close?.() };
  };
}
