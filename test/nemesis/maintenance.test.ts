import assert from 'node:assert/strict';
import { type Firing, maintenance } from '#nemesis/index';
import { wallClock } from '#nemesis/schedule/clock';
import { Unavailable, Unconfirmed, type World } from '#nemesis/world/world';
import { stream } from '#packages/core/random/random';
import { describedSystem } from '#src/adapter/described';
import { maintenanceOf } from '#src/adapter/maintenance';
import type { At, System } from '#src/adapter/system';

function firing(operations: System['maintenance'], others: Firing['others'] = []): Firing {
  const system = { name: 'mine', ...(operations && { maintenance: operations }) };
  const at = (node: string) => ({ node }) as At;
  const world = { operator: { maintenance: maintenanceOf(system, at, 200) } } as World;
  return { owner: 'a', targets: ['n1', 'n2'], world, random: stream(1, 'fault'), others };
}

const kind = 'maintenance';
const never = () => new Promise<string>(() => undefined);

describe('the maintenance fault', () => {
  it('records the evidence of each node, and tries another operation if one is refused', async () => {
    const at = firing({
      refused: () => Promise.reject(new Error('read-only')),
      compact: async ({ node }) => (node === 'n2' ? 'compacted to 7' : ''),
      unproven: async () => '',
    });
    assert.partialDeepStrictEqual(await maintenance.inject({ kind }, at), {
      kind: 'installed',
      detail: { operation: 'compact', evidence: { n2: 'compacted to 7' } },
      drawn: { operation: 'compact' },
      hit: ['n2'],
    });
  });

  it('is unconfirmed without evidence or a response', async () => {
    const down = [{ index: 3, kind: 'kill', harms: [{ kind: 'down', node: 'n2' } as const] }];
    for (const [compact, why] of [
      [async () => '', 'it returned no evidence of an effect'],
      [never, 'no response within 200 ms'],
    ] as const) {
      await assert.rejects(
        maintenance.inject({ kind }, firing({ compact }, down)),
        new Unconfirmed(`n2 is taken down by kill (entry 3); compact on n1: ${why}`),
      );
    }
  });

  it('is unavailable for an operation that the adapter lacks', async () => {
    await assert.rejects(maintenance.inject({ kind }, firing(undefined)), Unavailable);
    await assert.rejects(
      maintenance.inject({ kind, operation: 'toString' }, firing({ compact: never })),
      /no maintenance operation "toString"; allowed: compact/,
    );
  });

  it('repeats across a crash, and abandons a pending operation at the heal', async () => {
    const healed = new AbortController();
    let calls = 0;
    const compact = async (): Promise<string> => {
      calls += 1;
      if (calls === 3) throw new Error('connection reset');
      if (calls < 5) return 'done';
      healed.abort();
      return never();
    };
    const at = { ...firing({ compact }), targets: ['n1'] };
    const injected = await maintenance.inject({ kind, everyMs: 1 }, at);
    assert.ok(injected.kind === 'installed');
    const clock = wallClock(() => performance.now() * 1e6);
    assert.deepEqual(await injected.during?.(clock, healed.signal), {
      completed: 2,
      unconfirmed: 1,
    });
  });

  it('has its placeholders checked in YAML', () => {
    const client = {
      read: { send: ['GET', '{key}'] },
      write: { send: ['SET', '{key}', '{value}'] },
    };
    const described = (compact: string) =>
      describedSystem({ name: 'kv', command: 'kv', client, maintenance: { compact } }, 'kv.yaml');
    assert.deepEqual(Object.keys(described('ctl {client}').maintenance ?? {}), ['compact']);
    assert.throws(() => described('ctl {typo}'), /maintenance\.compact.*typo/);
  });
});
