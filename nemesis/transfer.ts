/** Leadership transfer, once or repeatedly. */

import { z } from 'zod';
import { withCode } from '#packages/core/error-code';
import { sleepFor } from './act.ts';
import type { During, Firing, ShippedFault } from './fault.ts';
import { operatorOf } from './membership.ts';
import { confirmed } from './observe/requests.ts';
import { type Node, type RequestOptions, Unavailable, Unconfirmed } from './world/world.ts';

const schema = z.strictObject({
  kind: z.literal('transfer'),
  everyMs: z
    .number()
    .min(50)
    .max(60_000)
    .optional()
    .describe(
      'The interval between transfers, in ms. If omitted, there is one transfer. The successor is the target, if that is a follower.',
    ),
  overlap: z
    .boolean()
    .optional()
    .describe('Does not wait for earlier membership changes and transfers. Only with an adapter.'),
  once: z
    .boolean()
    .optional()
    .describe('Does not repeat a request that failed. Only with an adapter.'),
});
type Transfer = z.infer<typeof schema>;

interface Transferred {
  readonly from: Node | undefined;
  readonly to: Node;
}

/**
 * Transfers leadership to a target that is not the leader, or else to a node that the cluster
 * chooses. Throws Unavailable if the leader does not change.
 */
async function handOver(
  { world }: Firing,
  targets: readonly Node[],
  options: RequestOptions,
): Promise<Transferred> {
  const [leader] = await world.leaders();
  if (world.nodes.length === 1) throw new Unavailable('the leader is the only node');
  const operator = operatorOf(world);
  const target = targets.find((node) => node !== leader);
  let response = await operator.handOver(target, options);
  // The target may have won an election meanwhile.
  if (target !== undefined && response.from === target)
    response = await operator.handOver(undefined, options);
  if (response.kind === 'unconfirmed') {
    const message = `the cluster did not transfer leadership: ${response.why}`;
    throw withCode(response.code, new Unconfirmed(message));
  }
  const from = response.from ?? leader;
  // A second status request could time out or fall into the next election, which does not undo the
  // transfer.
  const to = response.successor ?? (await world.leaders())[0];
  if (to !== undefined && to !== from) return { from, to };
  throw new Unconfirmed(
    `${to ?? 'no node'} leads after the leadership transfer from ${from ?? 'an unknown leader'}`,
  );
}

/**
 * Repeats the transfer until the signal is aborted. Unconfirmed ones are ignored, since an election
 * may be under way.
 */
async function keepTransferring(
  firing: Firing,
  { everyMs, ...options }: RequestOptions & { readonly everyMs: number },
  later: Transferred[],
  ...[clock, signal]: Parameters<During>
): Promise<unknown> {
  while (await sleepFor(clock, everyMs, signal)) {
    await handOver(firing, [], options).then(
      (one) => later.push(one),
      (error: unknown) => {
        if (!(error instanceof Unavailable)) throw error;
      },
    );
  }
  return { later };
}

export const transfer: ShippedFault<Transfer> = {
  kind: 'transfer',
  summary: 'transfers leadership, once or repeatedly',
  schema,
  group: 'operations',
  storageEffect: () => 'none',
  onRequest: true,
  state: 'transferred',
  sentence: ({ who }, { everyMs }) =>
    `leadership is transferred (target: ${who})${everyMs === undefined ? '' : ', repeatedly'}`,
  plans: (nodes) => [
    { parameters: { kind: 'transfer' }, target: 'leader', weight: 3 },
    { parameters: { kind: 'transfer', everyMs: 400 }, target: 'leader', weight: 1 },
    ...(nodes.length > 1
      ? [{ parameters: { kind: 'transfer' as const }, target: 'follower', weight: 2 }]
      : []),
  ],
  async inject({ everyMs, overlap, once }, firing) {
    const detail = await handOver(firing, firing.targets, { overlap, once });
    const later: Transferred[] = [];
    const observe = confirmed('transfers confirmed', () => 1 + later.length);
    if (everyMs === undefined) return { kind: 'installed', detail, observe };
    const during: During = (clock, signal) =>
      keepTransferring(firing, { everyMs, overlap, once }, later, clock, signal);
    return { kind: 'installed', detail, observe, during };
  },
  heal: () => Promise.resolve(),
};
