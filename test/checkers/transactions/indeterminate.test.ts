import assert from 'node:assert/strict';
import { listAppend } from '#checkers/list-append';
import { lostWrites } from '#checkers/lost-writes/lost-writes';
import { withReduction } from '#checkers/reduce';
import { rwRegister } from '#checkers/rw-register';
import { registerSteps, sequential, steps } from './histories.ts';

const phase = (value) => ({ type: 'info', process: 'nemesis', f: 'phase', value });

for (const [kind, checker, parse] of [
  ['register', rwRegister, registerSteps],
  ['collection', listAppend, (text) => steps(text.replaceAll('w', 'a'))],
] as const) {
  describe(`an indeterminate transaction on a ${kind}`, () => {
    it('has its recorded reads checked once it is known to have committed', async () => {
      for (const [texts, expected] of [
        [['wx1!', 'rx1wy1?', 'ry1'], 'G1a'],
        [['wx1!', 'rx1wy1?', 'ry1wz1?', 'rz1'], 'G1a'],
        [['wx1!', 'rx1wy1?', 'ry_'], true],
        [['wx1', 'rx_wy1?', 'ry1'], true],
      ] as const) {
        const history = sequential(texts, parse).map((op) =>
          op.type === 'info' ? { ...op, value: parse(texts[op.index >> 1]) } : op,
        );
        const { valid, anomalies } = await withReduction(checker()).check({
          history,
          timeLimitMs: 60_000,
        });
        assert.equal(anomalies[0]?.name ?? valid, expected, texts.join(' '));
      }
    });

    it('must be durable once it is known to have committed', () => {
      for (const [during, final, model, lost] of [
        ['rx1', 'rx_ry_', 'read-committed', 2],
        ['rx1', 'rx1ry_', 'read-committed', 1],
        ['rx1', 'rx1ry1', 'read-committed', 0],
        ['rx_', 'rx_ry_', 'read-committed', 0],
        ['rx1', 'rx_ry_', 'read-uncommitted', 0],
      ] as const) {
        const history = [
          ...sequential(['wx1wy1?', during], parse),
          ...['final', 'sweep', 'settled'].map(phase),
          ...sequential([`7:${final}`], parse),
          phase('end'),
        ].map((op, index) => ({ ...op, index, time: index }));
        const result = lostWrites({ kind, consistencyModels: [model] }).check({ history });
        assert.deepEqual(
          [result.valid, result.lost],
          [lost === 0, lost],
          `${during} ${final} ${model}`,
        );
      }
    });
  });
}
