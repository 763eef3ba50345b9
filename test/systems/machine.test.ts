/**
 * Custom state machines: their required properties (laws), the two examples, and errors for invalid
 * modules.
 */

import assert from 'node:assert/strict';
import { BrokenLaw, checkMachine, type StateMachine } from 'dissent/state-machine';
import * as fc from 'fast-check';
import { BadInput } from '#packages/core/errors';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';
import { addMachine } from '#src/systems/index';
import { anyCodePoint } from '#test/support/unicode';
import bank, { createBank } from '../../examples/machines/bank.ts';
import chat, { createChat } from '../../examples/machines/chat.ts';

type Notes = StateMachine<string, string>;

/** A machine that stores lines and rejects empty ones. */
function createNotes(changed: (lines: { all: string[] }) => Partial<Notes> = () => ({})): Notes {
  const state = { all: [] as string[] };
  return {
    apply(line) {
      if (line === '') throw new Error('nothing to write down');
      state.all.push(line);
      return state.all.length;
    },
    query: (line) => state.all.indexOf(line),
    snapshot: () => [...state.all],
    restore(snapshot) {
      state.all = [...(snapshot as string[])];
    },
    ...changed(state),
  };
}

const broken: Readonly<Record<string, Parameters<typeof createNotes>[0]>> = {
  'two state machines return different results for the same command': () => ({
    apply: () => Date.now(),
  }),
  'a query changes something': (state) => ({ query: (line) => state.all.push(line) }),
  'a command that is refused changes something': (state) => ({
    apply(line) {
      state.all.push(line);
      if (line === '') throw new Error('too late');
      return null;
    },
  }),
  'a snapshot is changed later': (state) => ({ snapshot: () => state.all }),
  'a result is changed later': (state) => ({
    apply(line) {
      state.all.push(line);
      return state.all;
    },
    snapshot: () => [...state.all],
  }),
  'restore keeps some of what was there before': (state) => ({
    restore(snapshot) {
      state.all.push(...(snapshot as string[]));
    },
  }),
  'restore(snapshot()) produces a different state': () => ({ restore() {} }),
  'a state machine restored from a snapshot returns a different result': (state) => {
    let applied = 0;
    return {
      apply(line) {
        applied += 1;
        state.all.push(line);
        return applied;
      },
    };
  },
  'two machines with the same commands differ': (state) => ({
    apply(line) {
      state.all.push(`${line} ${Math.random()}`);
      return null;
    },
  }),
};

/** Values that JSON would silently turn into {} or null. */
const notJson: Readonly<Record<string, Parameters<typeof createNotes>[0]>> = {
  'a result is no JSON value: it is a Promise': () => ({ apply: () => Promise.resolve(1) }),
  'a result is no JSON value: it is NaN': () => ({ apply: () => Number.NaN }),
  'a snapshot is no JSON value: lines is a Map': () => ({ snapshot: () => ({ lines: new Map() }) }),
};

const commands = ['a', 'b', '', 'a', 'c'];

describe('checkMachine', () => {
  it('accepts a correct machine', () => {
    checkMachine({ create: createNotes, commands, queries: ['a', 'z'] });
  });

  for (const [law, changed] of Object.entries({ ...broken, ...notJson })) {
    it(`detects that ${law}`, () => {
      const create = (): Notes => createNotes(changed);
      assert.throws(
        () => checkMachine({ create, commands, queries: ['a', 'z'] }),
        (error) => error instanceof BrokenLaw && error.message.startsWith(law),
      );
    });
  }

  it('restores the real clock afterwards', () => {
    checkMachine({ create: createNotes, commands });
    assert.ok(Date.now() > 1.7e12 && new Date().getFullYear() > 2020);
  });
});

describe('the example state machines', () => {
  const name = fc.constantFrom('Ann', 'Zoë', '__proto__', '');

  it('the bank passes checkMachine', async () => {
    const transfer = fc.record({
      f: fc.constant('transfer' as const),
      from: name,
      to: name,
      amount: fc.integer({ min: -1, max: 12 }),
    });
    const queries = [{ f: 'balances', accounts: ['Ann', '', 'x'] }] as const;
    await fc.assert(
      fc.property(fc.array(transfer, { maxLength: 30 }), (given) => {
        checkMachine({ create: createBank, commands: given, queries });
      }),
    );
  });

  it('the chat passes checkMachine', async () => {
    const say = fc.record({
      f: fc.constant('say' as const),
      room: name,
      text: fc.string({ unit: anyCodePoint }),
    });
    const queries = [{ f: 'messages', room: 'Ann', from: 1 }] as const;
    await fc.assert(
      fc.property(fc.array(say, { maxLength: 12 }), (given) => {
        checkMachine({ create: createChat, commands: given, queries });
      }),
    );
  });

  const testOf = (system: string, seed: number) =>
    buildSpec(
      {
        system,
        // Frequent compaction makes restarts recover from a snapshot.
        systemOptions: { compactBytes: 500, compactRatio: 1, keptEntries: 0, pieceSize: 200 },
        nemesis: ['kill', 'partition', 'power-loss'],
        nodes: system.startsWith('pbft') ? 4 : 3,
        clients: 6,
        rate: 50,
        time: 6,
        world: 'sim',
      },
      seed,
    );

  for (const machine of [bank, chat]) {
    for (const { name: system } of addMachine(machine, `examples/machines/${machine.name}.ts`)) {
      it(`${system} passes under faults, with snapshots`, async () => {
        const { verdict, history, coverage } = await runSimulated(testOf(system, 1));
        assert.deepEqual(verdict, { kind: 'passed' });
        assert.ok(history.filter(({ type }) => type === 'ok').length > 100);
        assert.ok(Number(coverage['snapshot-restored']) > 0);
      });
    }
  }

  it('a bank whose snapshots drop low-balance accounts is detected', async () => {
    const create = (): ReturnType<typeof createBank> => {
      const machine = createBank();
      const snapshot = (): unknown =>
        (machine.snapshot() as [string, number][]).filter(([, balance]) => balance > 3);
      return { ...machine, snapshot };
    };
    const [system] = addMachine({ ...bank, name: 'forgetful-bank', create }, 'forgetful.ts');
    const { verdict } = await runSimulated(testOf(system?.name ?? '', 1));
    assert.equal(verdict.kind, 'failed');
    const given = ['Ann', 'Bob', 'Ann'].map(
      (to) => ({ f: 'transfer', from: 'Eve', to, amount: 4 }) as const,
    );
    assert.throws(() => checkMachine({ create, commands: given }), BrokenLaw);
  });
});

describe('an invalid state machine module', () => {
  const refusals: readonly (readonly [unknown, RegExp])[] = [
    [null, /not an object/],
    [{ ...bank, name: 'My Bank' }, /name is "My Bank"; allowed/],
    [{ ...bank, queries: [7], workloads: [] }, /queries is not.*\n.*workloads is not/],
    [{ ...bank, create: () => ({ apply() {} }) }, /create\(\)\.query is not a function/],
    [{ ...bank, create: null }, /create is not a function/],
    [
      { ...bank, create: () => ({ ...createBank(), apply: async () => null }) },
      /create\(\)\.apply is async/,
    ],
  ];
  for (const [value, expected] of refusals) {
    it(`is refused with ${expected}`, () => {
      assert.throws(
        () => addMachine(value, './mine.ts'),
        (error) => error instanceof BadInput && expected.test(error.message),
      );
    });
  }
});
