/** Starts client processes and sends a workload's set-up requests before the history starts. */

import { BadInput } from '#packages/core/errors';
import type { Workload } from '#workloads/workload';
import type { RunningSystem } from '../../systems/index.ts';
import { nodesOfClients } from '../spec/placement.ts';
import { rolesOf } from '../spec/roles.ts';
import type { TestSpec } from '../spec/spec.ts';

const timeoutMs = 10_000;

/**
 * Starts the clients, and sends the workload's `setup` calls in order on every client thread.
 * Rejects with BadInput if one fails or times out, and with the signal's reason.
 */
export async function setUp(
  { setup = [] }: Pick<Workload<unknown>, 'setup'>,
  spec: TestSpec,
  system: Pick<RunningSystem, 'world' | 'connect' | 'startClients'>,
  signal: AbortSignal,
): Promise<void> {
  const { servers } = rolesOf(spec, system.world.nodes);
  const nodes = nodesOfClients(spec, servers);
  if (system.startClients !== undefined) await system.startClients(nodes);
  if (setup.length === 0) return;
  const thread = async (node: string): Promise<void> => {
    const connection = system.connect(node);
    const close = (): void => connection.close();
    signal.addEventListener('abort', close, { once: true });
    try {
      for (const call of setup) {
        const outcome = await connection.call(call, timeoutMs);
        signal.throwIfAborted();
        if (outcome.kind === 'ok') continue;
        const asked = JSON.stringify(call).slice(0, 200);
        throw new BadInput(`node ${node} did not take ${asked}: ${outcome.error}`);
      }
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  };
  await Promise.all(nodes.map(thread));
}
