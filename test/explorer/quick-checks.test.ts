import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { QuickChecks } from '#src/adapter/stepped/explorer/quick-checks';
import { workloadIn } from '#src/adapter/stepped/explorer/workloads';
import { setupWith } from './set-up.ts';

/**
 * Takes invocations and completions by process. Returns the quick suspicion and the real verdict.
 */
async function checked(workload, events) {
  const quick = new QuickChecks(workload);
  const pending = new Map();
  const history = events.map(({ process, type, ...given }, index) => {
    if (type === 'invoke') pending.set(process, { id: index, op: { key: 'k', ...given } });
    const operation = pending.get(process);
    const entry = { ...operation.op, ...given, type, process, index, time: 1000 * index };
    if (type === 'invoke') quick.invoked(operation);
    else quick.completed(operation, entry);
    return entry;
  });
  let fails = false;
  for (const checker of workloadIn(setupWith({ workload, workloadOptions: {} })).checkers)
    fails ||= (await checker.check({ history, timeLimitMs: Infinity })).valid === false;
  return { isSuspect: quick.suspicion === 'history', fails };
}

/** For each workload: its `n`th update of a key, and the state after that. */
const models = {
  register: {
    initial: null,
    update: (n, state, choice) =>
      [
        { f: 'write', value: n },
        { f: 'write', value: n },
        { f: 'cas', value: [state, n] },
        { f: 'delete', value: null },
      ][choice % 4],
    next: (state, { f, value }) =>
      f === 'cas' ? (state === value[0] ? value[1] : undefined) : value,
  },
  counter: {
    initial: 0,
    update: (n) => ({ f: 'add', value: 2 ** n }),
    next: (state, { value }) => state + value,
  },
  'set-full': {
    initial: [],
    update: (n) => ({ f: 'add', value: n + 1 }),
    next: (state, { value }) => [...state, value],
  },
  consensus: {
    initial: null,
    update: (n) => ({ f: 'decide', value: n + 1 }),
    next: (state, { value }) => state ?? value,
  },
};

/**
 * Each step advances one client: it invokes an operation, the store executes it, or it completes.
 */
function historyOf(workload, steps) {
  const { initial, update, next } = models[workload];
  const [events, states, clients] = [[], [initial], [0, 1, 2].map((process) => ({ process }))];
  let updates = 0;
  function execute(op, choice, bug) {
    const state = bug === 'stale' ? states[choice % states.length] : states.at(-1);
    if (op.f === 'read') return { type: 'ok', value: state };
    const after = next(state, op);
    if (after === undefined) return { type: 'fail' };
    if (bug !== 'lost') states.push(bug === 'twice' ? (next(after, op) ?? after) : after);
    return { type: bug === 'refused' ? 'fail' : 'ok', ...(op.f === 'decide' && { value: after }) };
  }
  for (const { thread, choice, bug } of steps) {
    const client = clients[thread];
    const { process, op, result } = client;
    if (op === undefined) {
      const isRead = workload !== 'consensus' && (choice >= 10 || updates >= 10);
      client.op = isRead ? { f: 'read', value: null } : update(updates++, states.at(-1), choice);
      events.push({ process, type: 'invoke', ...client.op });
    } else if (result === undefined && choice >= 3) client.result = execute(op, choice, bug);
    else {
      const isUnknown = choice % 7 === 0 && op.f !== 'read';
      events.push({ process, ...(isUnknown ? { type: 'info' } : (result ?? { type: 'fail' })) });
      clients[thread] = { process: isUnknown ? process + clients.length : process };
    }
  }
  for (const { process, op } of clients)
    if (op) events.push({ process, type: op.f === 'read' ? 'fail' : 'info' });
  return events;
}

const stepsWith = (bug) =>
  fc.array(fc.record({ thread: fc.nat(2), choice: fc.noBias(fc.nat(20)), bug }), {
    minLength: 15,
    maxLength: 50,
    size: 'max',
  });

const someBugs = fc.constantFrom(...Array(12).fill('none'), 'stale', 'lost', 'twice', 'refused');

describe('the quick checks of a history', () => {
  for (const workload of Object.keys(models)) {
    it(`suspect no correct history of ${workload}`, () =>
      fc.assert(
        fc.property(stepsWith(fc.constant('none')), async (steps) => {
          const result = await checked(workload, historyOf(workload, steps));
          assert.deepEqual(result, { isSuspect: false, fails: false });
        }),
      ));

    it(`suspect a history of ${workload} only if its checkers fail`, async () => {
      let suspects = 0;
      await fc.assert(
        fc.property(stepsWith(someBugs), async (steps) => {
          const events = historyOf(workload, steps);
          const { isSuspect, fails } = await checked(workload, events);
          suspects += Number(isSuspect);
          assert.ok(fails || !isSuspect, JSON.stringify(events));
        }),
        { numRuns: 200 },
      );
      assert.ok(suspects >= 10, `only ${suspects} suspects`);
    });
  }

  const update = (f, value, type = 'ok') => [{ type: 'invoke', f, value }, { type }];
  const read = (value) => [
    { type: 'invoke', f: 'read', value: null },
    { type: 'ok', value },
  ];
  const decide = (value, chosen) => [
    { type: 'invoke', f: 'decide', value },
    { type: 'ok', value: chosen },
  ];
  const anomalies = {
    register: {
      'a stale read': [update('write', 0), update('write', 1), read(0)],
      'a lost write': [update('write', 0), read(null)],
      'a lost delete': [update('write', 0), update('delete', null), read(0)],
      'a visible failed write': [update('write', 0, 'fail'), read(0)],
      'a write that is applied twice': [
        update('write', 0, 'info'),
        read(0),
        update('write', 1),
        read(0),
      ],
      'two swaps of one value': [update('write', 0), update('cas', [0, 1]), update('cas', [0, 2])],
    },
    counter: {
      'a stale read': [update('add', 1, 'info'), read(1), read(0)],
      'a lost add': [update('add', 1), update('add', 2), read(2)],
      'a visible failed add': [update('add', 1, 'fail'), read(1)],
      'an add that is applied twice': [update('add', 1, 'info'), read(2)],
    },
    'set-full': {
      'a stale read': [update('add', 1, 'info'), read([1]), read([])],
      'a lost add': [update('add', 1), update('add', 2), read([2])],
      'a visible failed add': [update('add', 1, 'fail'), read([1])],
      'an add that is applied twice': [update('add', 1), read([1, 1])],
    },
    consensus: {
      'two decisions': [decide(1, 1), decide(2, 2)],
      'a decision that was not proposed': [decide(1, 2)],
    },
  };
  for (const [workload, cases] of Object.entries(anomalies)) {
    for (const [name, operations] of Object.entries(cases)) {
      it(`suspect ${name} of ${workload}`, async () => {
        const events = operations.flatMap((pair, process) =>
          pair.map((one) => ({ ...one, process })),
        );
        assert.deepEqual(await checked(workload, events), { isSuspect: true, fails: true });
      });
    }
  }
});

describe('the quick checks of effects', () => {
  const leads = (term) => ({ type: 'role', role: 'leader', term });
  const applies = (index, value, more = {}) => ({ type: 'apply', index, value, ...more });
  /** Each effect is that of another node. */
  function suspicionOf(...effects) {
    const checks = new QuickChecks('register');
    for (const effect of effects) checks.effect({}, effect);
    return checks.suspicion;
  }

  it('suspect only what the contract forbids', () => {
    assert.equal(suspicionOf(leads(1), leads(2), applies(1, 'a'), applies(1, 'a')), undefined);
    assert.equal(suspicionOf(leads(1), leads(1)), 'leaders');
    assert.equal(suspicionOf(applies(1, 'a'), applies(1, 'b')), 'entries');
    assert.equal(suspicionOf(applies(2, 'a', { expected: 1 })), 'order');
    assert.equal(suspicionOf({ type: 'snapshot', index: 1, foreign: true }), 'order');
    assert.equal(suspicionOf({ type: 'panic', text: '' }), 'crash');
  });
});
