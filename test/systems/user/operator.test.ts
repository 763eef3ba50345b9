/** An adapter's administrative operations count only once the nodes confirm them. */

import assert from 'node:assert/strict';
import { membership } from '#nemesis/membership';
import { transfer } from '#nemesis/transfer';
import { MembersInForce } from '#nemesis/world/members-in-force';
import { Unavailable } from '#nemesis/world/world';
import { Joins } from '#src/adapter/joins';
import { userOperator } from '#src/adapter/operator';
import type { At, System } from '#src/adapter/system';

/** Three fake nodes whose membership and leader the adapter's functions change. */
function cluster(
  system: (state: { members: string[]; leader: string }) => Partial<System>,
  observed = (leader: string) => [leader],
  timing = {},
) {
  const state = { members: ['n1', 'n2', 'n3'], leader: 'n1' };
  const started: string[] = [];
  const steps: string[] = [];
  const members = new MembersInForce(['n1', 'n2', 'n3']);
  const leaders = async () => observed(state.leader);
  const joins = new Joins();
  const operator = userOperator(
    { name: 'mine', command: () => [], connect: () => ({}), ...system(state) },
    {
      joins,
      at: (node) => ({ node }) as At,
      prepareSpare: async () => undefined,
      erase: async (node) => void steps.push(`erase ${node}`),
      setMembers: () => undefined,
      setLeaving: () => undefined,
      setOptions: async (_, options) => options ?? 'first',
    },
    {
      members,
      spares: ['n4'],
      start: async (node) => void started.push(node),
      isUp: () => true,
      leaders,
    },
    { patienceMs: 150, pauseMs: 10, rejoinMs: 10, ...timing },
  );
  return { operator, members, started, steps, leaders, joins };
}

const noOp = async (): Promise<void> => undefined;
const join = (joined: string) => (members: readonly string[]) => [...members, joined];
const without = (left: string) => (members: readonly string[]) =>
  members.filter((node) => node !== left);

describe("an adapter's administrative operations", () => {
  it('stop waiting when they are told to give up', async () => {
    for (const remove of [noOp, () => new Promise<void>(() => undefined)]) {
      const system = (state) => ({ remove, members: async () => state.members });
      const { operator } = cluster(system, undefined, { patienceMs: 3_600_000 });
      const removal = operator.changeMembers(without('n3'));
      operator.giveUpAfter(1);
      assert.equal((await removal).kind, 'unconfirmed');
    }
  });

  it('erase a node only once every member reports its removal, and restore it by `add`', async () => {
    let lagging = 'n2';
    const { operator, members, steps } = cluster((state) => ({
      async add({ node }) {
        steps.push(`add ${node}`);
        state.members = [...state.members, node];
      },
      async remove({ node }) {
        state.members = state.members.filter((one) => one !== node);
      },
      members: async ({ node }) => (node === lagging ? ['n1', 'n2', 'n3', 'n4'] : state.members),
    }));
    const step = (name: string) => async () => void steps.push(name);
    const erase = () =>
      operator.erase('n3', without('n3'), { stop: step('stop'), start: step('start') });
    await operator.changeMembers(join('n4'));
    assert.match(Object(await erase()).why, /n2 has not confirmed the removal/);
    assert.deepEqual([steps.splice(0), operator.restorable()], [['add n4'], []]);
    lagging = '';
    assert.equal((await erase()).kind, 'confirmed');
    assert.deepEqual(operator.restorable(), ['n3']);
    await operator.changeMembers(join('n3'));
    assert.deepEqual(steps, ['stop', 'erase n3', 'add n3', 'start']);
    assert.deepEqual(members.nodes, ['n1', 'n2', 'n4', 'n3']);
  });

  it('confirm an add and a remove once the nodes report them', async () => {
    const { operator, members, started } = cluster((state) => ({
      async add(at, [first], start) {
        assert.equal(first?.node, 'n1');
        await start();
        state.members.push(at.node);
      },
      async remove({ node }) {
        state.members.splice(state.members.indexOf(node), 1);
      },
      members: async () => state.members,
    }));
    const spare = await operator.startSpare();
    assert.equal(started.length, 0);
    assert.equal((await operator.changeMembers(join(spare))).kind, 'confirmed');
    assert.ok(started.includes('n4'));
    assert.equal((await operator.changeMembers(without('n1'))).kind, 'confirmed');
    assert.deepEqual(members.nodes, ['n2', 'n3', 'n4']);
    await assert.rejects(operator.startSpare(), Unavailable);
  });

  it('retry at a pause that doubles up to `maxPauseMs`, and else stays', async () => {
    const timesOfRequests = async (maxPauseMs) => {
      let nowMs = 0;
      const times = [];
      // A deadline is an unreferenced sleep, and never comes first.
      const sleep = async (ms, ref = true) => {
        if (!ref) await new Promise(() => undefined);
        nowMs += ms;
      };
      const refusing = () => ({
        async remove() {
          times.push(nowMs);
          throw new Error('not now');
        },
        members: async () => ['n1', 'n2', 'n3'],
      });
      const time = { nowMs: () => nowMs, sleep };
      const { operator } = cluster(refusing, undefined, { maxPauseMs, time });
      await operator.changeMembers(without('n3'));
      return times.slice(0, 5);
    };
    assert.deepEqual(await timesOfRequests(40), [0, 10, 30, 70, 110]);
    assert.deepEqual(await timesOfRequests(undefined), [0, 10, 20, 30, 40]);
  });

  it('name the leader when it is itself removed', async () => {
    const { operator } = cluster((state) => ({
      async remove({ node }, _, leader) {
        if (leader?.node !== state.leader) throw new Error('not the leader');
        state.members = without(node)(state.members);
      },
      members: async () => state.members,
    }));
    assert.deepEqual(await operator.changeMembers(without('n1')), { kind: 'confirmed' });
  });

  for (const [name, change] of Object.entries({ removal: without('n3'), addition: join('n4') })) {
    it(`keep a confirmed ${name} that restarted nodes have yet to apply again`, async () => {
      const before = ['n1', 'n2', 'n3'];
      let reported = change(before);
      const { operator, members } = cluster(() => ({
        add: noOp,
        remove: noOp,
        members: async () => reported,
      }));
      assert.equal((await operator.changeMembers(change)).kind, 'confirmed');
      reported = before;
      await operator.settled();
      reported = change(before);
      await operator.memberViews();
      assert.deepEqual(members.nodes, reported);
    });
  }

  it('adopt a removal that the next leader commits after the faults', async () => {
    let elect = () => {};
    const { operator, members } = cluster(
      (state) => {
        state.leader = '';
        elect = () => void Object.assign(state, { leader: 'n1', members: ['n1', 'n3'] });
        return { remove: noOp, members: async () => state.members };
      },
      (leader) => (leader ? [leader] : []),
    );
    assert.equal((await operator.changeMembers(without('n2'))).kind, 'unconfirmed');
    setTimeout(elect, 5);
    await operator.settled();
    assert.deepEqual(members.nodes, ['n1', 'n3']);
  });

  for (const change of ['remove', 'demote']) {
    it(`do not count on a node after an unconfirmed ${change}, which can be repeated`, async () => {
      const asked = [];
      const leave = async ({ node }) => void asked.push(node);
      const { operator, members } = cluster((state) => ({
        remove: leave,
        demote: leave,
        members: async () => state.members,
      }));
      const inject = (node, minMembers) =>
        membership.inject(
          { kind: 'membership', change, minMembers },
          { targets: [node], world: { operator, nodes: members.nodes } },
        );
      await assert.rejects(inject('n3', 2), /did not confirm/);
      await assert.rejects(inject('n2', 2), /fewer than 2 members .* without n3/);
      await assert.rejects(inject('n3', 2), /did not confirm/);
      await assert.rejects(inject('n2'), /did not confirm/);
      await assert.rejects(inject('n1'), /no member would be left without n2, n3/);
      assert.deepEqual(asked, ['n3', 'n3', 'n2']);
    });
  }

  it('do not confirm a return by nodes that never saw the removal', async () => {
    const { operator } = cluster((state) => ({
      remove: async () => Object.assign(state, { members: ['n1', 'n2'] }),
      // n2 has restarted, and has not applied the removal again yet.
      rejoin: async () => stale.push('n2'),
      members: async ({ node }) => (stale.includes(node) ? ['n1', 'n2', 'n3'] : state.members),
    }));
    const stale = ['n3'];
    assert.equal((await operator.changeMembers(without('n3'))).kind, 'confirmed');
    assert.equal((await operator.changeMembers(join('n3'))).kind, 'unconfirmed');
    assert.ok(operator.mayHaveLeft('n3'));
  });

  it('skip a change that is already requested', async () => {
    const { operator } = cluster(() => ({}));
    await assert.rejects(
      operator.changeMembers(() => undefined),
      Unavailable,
    );
  });

  it('overlap on request, and confirm both changes', async () => {
    const removal = Promise.withResolvers<void>();
    const { operator, members } = cluster((state) => ({
      async add({ node }) {
        await removal.promise;
        state.members.push(node);
      },
      async remove({ node }) {
        state.members = without(node)(state.members);
        removal.resolve();
      },
      members: async () => state.members,
    }));
    const both = [join('n4'), without('n2')].map((one) =>
      operator.changeMembers(one, { overlap: true }),
    );
    await operator.settled();
    assert.deepEqual(members.nodes, ['n1', 'n3', 'n4']);
    assert.deepEqual(await Promise.all(both), [{ kind: 'confirmed' }, { kind: 'confirmed' }]);
  });

  it('promote a demoted node, and add a removed one again only with `rejoin`', async () => {
    for (const canRejoin of [true, false]) {
      const calls: string[] = [];
      const { operator } = cluster((state) => {
        const call =
          (name: string, change: typeof join) =>
          async ({ node }: At) => {
            calls.push(`${name} ${node}`);
            state.members = change(node)(state.members);
          };
        return {
          remove: call('remove', without),
          demote: call('demote', without),
          promote: call('promote', join),
          ...(canRejoin && { rejoin: call('rejoin', join) }),
          members: async () => state.members,
        };
      });
      await operator.changeMembers(without('n2'));
      await operator.demote(without('n3'));
      for (const node of operator.restorable()) await operator.changeMembers(join(node));
      assert.deepEqual(calls, [
        'remove n2',
        'demote n3',
        'promote n3',
        ...(canRejoin ? ['rejoin n2'] : []),
      ]);
    }
  });

  it('start a node that could not join once more after the faults, and excuse no exit of a member', async () => {
    let reported = ['n1', 'n2', 'n3'];
    const { operator, started, joins } = cluster(() => ({
      add: noOp,
      members: async () => reported,
    }));
    await operator.changeMembers(join('n4'));
    assert.equal(joins.onExit('n4', 1, ['refused']), 'it could not join: refused');
    reported = [...reported, 'n4'];
    await operator.settled();
    assert.deepEqual(started, ['n4', 'n4']);
    for (const node of reported) assert.equal(joins.onExit(node, 1, ['refused']), undefined);
  });

  it('never add an unknown name to the membership', async () => {
    for (const [reported, expected] of [
      [
        ['n1', 'n2', 'n3', 'unnamed'],
        ['n1', 'n2', 'n3'],
      ],
      [
        ['n1', 'n2', 'unnamed'],
        ['n1', 'n2'],
      ],
      [
        ['8e9e05c5', '91bc3c39', 'fd422379'],
        ['n1', 'n2', 'n3'],
      ],
    ]) {
      const { operator, members } = cluster(() => ({
        add: noOp,
        members: async () => reported,
      }));
      const result = await operator.changeMembers(join(await operator.startSpare()));
      assert.deepEqual(result, {
        kind: 'unconfirmed',
        why: `the nodes name ${reported.join(', ')}`,
        code: 'no-effect',
      });
      await operator.settled();
      assert.deepEqual(members.nodes, expected);
    }
  });

  it('are unconfirmed if nothing changed', async () => {
    const { operator, members } = cluster((state) => ({
      add: noOp,
      remove: noOp,
      members: async () => state.members,
      transfer: noOp,
    }));
    assert.deepEqual(await operator.changeMembers(join('n4')), {
      kind: 'unconfirmed',
      why: 'the nodes name n1, n2, n3',
      code: 'no-effect',
    });
    assert.equal((await operator.changeMembers(without('n2'))).kind, 'unconfirmed');
    assert.deepEqual(members.nodes, ['n1', 'n2', 'n3']);
    assert.deepEqual(await operator.handOver('n2'), {
      kind: 'unconfirmed',
      why: 'n1 leads',
      code: 'no-effect',
    });
  });

  it('are retried after an error, and report a persistent one', async () => {
    let calls = 0;
    const { operator } = cluster((state) => ({
      async transfer(to) {
        calls += 1;
        if (calls === 1 || to.node === 'n3') throw new Error('it is busy');
        state.leader = to.node;
      },
    }));
    assert.equal((await operator.handOver('n2')).kind, 'confirmed');
    assert.deepEqual(await operator.handOver('n3'), { kind: 'unconfirmed', why: 'it is busy' });
    calls = 0;
    const once = await operator.handOver('n1', { once: true });
    assert.deepEqual([once, calls], [{ kind: 'unconfirmed', why: 'it is busy' }, 1]);
  });

  it('count a transfer that another node wins, unless the schedule named the successor', async () => {
    const electsThird = (state) => ({
      async transfer() {
        state.leader = 'n3';
      },
    });
    assert.equal((await cluster(electsThird).operator.handOver()).kind, 'confirmed');
    assert.equal((await cluster(electsThird).operator.handOver('n2')).kind, 'unconfirmed');
    const ignores = cluster(() => ({ transfer: async () => undefined }));
    assert.equal((await ignores.operator.handOver()).kind, 'unconfirmed');
  });

  it('count an observed transfer, even if the next status request finds no leader', async () => {
    const responses = [['n2']];
    const { operator, leaders } = cluster(
      (state) => ({
        async transfer({ node }) {
          state.leader = node;
        },
      }),
      (leader) => (leader === 'n1' ? [leader] : (responses.pop() ?? [])),
    );
    const world = { nodes: ['n1', 'n2', 'n3'], operator, leaders };
    const { kind, detail } = await transfer.inject(
      { kind: 'transfer' },
      { world, targets: ['n1'] },
    );
    assert.deepEqual([kind, detail], ['installed', { from: 'n1', to: 'n2' }]);
  });

  it('wait for an election before a transfer, and move the leadership that results', async () => {
    const transferAfter = (silentPolls, parameters = {}) => {
      let polls = 0;
      const { operator, leaders } = cluster(
        (state) => ({
          async transfer({ node }) {
            state.leader = node;
          },
        }),
        (leader) => (++polls > silentPolls ? [leader] : []),
        { patienceMs: 60_000 },
      );
      const world = { nodes: ['n1', 'n2', 'n3'], operator, leaders };
      return transfer.inject({ kind: 'transfer', ...parameters }, { world, targets: ['n1'] });
    };
    for (const silentPolls of [1, 2, 5]) {
      const { detail } = await transferAfter(silentPolls);
      assert.deepEqual(detail, { from: 'n1', to: 'n2' }, `${silentPolls} polls`);
    }
    await assert.rejects(transferAfter(5, { overlap: true }), /there is no leader/);
  });

  it('revert a node on its second upgrade, and are unavailable unless declared', async () => {
    const upgraded = cluster(() => ({ upgrade: { program: './new' } })).operator;
    assert.deepEqual(await upgraded.reconfigure('n1'), { program: './new' });
    assert.equal(await upgraded.reconfigure('n1'), 'first');
    const { operator } = cluster(() => ({}));
    await assert.rejects(operator.reconfigure('n1'), Unavailable);
    await assert.rejects(operator.handOver(), Unavailable);
  });
});
