import assert from 'node:assert/strict';
import { log } from '#checkers/log/log';
import { withReduction } from '#checkers/reduce';
import { pick, stream } from '#packages/core/random/random';
import { buildSpec } from '#src/run/spec/build-spec';
import { logWorkload } from '#workloads/log/log';
import { type Bug, bugs, consumerHistory } from './broker.ts';
import { isValid } from './oracle.ts';

const fuzz = Number(process.env['DISSENT_FUZZ'] ?? 1);
const check = (history, exactlyOnce = false) =>
  log({ exactlyOnce }).check({ history, timeLimitMs: 60_000 });
const show = (history) => history.map((op) => JSON.stringify(op)).join('\n');

const modes = ['assign', 'subscribe'].flatMap((consumers) =>
  [false, true].map((transactions) => ({ consumers, transactions })),
);

const reporting = [undefined, 'all', 'no offsets'];
const isTransactionalGroup = ({ consumers, transactions }) =>
  consumers === 'subscribe' && transactions;

describe('log: consumers and transactions', () => {
  it('accepts a correct broker', () => {
    for (let seed = 0; seed < 24 * fuzz; seed += 1) {
      const random = stream(seed, 'log');
      const options = { ...modes[seed % modes.length], operationsPerKey: 20 };
      const shape = { operations: 200, concurrency: 1 + random.below(8), troubleOneIn: 8, options };
      const result = check(
        consumerHistory(random, { ...shape, reports: reporting[seed % 3] }),
        isTransactionalGroup(options),
      );
      assert.equal(result.valid, true, `seed ${seed}: ${JSON.stringify(result)}`);
    }
  });

  for (const [bug, name] of Object.entries(bugs)) {
    it(`reports ${name}, with a short witness, if the broker ${bug}`, async () => {
      const isGroup = /group|open transactions/.test(bug);
      const options = { consumers: isGroup ? 'subscribe' : 'assign', transactions: true };
      const troubleOneIn = bug.includes('indeterminate') ? 4 : 0;
      const shape = { operations: 60, concurrency: 4, troubleOneIn, options, bug };
      const history = consumerHistory(stream(1, 'log'), shape);
      const { valid, anomalies } = await withReduction(log({ exactlyOnce: isGroup })).check({
        history,
        timeLimitMs: 60_000,
      });
      assert.equal(valid, false);
      const anomaly = anomalies.find((one) => one.name === name);
      assert.ok(anomaly, `found ${anomalies.map((one) => one.name).join()}`);
      assert.ok(anomaly.operations.length <= 8, show(anomaly.operations));
    });
  }

  it('agrees with a brute-force oracle', () => {
    const tally = { true: 0, false: 0 };
    for (let seed = 0; seed < 800 * fuzz; seed += 1) {
      const random = stream(seed, 'log');
      const options = { ...pick(random, modes), activeKeys: 1 + random.below(2) };
      const bug = pick(random, Object.keys(bugs)) as Bug;
      const shape = { operations: 14, concurrency: 1, troubleOneIn: 5, options, bug };
      const history = consumerHistory(random, { ...shape, reports: reporting[seed % 3] });
      const exactlyOnce = isTransactionalGroup(options) && seed % 2 === 0;
      const expected = isValid(history, exactlyOnce);
      tally[expected] += 1;
      assert.equal(
        check(history, exactlyOnce).valid !== false,
        expected,
        `${bug}\n${show(history)}`,
      );
    }
    assert.ok(Math.min(tally.true, tally.false) > 100, JSON.stringify(tally));
  });

  it('is inconclusive if only the final polls return messages', () => {
    const shape = { operations: 50, concurrency: 2, troubleOneIn: 0, options: modes[2] };
    const history = consumerHistory(stream(1, 'log'), shape).map((op) =>
      op.f === 'poll' && op.key === undefined ? { ...op, value: [['poll', {}]] } : op,
    );
    assert.match(check(history).reason, /no consumer received a message/);
  });

  it('requires a system with a consumer client', () => {
    const build = (system, workloadOptions) =>
      buildSpec({ system, workload: 'log', workloadOptions }, 1);
    assert.equal(build('kafka', { transactions: true }).workloadOptions.transactions, true);
    assert.throws(() => build('nats', { transactions: true }), /log and log-consumer, which nats/);
    assert.throws(() => build('raft', { consumers: 'assign' }), /log and log-consumer, which raft/);
    assert.throws(() => build('kafka', { consumers: 'assign', valueSize: 64 }), /valueSize/);
    assert.equal(build('kafka', { exactlyOnce: true }).workloadOptions.consumers, 'subscribe');
    assert.throws(() => build('kafka', { consumers: 'assign', exactlyOnce: true }), /subscribe/);
  });

  it('is generated only in hunts of systems with a consumer client', () => {
    const drawn = (clients) =>
      new Set(
        Array.from({ length: 50 }, (_, seed) =>
          JSON.stringify(logWorkload.draw(stream(seed, 'log'), clients)),
        ),
      );
    assert.equal(drawn(['log', 'log-consumer']).size, 1 + modes.length);
    assert.deepEqual(drawn(['log']), new Set(['{}']));
  });
});
