import assert from 'node:assert/strict';
import { validateHistory } from '#packages/core/history/index';
import type { History } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import { type Subject, subjects } from './kinds.ts';
import { plants } from './plants.ts';
import { large, simulated } from './simulate.ts';

/** DISSENT_FUZZ=100 adds histories of 100 000 operations. */
const factor = Number(process.env['DISSENT_FUZZ'] ?? 1);
const lengths = [
  1000,
  3000,
  ...(factor >= 10 ? [10_000] : []),
  ...(factor >= 100 ? [100_000] : []),
];

const check = async ({ checker }: Subject, history: History) =>
  await checker.check({ history, timeLimitMs: 60_000 });

describe('object checkers on injected anomalies', () => {
  for (const subject of subjects) {
    for (const [name, plant] of Object.entries(plants[subject.name] ?? {})) {
      it(`${subject.name}: detects ${name}, with an explanation and a witness`, async function () {
        this.timeout(0);
        for (const operations of lengths) {
          const random = stream(operations, name);
          let planted: History | undefined;
          for (let tries = 0; planted === undefined && tries < 20; tries += 1) {
            const valid = simulated(random, subject, large(operations));
            if (tries === 0) assert.equal((await check(subject, valid)).valid, true);
            planted = plant(valid, random);
          }
          assert.ok(planted, `cannot inject ${name} in ${operations} operations`);
          validateHistory(planted);
          const { valid, anomalies = [] } = await check(subject, planted);
          assert.equal(valid, false);
          const anomaly = anomalies.find((one) => one.name === name);
          assert.ok(anomaly, `${name} in ${anomalies.map((one) => one.name).join()}`);
          assert.ok(anomaly.explanation.length > 40 && anomaly.operations.length >= 2);
          // Only the injected anomaly and its consequences are reported.
          assert.ok(anomalies.length <= 8, `${anomalies.length} anomalies`);
        }
      });
    }
  }
});
