import assert from 'node:assert/strict';
import { scripted, send, upTo, write } from './set-up.ts';

const typesAt = (name, inputs) =>
  inputs.filter(({ node }) => node === name).map(({ type }) => type);
const ticksAt = (name, inputs) => typesAt(name, inputs).filter((type) => type === 'tick').length;
const bodiesIn = (inputs) =>
  inputs.flatMap(({ type, body }) => (type === 'message' ? [body.value] : []));
const recordsIn = ([start]) => start.records.map(({ value }) => value);
const sentIn = ({ outbox }) => outbox.map(({ body }) => body.value);

const delivery = ({ from, to, by, nth, shape }) => ({
  do: 'deliver',
  node: to.name,
  from: from.name,
  by,
  nth,
  shape,
});
const invocation = (node, f = 'write') => ({
  do: 'invoke',
  node,
  op: { f, key: 'k0', value: f === 'read' ? null : 1 },
});

describe('the disk of an episode', () => {
  /** n1 writes three records, of which the second is held, and sends a message after each. */
  function holding() {
    const script = scripted();
    const effects = [1, 2, 3].flatMap((n) => [write('n1', n), send('n1', 'n2', n)]);
    script.act({ do: 'time', ms: 100, holds: ['n1', 2] }, ...effects, send('n3', 'n2', 'other'));
    return script;
  }

  it('withholds the effects after a held write until its sync, also those of later steps', () => {
    const { state, act, emit } = holding();
    emit(send('n1', 'n2', 4));
    assert.deepEqual(sentIn(state), [1, 'other']);
    assert.deepEqual(act({ do: 'sync', node: 'n1' }), []);
    assert.deepEqual(sentIn(state), [1, 'other', 2, 3, 4]);
  });

  it('loses held writes in a power loss, and keeps them in a kill, but never their effects', () => {
    for (const [fault, records] of [
      [{ kind: 'power-loss', unsynced: 'lost' }, [1]],
      [{ kind: 'kill' }, [1, 2, 3]],
    ]) {
      const { state, act, inject } = holding();
      assert.deepEqual(recordsIn(inject(fault, 'n1')()), records);
      act({ do: 'sync', node: 'n1' });
      assert.deepEqual(sentIn(state), [1, 'other']);
    }
  });

  it('keeps any prefix of torn writes', () => {
    const kept = upTo(60).map((i) => {
      const { act } = holding();
      act({
        do: 'inject',
        id: 10 + i,
        fault: { kind: 'power-loss', unsynced: 'torn' },
        nodes: ['n1'],
      });
      return recordsIn(act({ do: 'heal', of: 10 + i })).join();
    });
    assert.deepEqual(new Set(kept), new Set(['1', '1,2', '1,2,3']));
  });

  it('replaces records only when that write is durable', () => {
    for (const [isSynced, records] of [
      [false, ['old']],
      [true, ['new']],
    ]) {
      const { act, inject } = scripted();
      act(
        { do: 'time', ms: 100, holds: ['n1', 2] },
        write('n1', 'old'),
        write('n1', 'new', { replace: true }),
      );
      if (isSynced) act({ do: 'sync', node: 'n1' });
      assert.deepEqual(recordsIn(inject({ kind: 'power-loss' }, 'n1')()), records);
    }
  });

  it('withholds nothing for async writes, and syncs them one at a time', () => {
    const { state, act, emit, inject } = scripted();
    emit(
      write('n1', 1, { async: true }),
      write('n1', 2, { async: true }),
      send('n1', 'n2', 'early'),
    );
    assert.deepEqual(sentIn(state), ['early']);
    assert.deepEqual(typesAt('n1', act({ do: 'sync', node: 'n1' })), ['synced']);
    assert.deepEqual(recordsIn(inject({ kind: 'power-loss' }, 'n1')()), [1]);
    assert.deepEqual(act({ do: 'sync', node: 'n1' }), []);
  });

  it('owes one `synced` for each async write that a blocking one has made durable', () => {
    const { act, emit, inject } = scripted();
    emit(write('n1', 1, { async: true }), write('n1', 2, { async: true }), write('n1', 3));
    const inputs = upTo(3).map(() => typesAt('n1', act({ do: 'sync', node: 'n1' })));
    assert.deepEqual(inputs, [['synced'], ['synced'], []]);
    assert.deepEqual(recordsIn(inject({ kind: 'power-loss' }, 'n1')()), [1, 2, 3]);
  });
});

describe('the clocks of an episode', () => {
  it('give a paused node the ticks that it missed, for at most two election timeouts', () => {
    for (const [ms, ticks] of [
      [500, 5],
      [9000, 20],
    ]) {
      const { act, emit, inject } = scripted();
      const resume = inject({ kind: 'pause' }, 'n1');
      assert.deepEqual(typesAt('n1', act({ do: 'time', ms })), []);
      assert.equal(ticksAt('n1', resume()), ticks);
      assert.equal(ticksAt('n1', emit()), 1);
    }
  });

  it('jump at one node, which keeps ticking afterwards', () => {
    for (const [offsetMs, ticks] of [
      [700, 7],
      [9000, 20],
      [-9000, 0],
    ]) {
      const { act, emit } = scripted();
      const inputs = act({ do: 'inject', fault: { kind: 'clock', offsetMs }, nodes: ['n1'] });
      assert.equal(inputs.length, ticks);
      const [n1, n2, n3, ...more] = emit();
      assert.deepEqual([n1.node, n1.now - n2.now, n3.now - n2.now, more], ['n1', offsetMs, 0, []]);
    }
  });

  it('wake a node once, at its latest timer', () => {
    const { state, emit } = scripted();
    const now = state.clockOf(state.nodes[0]);
    emit(...[150, 350].map((ms) => ({ type: 'timer', node: 'n1', at: now + ms })));
    const wakes = upTo(4).map(() => typesAt('n1', emit()).includes('wake'));
    assert.deepEqual(wakes, [false, false, true, false]);
  });

  it('forget a timer in a crash', () => {
    const { emit, inject } = scripted();
    emit({ type: 'timer', node: 'n1', at: 0 });
    inject({ kind: 'kill' }, 'n1')();
    assert.deepEqual(typesAt('n1', emit()), ['tick']);
  });
});

describe('the messages of an episode', () => {
  /** n1 has sent these bodies to n2, each in a step of its own. */
  function sending(links, ...bodies) {
    const script = scripted({ episode: { links } });
    for (const body of bodies) script.emit(send('n1', 'n2', body));
    const deliveries = script.state.outbox.map(delivery);
    const deliver = (i, changes = {}) => bodiesIn(script.act({ ...deliveries[i], ...changes }));
    return { ...script, deliver };
  }

  it('reach their own sender in its next step, also in a partition, but not after a crash', () => {
    const { state, act, emit, inject } = scripted();
    inject({ kind: 'partition' }, 'n1');
    emit(send('n1', 'n1', 'first'));
    assert.deepEqual(state.outbox, []);
    assert.deepEqual(bodiesIn(act({ do: 'step', node: 'n1' }, send('n1', 'n1', 'second'))), [
      'first',
    ]);
    inject({ kind: 'kill' }, 'n1')();
    assert.deepEqual(bodiesIn(emit()), []);
  });

  it('form one batch with the other queued inputs', () => {
    const { act, deliver } = sending('datagram', 1);
    assert.deepEqual(deliver(0, { queued: true }), []);
    assert.deepEqual(act({ ...invocation('n2'), queued: true }), []);
    assert.deepEqual(typesAt('n2', act(invocation('n2'))), ['message', 'request', 'request']);
    assert.deepEqual(act({ do: 'step', node: 'n2' }), []);
  });

  it('wait for the end of a pause', () => {
    const { deliver, inject } = sending('fifo', 1);
    const resume = inject({ kind: 'pause' }, 'n2');
    assert.deepEqual([deliver(0), bodiesIn(resume())], [[], [1]]);
  });

  for (const { links, arrivals, afterRestart } of [
    { links: 'datagram', arrivals: [2, 1, 2, 3], afterRestart: [1] },
    { links: 'fifo', arrivals: [2, 3], afterRestart: [] },
    { links: 'reliable', arrivals: [1, 2, 3], afterRestart: [] },
  ]) {
    it(`are reordered, duplicated and lost only as ${links} links allow`, () => {
      const { deliver } = sending(links, 1, 2, 3);
      assert.deepEqual(
        [1, 0, 1, 2].flatMap((i) => deliver(i)),
        arrivals,
      );
    });

    it(`${afterRestart.length > 0 ? 'outlive' : 'end with'} their recipient on ${links} links`, () => {
      const { deliver, inject } = sending(links, 1);
      inject({ kind: 'kill' }, 'n2')();
      assert.deepEqual(deliver(0), afterRestart);
    });
  }

  it('are blocked in the direction of a partition, until the last one heals', () => {
    const { deliver, inject } = sending('datagram', 1);
    inject({ kind: 'partition', direction: 'in' }, 'n1');
    assert.deepEqual(deliver(0), [1]);
    const heals = [
      inject({ kind: 'partition', direction: 'out' }, 'n1'),
      inject({ kind: 'partition' }, 'n2'),
    ];
    const arrivals = heals.map((heal) => {
      heal();
      return deliver(0);
    });
    assert.deepEqual(arrivals, [[], [1]]);
  });

  it('are replaced by the latest of their shape if they were not sent, which the trace records', () => {
    const bodies = [{ type: 'a', n: 1 }, { type: 'a', n: 2 }, { type: 'b' }];
    const { state, deliver } = sending('datagram', ...bodies);
    assert.deepEqual(deliver(0, { by: 99 }), [bodies[1]]);
    assert.equal(state.trace.at(-1).by, state.outbox[1].by);
    const { length } = state.trace;
    assert.deepEqual([deliver(0, { by: 99, shape: 0 }), state.trace.length], [[], length]);
  });
});

describe('the clients of an episode', () => {
  function withClients(clients) {
    const log = [];
    const completed = ({ process }, { type }) => log.push(`${process} ${type}`);
    return { ...scripted({ clients }, [{ completed }]), log };
  }
  const response = (node, id) => ({ type: 'respond', node, id });

  it('time out, ignore a late response, and continue as a new process', () => {
    const { act, emit, log } = withClients(2);
    act(invocation('n1'));
    act({ do: 'time', ms: 1000 });
    assert.deepEqual(log, []);
    emit(response('n1', 1));
    const [{ body }] = act(invocation('n1'), response('n1', 2));
    assert.deepEqual([log, body.id, body.client], [['0 info', '2 ok'], 2, 1]);
  });

  it('keep their process after a refusal and after a read without a response', () => {
    const { act, log } = withClients(2);
    act(invocation('n1'), { type: 'refuse', node: 'n1', id: 1 });
    act(invocation('n1', 'read'));
    act({ do: 'time', ms: 2000 });
    act(invocation('n1'), response('n1', 3));
    assert.deepEqual(log, ['0 fail', '0 fail', '0 ok']);
  });

  it('give up the oldest operation if all are busy', () => {
    const { act, emit, log } = withClients(2);
    for (const _ of upTo(3)) act(invocation('n1'));
    emit(...[1, 2, 3].map((id) => response('n1', id)));
    assert.deepEqual(log, ['0 info', '1 ok', '2 ok']);
  });

  it('ignore the response of another node', () => {
    const { act, log } = withClients(1);
    act(invocation('n1'), response('n2', 1));
    assert.deepEqual(log, []);
  });

  for (const kind of ['kill', 'client-cut']) {
    it(`lose their operations at a node, and send it no more, in a ${kind}`, () => {
      const { act, inject, log } = withClients(3);
      act(invocation('n1'));
      act(invocation('n2'));
      inject({ kind }, 'n2');
      assert.deepEqual([act(invocation('n2')), log], [[], ['1 info']]);
    });
  }
});

describe('the members of an episode', () => {
  const request = (f, subject) => ({ do: 'operate', node: 'n1', f, subject });
  const reports = (members, ...nodes) => nodes.map((node) => ({ type: 'members', node, members }));
  const declaring = (...operations) => scripted({ spares: ['n4'], operations });

  it('start a spare without members when it is first asked to join', () => {
    const { act } = declaring();
    assert.deepEqual(act(request('remove-member', 'n4')), []);
    const [start] = act(request('add-member', 'n4'));
    assert.deepEqual([start.type, start.node, start.nodes], ['start', 'n4', []]);
    assert.deepEqual(typesAt('n4', act(request('add-member', 'n4'))), []);
  });

  it('keep two voters, or one with `single-voter`', () => {
    const removals = ({ act }) =>
      ['n3', 'n2', 'n1'].flatMap((one) => act(request('remove-member', one))).length;
    assert.deepEqual([removals(declaring()), removals(declaring('single-voter'))], [1, 2]);
  });

  it('count a new voter only once all nodes do', () => {
    const { act, emit } = declaring();
    const all = ['n1', 'n2', 'n3', 'n4'];
    act(request('remove-member', 'n3'));
    act(
      request('add-member', 'n4'),
      ...reports(all, 'n1', 'n3', 'n4'),
      ...reports(all.slice(0, 3), 'n2'),
    );
    assert.equal(act(request('remove-member', 'n2')).length, 0);
    emit(...reports(all, 'n2'));
    assert.equal(act(request('remove-member', 'n2')).length, 1);
  });

  describe('decommission a node', () => {
    const rest = ['n1', 'n2'];
    /** `change` runs after n1 and n2 have confirmed the removal of n3. */
    function isStopped(change, f = 'remove-member') {
      const script = declaring('rejoin', 'learners');
      script.act(request(f, 'n3'), ...reports(rest, ...rest));
      change(script);
      script.act({ do: 'decommission', node: 'n3' });
      return typesAt('n3', script.emit()).length === 0;
    }

    it('whose removal all members have confirmed', () => assert.ok(isStopped(() => undefined)));

    it('unless it was only demoted', () => assert.ok(!isStopped(() => undefined, 'demote-member')));

    for (const [name, change] of Object.entries({
      'a member still counts it': ({ emit }) => emit(...reports([...rest, 'n3'], 'n2')),
      'a member is down': ({ inject }) => inject({ kind: 'kill' }, 'n2'),
      'a member has an unsynced write': ({ emit }) => emit(write('n2', 1, { async: true })),
      'it was asked to return': ({ act }) => act(request('add-member', 'n3')),
    }))
      it(`unless ${name}`, () => assert.ok(!isStopped(change)));
  });
});
