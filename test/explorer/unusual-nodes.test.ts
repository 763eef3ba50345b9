import assert from 'node:assert/strict';
import { QuickEpisode } from '#src/adapter/stepped/explorer/quick-episode';
import { workloadIn } from '#src/adapter/stepped/explorer/workloads';
import { explore, send, setupWith, toyCluster, upTo } from './set-up.ts';

function suspicionOf(setup, step) {
  const task = { seed: 1, profile: 1, hasRules: false, endsCalm: true };
  const episode = new QuickEpisode({ setup, workload: workloadIn(setup) }, task);
  for (let inputs = episode.nextInputs(); inputs; inputs = episode.nextInputs())
    episode.take(step(inputs));
  return episode.result().suspect?.name;
}

describe('an episode of unusual nodes', () => {
  it('ends although a node answers each message to itself with another', () => {
    let steps = 0;
    explore(setupWith(), 1, (inputs) => {
      assert.ok(++steps < 100_000);
      return inputs.filter(({ type }) => type !== 'tick').map(({ node }) => send(node, node, {}));
    });
  });

  it('does not suspect a single register that ignores keys', () => {
    const workloadOptions = { activeKeys: 1, operationsPerKey: 1e5, cas: false };
    const suspicionWith = (hasOneKey) => {
      const step = toyCluster();
      const keyless = (one) =>
        one.type === 'request' ? { ...one, body: { ...one.body, key: '' } } : one;
      return suspicionOf(setupWith({ workloadOptions, hasOneKey }), (inputs) =>
        step(inputs.map(keyless)),
      );
    };
    assert.deepEqual([true, false].map(suspicionWith), [undefined, 'history']);
  });

  it('gives each start of a node a later time, and never sets a clock back', () => {
    const setup = setupWith({ electionTimeoutMs: 150, tickMs: 15, episode: { faults: ['kill'] } });
    for (const seed of upTo(10)) {
      const latest = new Map();
      for (const { type, node, now } of explore(setup, seed).steps.flat()) {
        assert.ok(now >= (latest.get(node) ?? 0) + Number(type === 'start'));
        latest.set(node, now);
      }
    }
  });

  it('suspects a fatal line, unless the adapter ignores it', () => {
    const suspicionFor = (text, logs = {}) => {
      const step = toyCluster();
      const setup = setupWith({ logs: { fatal: [], ignore: [], ...logs } });
      return suspicionOf(setup, (inputs) => [...step(inputs), { type: 'log', node: 'n1', text }]);
    };
    assert.equal(suspicionFor('FATAL the log has a gap'), 'fatal line');
    assert.equal(suspicionFor('FATAL the log has a gap', { ignore: [['gap', '']] }), undefined);
    assert.equal(suspicionFor('a gap'), undefined);
    assert.equal(suspicionFor('a gap', { fatal: [['gap', '']] }), 'fatal line');
  });
});
