import assert from 'node:assert/strict';
import { type AlgorithmConfig, defaultLimits, type Effect } from '#src/builtin/consensus/algorithm';
import type { ViewstampedMessage, ViewstampedRecord } from '#study/algorithms/viewstamped/messages';
import { viewstampedOptions } from '#study/algorithms/viewstamped/options';
import { createViewstamped } from '#study/algorithms/viewstamped/viewstamped';

type Message = ViewstampedMessage<string>;
type Effects = readonly Effect<Message, ViewstampedRecord<string>, string>[];

const nowMs = 0;

/** One of three replicas, in view 1, which n1 leads. */
function replica(self: string) {
  const config: AlgorithmConfig = {
    self,
    members: ['n1', 'n2', 'n3'],
    timing: { heartbeatMs: 10, electionTimeoutMs: 100 },
    limits: { ...defaultLimits, maxBatchEntries: 4 },
    trace: false,
  };
  const core = createViewstamped<string>(config, viewstampedOptions({}), [], nowMs);
  core.step({ kind: 'tick', nowMs });
  core.step({ kind: 'durable', nowMs, sequence: 1 });
  return {
    propose: (request: number) =>
      core.step({ kind: 'propose', nowMs, request, command: `c${request}` }),
    receive: (from: string, message: Message): Effects =>
      core.step({ kind: 'message', nowMs, from, message }),
    sync: (sequence: number) => core.step({ kind: 'durable', nowMs, sequence }),
    status: () => core.status(),
  };
}

describe('state transfer of Viewstamped Replication', () => {
  it('a backup keeps sending PrepareOk while it writes a snapshot, lest the primary step down', () => {
    const backup = replica('n2');
    const value = { index: 9, term: 1, state: 'state 9' };
    const piece = { kind: 'whole', value } as const;
    const chunk = { index: 9, number: 0, size: 99, pieces: [piece], last: true };
    const [write] = backup.receive('n1', { kind: 'snapshot', view: 1, commit: 9, chunk });
    assert.ok(write?.kind === 'persist' && write.sequence === 2);

    const message = { kind: 'prepareOk', view: 1, op: 0, round: 5 } as const;
    assert.deepEqual(
      backup.receive('n1', { kind: 'commit', view: 1, commit: 9, op: 9, round: 5 }),
      [{ kind: 'send', to: 'n1', message, afterDurable: 1 }],
    );
  });

  describe('a primary whose backup lags by ten operations, with a batch size of four', () => {
    const begin = () => {
      const primary = replica('n1');
      for (let request = 1; request <= 10; request += 1) primary.propose(request);
      return primary;
    };
    const askedBy = (node: string, primary: ReturnType<typeof begin>) =>
      primary.receive(node, { kind: 'getState', view: 1, op: 0 }).map((effect) => {
        assert.ok(effect.kind === 'send' && 'entries' in effect.message);
        const { kind, after, entries } = effect.message;
        return [kind, after, entries.length];
      });
    const inParts = [
      ['startView', 0, 4],
      ['prepare', 4, 4],
      ['prepare', 8, 2],
    ];

    it('respects the batch size', () => {
      assert.deepEqual(askedBy('n2', begin()), inParts);
    });

    it('pipelines the batches, since clients could outpace stop-and-wait', () => {
      const primary = begin();
      primary.sync(12);
      primary.receive('n3', { kind: 'prepareOk', view: 1, op: 10, round: 0 });
      assert.equal(primary.status().commitIndex, 10);
      assert.deepEqual(askedBy('n2', primary), inParts);
    });
  });
});
