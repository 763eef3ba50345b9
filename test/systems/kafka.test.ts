import assert from 'node:assert/strict';
import { buildSpec } from '#src/run/spec/build-spec';
import { committedMessages } from '#src/systems/kafka/records';
import { optionProblems, securityOf } from '#src/systems/kafka/url';

const batch = (offset, producer, attributes, value = offset) => ({
  firstOffset: BigInt(offset),
  lastOffsetDelta: 0,
  producerId: BigInt(producer),
  attributes,
  records: [{ offsetDelta: 0, value: Buffer.from(String(value)) }],
});
const [plain, transactional, marker] = [0, 0x10, 0x30];

describe('kafka', () => {
  it("hides a producer's aborted transaction, but not its others", () => {
    const batches = [
      batch(0, 1, transactional),
      batch(1, 1, marker),
      batch(2, 1, transactional),
      batch(3, 2, transactional),
      batch(4, -1, plain, 'not JSON'),
      batch(5, 1, transactional),
      batch(6, 1, marker),
      batch(7, 1, transactional),
    ];
    assert.deepEqual(committedMessages(batches, [{ producerId: 1n, firstOffset: 2n }]), [
      [0, 0],
      [3, 3],
      [4, 'not JSON'],
      [7, 7],
    ]);
  });

  it('rejects a URL with parts that it would ignore', () => {
    const isAccepted = (url) => optionProblems({ url })['url'] === undefined;
    const good = ['', 'a:1, b:2', 'kafkas://u:p@a:1?mechanism=scram-sha-256,b:2', '[::1]:9092'];
    const bad = ['a', 'ssl://a:1', 'kafka://a:1?ssl=true', 'a:1,kafkas://b:2', 'u:p@a:1'];
    const malformed = ['kafka://u:p@a:1?mechanism=gssapi', 'kafka://u:p%@a:1', 'kafka://:p@a:1'];
    assert.deepEqual([...good, ...bad, ...malformed].filter(isAccepted), good);
    assert.ok(optionProblems({ url: 'a:1', fsync: true })['fsync']);
  });

  it('targets the leader only in a cluster that it starts', () => {
    const targets = (systemOptions) =>
      buildSpec(
        { system: 'kafka', systemOptions, nemesis: ['client-cut'], time: 120 },
        1,
      ).schedule.map(({ target }) => target);
    assert.ok(targets({}).includes('leader'));
    assert.doesNotMatch(targets({ url: 'a:1,b:2,c:3' }).join(), /leader|follower/);
  });

  it('takes the credentials from the first URL', () => {
    assert.deepEqual(securityOf({ url: 'kafka://u:p%2Cq@a:1,b:2' }, 'b'), {
      sasl: { mechanism: 'PLAIN', username: 'u', password: 'p,q' },
    });
  });
});
