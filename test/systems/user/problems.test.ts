/** Registration and validation of adapter modules. */

import assert from 'node:assert/strict';
import { BadInput } from '#packages/core/errors';
import { addSystem, systems } from '#src/systems/index';

const right = { name: 'mine-2', command: () => ['x'], connect: () => ({}) };

describe('an adapter module', () => {
  it('is registered under its name, with its file', () => {
    addSystem(right, './mine.ts');
    const kind = systems.get('mine-2');
    assert.deepEqual([kind?.file, kind?.leaderless], ['./mine.ts', true]);
    addSystem({ ...right, leads: async () => true }, './mine.ts');
    assert.equal(systems.get('mine-2')?.leaderless, false);
  });

  it('has all its errors reported at once', () => {
    const value = {
      name: 'My Store',
      command: 'x',
      ports: ['peer'],
      lead: 1,
      electionTimeoutMs: 0,
    };
    assert.throws(
      () => addSystem(value, './mine.ts'),
      (error) => {
        assert.ok(error instanceof BadInput);
        const wrong = ['name is "My Store"', 'command is "x"', 'ports is', 'lead is not known'];
        for (const part of [...wrong, 'connect is missing', 'electionTimeoutMs is 0']) {
          assert.ok(error.message.includes(part), `${part}: ${error.message}`);
        }
        return true;
      },
    );
    assert.throws(() => addSystem([], './mine.ts'), /its default export is \[\]/);
  });

  it("cannot reuse a built-in system's name", () => {
    assert.throws(
      () => addSystem({ ...right, name: 'raft' }, './mine.ts'),
      /the name of a built-in system/,
    );
  });
});
