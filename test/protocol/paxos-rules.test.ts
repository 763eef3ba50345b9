/** The rules of Paxos: each excuse for a correct system, beside a bug that looks alike. */

import assert from 'node:assert/strict';
import { contrastFor, scriptedCluster } from './support/scripted-cluster.ts';

const [ballot, slot] = ['ballot', 'slot'];
const perSlot = {
  prepare: { type: 'prepare', ballot, slot },
  promise: { when: { ok: true }, acceptedBallot: 'accepted' },
  accept: { type: 'accept', ballot, slot, value: 'value' },
  accepted: { when: { ok: true } },
  decide: { type: 'decide', slot, value: 'value' },
};
const multi = {
  ...perSlot,
  prepare: { type: 'prepare', ballot },
  promise: { when: { ok: true }, entries: 'votes', entryIndex: slot, entryBallot: ballot },
};

const withLearners = { ...multi, accepted: [multi.accepted, { type: 'accepted', ballot, slot }] };

/** Five nodes, of which three have chosen slot 1. Scenarios are about slot 2. */
function paxos(messages: object = perSlot) {
  const cluster = scriptedCluster({ messages }, 5);
  const { nodes, send, post } = cluster;
  /** `reports`: by acceptor, the ballot of its last acceptance. */
  function prepare(node, ballot, reports, slot = 2) {
    for (const peer of nodes.filter((one) => one !== node)) {
      const accepted = reports[peer];
      const votes = accepted ? [{ slot, ballot: accepted }] : [];
      if (accepted === undefined) post(node, peer, 'prepare', { ballot, slot });
      else send(node, peer, 'prepare', { ballot, slot })({ ok: true, accepted, votes });
    }
    return (value, peers, isLost = false) => {
      for (const peer of peers)
        send(node, peer, 'accept', { ballot, slot, value })({ ok: true }, isLost);
    };
  }
  const decide = (from, to, value, slot = 2) => send(from, to, 'decide', { slot, value });
  prepare('n1', 1, { n2: 0, n3: 0 }, 1)('first', ['n2', 'n3']);
  decide('n1', 'n2', 'first', 1);
  return { ...cluster, prepare, decide, propose: prepare('n1', 2, { n2: 0, n3: 0 }) };
}

describe('the rule complete-promise', () => {
  const contrast = contrastFor('complete-promise', paxos);

  for (const [name, messages] of Object.entries({ 'one slot': perSlot, 'all slots': multi })) {
    contrast(
      `holds across a restart, for ${name}`,
      ({ propose, prepare, recorder }, isBug) => {
        propose('a', ['n2'], true);
        recorder.started('n2');
        prepare('n5', 3, { n2: isBug ? 0 : 2 });
      },
      messages,
    );
  }

  contrast(
    'exempts only a chosen slot after 100 ballots',
    ({ prepare }, isBug) => {
      for (let n = 3; n < 110; n += 1) prepare('n1', n, { n3: 0, n4: 0 })('a', ['n2'], true);
      prepare('n1', 110, { n3: 0, n4: 0 })('a', isBug ? ['n2'] : ['n2', 'n3']);
      prepare('n5', 200, { n2: 0 });
    },
    multi,
  );

  it('records an excuse if only a flexible quorum could have chosen an omitted slot', () => {
    const { send, nodes, result } = scriptedCluster({ messages: multi }, 5);
    for (const peer of nodes.slice(1))
      send('n1', peer, 'prepare', { ballot: 1 })({ ok: true, votes: [] });
    send('n1', 'n2', 'accept', { ballot: 1, slot: 1, value: 'a' })({ ok: true });
    send('n5', 'n2', 'prepare', { ballot: 2 })({ ok: true, votes: [] });
    assert.match(Object(result()).observations['complete-promise'].cause, /^flexible-quorum/);
  });

  contrast('needs the last acceptance', ({ propose, prepare }, isBug) => {
    propose('a', ['n2']);
    prepare('n5', 3, { n3: 0, n4: 0 })('b', ['n2']);
    prepare('n4', 4, { n2: isBug ? 2 : 3 });
  });

  contrast(
    'exempts an acceptor that may know the decision',
    ({ propose, prepare, decide }, isBug) => {
      propose('a', ['n2', 'n3']);
      decide('n1', isBug ? 'n3' : 'n2', 'a');
      prepare('n5', 3, { n2: 0 });
    },
  );

  contrast(
    'lets it omit a slot that a learner knows to be chosen by its own acceptance',
    ({ propose, prepare, send }, isBug) => {
      propose('a', ['n2', 'n3'], true);
      send('n2', isBug ? 'n4' : 'n3', 'accepted', { ballot: 2, slot: 2 });
      prepare('n3', 3, { n2: 0 });
    },
    withLearners,
  );

  const progress = { apply: 'applied (?<index>\\d+) (?<value>.+)', snapshot: 'to (?<index>\\d+)' };
  for (const [name, messages] of Object.entries({ 'one slot': perSlot, 'all slots': multi })) {
    for (const line of ['applied # a', 'installed a snapshot up to #']) {
      contrastFor('complete-promise', () =>
        scriptedCluster({ messages, ...progress, toleratesMinority: true }),
      )(`lets it omit a slot after "${line}", but no open one, for ${name}`, (cluster, isBug) => {
        const { send, recorder } = cluster;
        const none = { ok: true, accepted: 0, votes: [] };
        for (const peer of ['n2', 'n3']) send('n1', peer, 'prepare', { ballot: 1, slot: 2 })(none);
        send('n1', 'n2', 'accept', { ballot: 1, slot: 2, value: 'a' })({ ok: true }, true);
        recorder.line('n2', line.replace('#', isBug ? '1' : '2'));
        send('n3', 'n2', 'prepare', { ballot: 2, slot: 2 })(none);
      });
    }
  }

  contrastFor('complete-promise', () =>
    scriptedCluster({ messages: multi, ...progress, toleratesMinority: true }, 5),
  )('needs a slot that was applied without a quorum', ({ send, recorder, nodes }, isBug) => {
    const none = { ok: true, votes: [] };
    for (const peer of nodes.slice(1)) send('n1', peer, 'prepare', { ballot: 1 })(none);
    send('n1', 'n2', 'accept', { ballot: 1, slot: 1, value: 'a' })({ ok: true }, true);
    if (!isBug) send('n1', 'n3', 'accept', { ballot: 1, slot: 1, value: 'a' })({ ok: true });
    recorder.line('n2', 'applied 1 a');
    send('n5', 'n2', 'prepare', { ballot: 2 })(none);
  });

  contrastFor('complete-promise', () =>
    scriptedCluster({ messages: withLearners, toleratesMinority: true }),
  )(
    "lets it omit a slot that a learner knows to be chosen by the proposer's acceptance",
    ({ send, post }, isBug) => {
      for (const peer of ['n2', 'n3'])
        send('n1', peer, 'prepare', { ballot: 1 })({ ok: true, votes: [] });
      for (const peer of ['n2', 'n3'])
        send('n1', peer, 'accept', { ballot: 1, slot: 1, value: 'a' })({ ok: true }, true);
      post('n3', 'n2', 'accepted', { ballot: 1, slot: 1 });
      if (!isBug) send('n1', 'n2', 'accepted', { ballot: 1, slot: 1 });
      send('n2', 'n3', 'prepare', { ballot: 2 })({ ok: true, votes: [] });
    },
  );

  contrast(
    'lets a promise for all slots omit the chosen ones',
    ({ propose, prepare }, isBug) => {
      propose('a', isBug ? ['n2'] : ['n2', 'n3']);
      prepare('n5', 3, { n2: 0 });
    },
    multi,
  );
});

describe('the rule proposal-quorum', () => {
  const contrast = contrastFor('proposal-quorum', paxos);

  contrast('counts only the promises of the ballot', ({ prepare }, isBug) => {
    prepare('n1', 3, { n4: 0, ...(!isBug && { n2: 0 }) })('a', ['n4']);
  });

  contrast('allows a ballot that has no first phase', ({ prepare, send }, isBug) => {
    if (isBug) prepare('n1', 2, {}, 3);
    send('n1', 'n2', 'accept', { ballot: 2, slot: 3, value: 'a' });
  });

  contrast(
    'counts an earlier promise of an acceptor that is not asked again',
    ({ send }, isBug) => {
      if (isBug) send('n1', 'n2', 'prepare', { ballot: 2, slot: 3 });
      send('n1', 'n3', 'prepare', { ballot: 2, slot: 3 })({ ok: true, accepted: 0 });
      send('n1', 'n2', 'accept', { ballot: 2, slot: 3, value: 'a' });
    },
  );

  contrast('allows the chosen value', ({ propose, prepare }, isBug) => {
    propose('a', ['n2', 'n3']);
    prepare('n5', 3, {})(isBug ? 'b' : 'a', ['n4']);
  });
});

describe('the rule highest-value', () => {
  const contrast = contrastFor('highest-value', paxos);

  for (const [name, messages] of Object.entries({ 'one slot': perSlot, 'all slots': multi })) {
    contrast(
      `needs the value of the highest ballot, for ${name}`,
      ({ propose, prepare }, isBug) => {
        propose('a', ['n2']);
        prepare('n5', 3, { n3: 0, n4: 0 })('b', ['n3']);
        prepare('n4', 4, { n2: 2, n3: 3 })(isBug ? 'a' : 'b', ['n2']);
      },
      messages,
    );
  }

  contrast('holds after 100 ballots', ({ prepare }, isBug) => {
    for (let n = 3; n < 110; n += 1) prepare('n1', n, { n3: 0, n4: 0 })('a', ['n2']);
    prepare('n5', 200, { n2: 109, n3: 0 })(isBug ? 'b' : 'a', ['n3']);
  });

  contrast('allows any quorum of the promises', ({ propose, prepare }, isBug) => {
    propose('a', ['n2']);
    prepare('n5', 3, { n2: 2, n3: 0, ...(!isBug && { n4: 0 }) })('b', ['n3']);
  });

  contrast("includes the proposer's own acceptance", ({ propose, prepare }, isBug) => {
    propose('a', ['n2']);
    prepare('n2', 3, { n3: 0, n4: 0 })(isBug ? 'b' : 'a', ['n3']);
  });

  contrast(
    'allows a value that its proposer accepted but never sent',
    ({ propose, prepare }, isBug) => {
      propose('a', ['n2']);
      prepare('n5', 3, { n3: 0, ...(!isBug && { n4: 0 }) });
      prepare('n5', 4, { n2: 2, n3: 0 })('b', ['n3']);
    },
  );
});

describe('the rule decision-quorum', () => {
  const contrast = contrastFor('decision-quorum', paxos);

  contrast('counts the acceptances of one ballot', ({ propose, prepare, decide }, isBug) => {
    propose('a', ['n2']);
    prepare('n1', 3, { n2: 2, n3: 0 })('a', isBug ? ['n3'] : ['n2', 'n3']);
    decide('n1', 'n2', 'a');
  });

  contrast(
    'allows a new leader to propose in an unmapped batch',
    ({ propose, prepare, send, decide }, isBug) => {
      propose('a', ['n2']);
      prepare('n5', 3, { n3: 0, ...(!isBug && { n4: 0 }) });
      for (const peer of ['n3', 'n4']) send('n5', peer, 'new-view', {})({});
      decide('n5', 'n2', 'b');
    },
  );

  contrast(
    'allows a leader to ask only some acceptors in an unmapped message',
    ({ prepare, send, decide }, isBug) => {
      prepare('n5', 3, { n3: 0, n4: 0 })('b', ['n3']);
      const respond = send('n5', 'n4', 'keep', {});
      if (!isBug) respond({});
      decide('n5', 'n2', 'b');
    },
  );

  contrast('counts a repeated acceptance once', ({ propose, decide }, isBug) => {
    propose('a', ['n2', isBug ? 'n2' : 'n3']);
    decide('n1', 'n2', 'a');
  });

  contrast('counts the acceptances that promises report', ({ propose, prepare, decide }, isBug) => {
    propose('a', ['n2', 'n3'], true);
    prepare('n5', 3, { n2: 2, ...(!isBug && { n3: 2 }) });
    decide('n5', 'n2', 'a');
  });
});

describe('a ballot whose lower node wins', () => {
  it('is ordered by `desc`', () => {
    const promises = (order: string, nodes: readonly string[]) => {
      const prepare = { type: 'prepare', ballot: ['round', `node${order}`] };
      const { send, result } = scriptedCluster({
        messages: { prepare, promise: { when: { ok: true } } },
      });
      for (const node of nodes) send(node, 'n3', 'prepare', { round: 4, node })({ ok: true });
      return result().valid;
    };
    assert.deepEqual(
      [
        promises(' desc', ['n2', 'n1']),
        promises(' desc', ['n1', 'n2']),
        promises('', ['n2', 'n1']),
      ],
      [true, false, false],
    );
  });
});

describe('the evidence of a rule of Paxos', () => {
  const explanationOf = ({ result }) => result().anomalies[0].explanation;

  for (const [name, messages] of Object.entries({ 'one slot': perSlot, 'all slots': multi })) {
    it(`has a promise for ${name} that arrived during a later ballot, and no earlier one`, () => {
      const cited = [true, false].map((isLate) => {
        const cluster = paxos(messages);
        const request = cluster.post('n5', 'n4', 'prepare', { ballot: 3, slot: 2 });
        request.arrive('now');
        const fields = { ok: true, accepted: 0, votes: [] };
        const promise = cluster.post('n4', 'n5', 'reply', fields, { request });
        if (!isLate) promise.arrive('now');
        const propose = cluster.prepare('n5', 4, { n3: 0 });
        if (isLate) promise.arrive('now');
        propose('a', ['n3']);
        const late = /promise from n4 was for ballot 3.*n5 received from n4: promise ballot=3/s;
        return late.test(explanationOf(cluster));
      });
      assert.deepEqual(cited, [true, false]);
    });
  }

  it("has the acceptance of another ballot that a decision's quorum would need", () => {
    const cluster = paxos();
    cluster.propose('a', ['n2']);
    cluster.prepare('n1', 3, { n3: 0, n4: 0 })('a', ['n3']);
    cluster.decide('n1', 'n4', 'a');
    assert.match(
      explanationOf(cluster),
      /n2 sent to n1: accepted ballot=2.*n3 sent to n1: accepted ballot=3/s,
    );
  });

  it('shows a small number as it is, and a checksum for any other value', () => {
    const shown = [1, '1', 9999, 10_000, 'a', [1]].map((value) => {
      const cluster = paxos();
      cluster.prepare('n5', 3, {})(value, ['n2']);
      return /accept ballot=3 slot=2 value=(\S+)/.exec(explanationOf(cluster))[1][0];
    });
    assert.deepEqual(shown, ['1', '1', '9', '#', '#', '#']);
  });
});
