import assert from 'node:assert/strict';
import { neededLosses } from '#src/batch/hunt/shrink/needed-losses';
import { lostMessagesStep } from '#src/run/loop/lost-messages';
import { digestOf } from '#src/system-kind/episode';

const sent = (node, to, label, timeMs, endMs?) => ({
  kind: 'message',
  node,
  to,
  label,
  timeMs,
  endMs,
});
const proof = [
  { kind: 'leader', node: 'n3', timeMs: 5 },
  { kind: 'protocol', node: 'n2', timeMs: 90 },
  { kind: 'protocol', node: 'n4', timeMs: 100 },
];
const stepOf = (events, episode = {}) =>
  lostMessagesStep(proof, { episode: { links: 'fifo', ...episode } }, events);

describe('the lost messages of an episode', () => {
  const appends = [sent('n1', 'n2', 'Append', 20), sent('n1', 'n2', 'Append', 30)];

  it('are a step at the first loss, with the links that lost most', () => {
    const others = [sent('n3', 'n2', 'Vote', 10), sent('n5', 'n4', 'Vote', 40)];
    assert.deepEqual(stepOf([others[0], ...appends, others[1]]), {
      kind: 'network',
      timeMs: 10,
      text: 'Lost messages, some perhaps harmless: 2 from n1 to n2 (Append), 1 from n3 to n2 (Vote) and 1 other.',
    });
  });

  it('are only those that the failure needs, once shrinking has established them', () => {
    const events = [...appends, sent('n3', 'n2', 'Vote', 10), sent('n1', 'n5', 'Append', 40)];
    const episode = { seed: 1, actions: [{ id: 1, do: 'time' }] };
    const textWith = (links, changed = {}) =>
      stepOf(events, { ...episode, neededLosses: { digest: digestOf(episode), links }, ...changed })
        ?.text;
    assert.equal(textWith([['n1', 'n5']]), 'Lost messages: 1 from n1 to n5 (Append).');
    assert.equal(textWith([]), undefined);
    for (const variation of [{ seed: 2 }, { actions: [] }])
      assert.match(textWith([['n1', 'n5']], variation), /perhaps harmless: 2 from n1 to n2/);
  });

  it('omit those that arrived, are in flight, or concern no node of the proof', () => {
    const events = [
      sent('n1', 'n2', 'Append', 20, 21),
      sent('n1', 'n3', 'Append', 20),
      sent('n4', 'n2', 'Vote', 100),
    ];
    assert.equal(stepOf(events), undefined);
  });

  it('are no step if links lose nothing, or a partition explains them', () => {
    const actions = [{ do: 'inject', fault: { kind: 'partition' } }];
    assert.equal(stepOf(appends, { links: 'reliable' }), undefined);
    assert.equal(stepOf(appends, { actions }), undefined);
  });
});

describe('the losses that a failure needs', () => {
  /** `fails` gets a function that tells whether a link, such as `n1,n2`, loses messages. */
  const neededIf = async (fails, isOver = () => false) => {
    const run = async (lossless) => fails((link) => !lossless.map(String).includes(link));
    return (await neededLosses(['n1', 'n2', 'n3'], run, isOver))?.map(String);
  };

  it('are none, all that it needs together, or one of several that each suffice', async () => {
    assert.deepEqual(await neededIf(() => true), []);
    assert.deepEqual(await neededIf((loses) => loses('n1,n2') && loses('n2,n3')), [
      'n1,n2',
      'n2,n3',
    ]);
    assert.deepEqual(await neededIf((loses) => loses('n1,n2') || loses('n2,n3')), ['n2,n3']);
  });

  it('omit a loss that only makes up for another', async () => {
    const fails = (loses) => loses('n1,n2') && (loses('n2,n1') || !loses('n2,n3'));
    assert.deepEqual(await neededIf(fails), ['n1,n2']);
  });

  it('are unknown if the time runs out', async () => {
    assert.equal(
      await neededIf(
        (loses) => loses('n1,n2'),
        () => true,
      ),
      undefined,
    );
  });
});
