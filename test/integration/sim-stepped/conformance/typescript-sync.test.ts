import assert from 'node:assert/strict';
import { type IO, serve } from 'dissent/node';

const start = { type: 'start', version: 1, nodes: [], records: [], options: {}, seed: 1 } as const;
const [first, tick] = [
  { ...start, node: 'n1', now: 0 },
  { type: 'tick', node: 'n1', now: 1 },
] as const;

const stepOf = (onTick: (io: IO) => unknown) =>
  serve((io) => ({
    tick: () => onTick(io),
    receive() {},
    request() {},
    flush: () => io.log('flush'),
  }));

describe('the synchronous step of dissent/node', () => {
  const handlers: Record<string, [isSync: boolean, (io: IO) => unknown]> = {
    'uses no promise': [true, (io) => io.log('tick')],
    'returns a promise': [false, (io) => Promise.resolve().then(() => io.log('tick'))],
    'drops a promise': [false, (io) => void Promise.resolve().then(() => io.log('tick'))],
  };
  for (const [title, [isSync, onTick]] of Object.entries(handlers))
    it(`has the effects of the default export if a handler ${title}`, async () => {
      const effects = stepOf(onTick).sync([first, tick, tick]);
      assert.equal(Array.isArray(effects), isSync);
      assert.deepEqual(await effects, await stepOf(onTick)([first, tick, tick]));
    });

  it('reports a panic, and skips the later inputs of that node', () => {
    const effects = stepOf(() => assert.fail('boom')).sync([first, tick, tick]);
    assert.partialDeepStrictEqual(effects, [{ type: 'panic' }]);
    assert.equal(Object(effects).length, 1);
  });

  it('keeps a late effect in its cluster', async () => {
    let late: IO;
    const step = stepOf((io) => {
      late = io;
    });
    await step([first, tick]);
    late.log('late');
    assert.equal((await step([{ ...first, cluster: 1 }])).length, 2);
    assert.partialDeepStrictEqual(await step([tick]), [{ text: 'late' }]);
  });
});
