/** Trace hashes are those of a value's JSON text, whichever way they are computed. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { Executor } from '#src/builtin/consensus/executor';
import { hashCommand, hashJson, hashText } from '#src/builtin/consensus/hash';
import type { ReplicaSetup } from '#src/builtin/consensus/replica';

const ofText = (value: unknown, seed?: number) => hashText(JSON.stringify(value) ?? '', seed);

describe('hashJson', () => {
  it('is FNV-1a', () => {
    assert.equal(hashText('foobar'), 0xbf9cf968);
  });

  it('equals the hash of the JSON text of any value', async () => {
    const unit = fc.constantFrom(
      'a',
      '"',
      '\\',
      '\n',
      '\0',
      '\x7f',
      'ü',
      '\ud83d',
      '\ude00',
      '\uffff',
    );
    const text = fc.string({ unit });
    const odd = fc.anything({
      key: text,
      values: [text, fc.double(), fc.integer(), fc.constantFrom(true, false, null, undefined)],
      withBoxedValues: true,
      withDate: true,
      withMap: true,
      withNullPrototype: true,
      withSparseArray: true,
      withTypedArray: false,
    });
    await fc.assert(
      fc.property(fc.oneof(fc.jsonValue(), odd), fc.nat(2 ** 32 - 1), (value, seed) => {
        assert.equal(hashJson(value, seed), ofText(value, seed));
      }),
      { numRuns: 1000 },
    );
  });

  it('respects toJSON, skips what JSON skips, and handles deep nesting', () => {
    const toJSON = () => 7;
    const deep = JSON.parse(`${'['.repeat(200)}${']'.repeat(200)}`);
    const skipped = { a: undefined, b: -0, c: Symbol('c') };
    for (const value of [{ toJSON }, Object.assign([1], { toJSON }), skipped, deep, undefined]) {
      assert.equal(hashJson(value), ofText(value));
      assert.equal(hashCommand(value), ofText(value));
    }
  });

  it('throws TypeError for a circular value', () => {
    const circle: unknown[] = [];
    circle.push(circle);
    assert.throws(() => hashJson(circle), TypeError);
  });
});

describe('the cache of command hashes', () => {
  it("does not hide that a user's machine modified a command", () => {
    const createMachine = () => ({ apply: (command: { n: number }) => (command.n += 1) });
    const setup = { config: { limits: {} }, createMachine } as unknown as ReplicaSetup;
    const hashes: number[] = [];
    const executor = new Executor(setup, (event) => {
      if (event.ev === 'apply') hashes.push(event.hash);
    });
    const command = { kind: 'command', session: 1, sequence: 1, command: { n: 0 } } as never;
    const appended = hashCommand(command);
    executor.apply({ index: 1, term: 1, command: { kind: 'open-session' } });
    executor.apply({ index: 2, term: 1, command });
    assert.notEqual(hashes[1], appended);
    assert.equal(hashes[1], ofText(command));
  });
});
