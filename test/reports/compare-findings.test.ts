import assert from 'node:assert/strict';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { faultFree } from '#packages/core/metrics/episodes';
import { differingSettings, otherDifferences } from '#reports/compare/findings';
import { estimateInWords, missingBaselineNote } from '#reports/compare/text';
import { titled } from '#reports/kit/fault-sentence';

const total = (parts) => Object.values(parts).reduce((a, b) => a + b);

const episode = (fault, parts) => ({
  fault,
  role: fault === faultFree ? 'all' : 'leader',
  figures: Object.fromEntries(Object.entries(parts).map(([metric, own]) => [metric, total(own)])),
  parts,
  atLeast: {},
});

const sentences = (fault, a, b) =>
  otherDifferences(
    titled(compareEpisodes(Array(3).fill({ a: [episode(fault, a)], b: [episode(fault, b)] }))),
  );

describe('reports: the cause of a difference', () => {
  const lostMs = { detection: 1000, election: 10, commit: 5, return: 5 };

  it('is the phase that differs most, not the longest one', () => {
    assert.deepEqual(sentences('kill', { lostMs }, { lostMs: { ...lostMs, commit: 805 } }), [
      'When the leader is killed, b had 800 ms more downtime than a, mostly in the first commit (805 ms against 5 ms).',
    ]);
  });

  it('is not called most of it if it is less than half', () => {
    const slower = { detection: 1400, election: 310, commit: 305, return: 5 };
    assert.match(
      sentences('kill', { lostMs }, { lostMs: slower })[0],
      /with the largest part in detection/,
    );
  });

  it('is not the first commit merely because the other system reports no commits', () => {
    const [a, b] = [
      { detection: 100, return: 900 },
      { detection: 700, commit: 900, return: 0 },
    ];
    assert.match(sentences('kill', { lostMs: a }, { lostMs: b })[0], /mostly in detection/);
  });

  it('is a message type if the systems share their types, and otherwise a list', () => {
    const messagesPerOp = { Append: 4, Ack: 4 };
    assert.deepEqual(
      sentences(faultFree, { messagesPerOp }, { messagesPerOp: { ...messagesPerOp, Probe: 3 } }),
      [
        'Without faults, b had 11 messages per operation and a 8, mostly in Probe messages (3 against 0).',
      ],
    );
    assert.match(
      sentences(
        faultFree,
        { messagesPerOp },
        { messagesPerOp: { Accept: 5, Accepted: 4, Decide: 3 } },
      )[0],
      /; in b, most are Accept \(5\) and Accepted \(4\)\.$/,
    );
  });

  it('is the size of the messages if their number is the same', () => {
    const cost = (bytes) => ({ messagesPerOp: { Append: 4 }, bytesPerOp: { Append: bytes } });
    assert.match(
      sentences(faultFree, cost(400), cost(900))[0],
      /larger \(225 B against 100 B on average\)/,
    );
  });

  it('is not invented for an unexplained remainder', () => {
    const cost = (unexplained) => ({
      messagesPerOp: { Append: 4 },
      bytesPerOp: { Append: 400, unexplained },
    });
    assert.match(sentences(faultFree, cost(0), cost(900))[0], /mostly in an unexplained remainder/);
  });

  it('comes with the settings that differ, timeouts first', () => {
    const overview = {
      systems: ['a', 'b'],
      differences: {
        a: { batch: '1', own: 'x', electionTimeoutMs: '1000' },
        b: { batch: '4', electionTimeoutMs: '2000' },
      },
      timeouts: { a: ['electionTimeoutMs=1000'], b: ['electionTimeoutMs=2000'] },
    };
    assert.deepEqual(differingSettings(overview), [
      'Settings differ: electionTimeoutMs is 1000 in a and 2000 in b; batch is 1 in a and 4 in b.',
    ]);
  });

  it('does not call an unknown timeout different', () => {
    const overview = {
      systems: ['a', 'b'],
      differences: { a: { heartbeatMs: '50' }, b: {} },
      timeouts: { a: ['heartbeatMs=50'], b: [] },
    };
    assert.deepEqual(differingSettings(overview), ['The timeouts of b are unknown.']);
  });

  it('comes with a note if the warm-up left no latency without faults', () => {
    const notes = (metric) => missingBaselineNote([{ fault: faultFree, metric }]).length;
    assert.deepEqual([notes('bytesPerOp'), notes('latencyP50Ms')], [1, 0]);
  });

  it('never has an interval below zero', () => {
    const row = { metric: 'latencyP50Ms', values: { a: { mean: 411, margin: 5162 } } };
    assert.equal(estimateInWords(row, 'a'), '411 ms (0 to 5.57 s)');
  });
});
