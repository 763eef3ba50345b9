import assert from 'node:assert/strict';
import { judgeAssertions } from '#checkers/assertions';
import { parseSignature } from '#packages/core/failure-identity';
import { harmOf } from '#reports/verdict/harm';
import { leadUpSteps } from '#reports/verdict/lead-up';
import { requestSteps } from '#reports/verdict/request-steps';
import { bugOf } from '#src/batch/hunt/grouping';
import { symptomsOf } from '#src/run/analyze/signature';

const at = (line: number) => ({ location: { file: '/src/app/node.go', begin_line: line } });

const line = (message: string, more = {}) => ({
  assertion: { id: message, message, assert_type: 'always', hit: true, ...more },
  node: 'n1',
  atMs: 500,
});

const symptomsFor = (...lines) => symptomsOf('assertions', judgeAssertions(lines));

describe('the signature of an assertion', () => {
  it('has no values, and a known failure may still spell them out', () => {
    const [one, other] = symptomsFor(
      line('request 22 of c2 arrived again', at(20)),
      line('request 7 of c11 arrived again', at(20)),
    );
    assert.equal(one.signature, 'assertion: request N of N arrived again (node.go:20)');
    assert.equal(other.signature, one.signature);
    assert.equal(one.broaderSignature, 'assertion: request 22 of c2 arrived again');
    assert.equal(symptomsFor(line('index 7 is lost'))[0].signature, 'assertion: index N is lost');
  });

  it('makes one bug of one source line, also when it is read from a result', () => {
    const symptoms = symptomsFor(
      line('put 3 is lost', at(20)),
      line('delete 4 is lost', at(20)),
      line('put 3 is lost again', at(21)),
    );
    for (const identityOf of [({ identity }) => identity, (one) => parseSignature(one.signature)])
      assert.deepEqual(
        symptoms.map((one) => bugOf(identityOf(one)).split(' ').at(-1)),
        ['node.go:20', 'node.go:20', 'node.go:21'],
      );
  });

  it('makes one bug of one source line whose messages differ in words', () => {
    for (const messages of [
      ['key apple is lost', 'key pear is lost'],
      ['a follower has voted twice', 'a candidate has voted twice'],
      ['the log is empty', 'the log ends at 7'],
    ]) {
      const symptoms = symptomsFor(...messages.map((message) => line(message, at(20))));
      const [one, other] = symptoms.map(({ signature }) => bugOf(parseSignature(signature)));
      assert.equal(one, other);
      assert.equal(symptoms[0].broaderSignature, `assertion: ${messages[0]}`);
    }
  });

  it('is the message itself if that is declared, or has neither values nor a line', () => {
    const declared = ['rule 1 holds', 'rule 2 holds'].flatMap((message) => [
      line(message, { hit: false, ...at(9) }),
      line(message, at(9)),
    ]);
    assert.deepEqual(
      symptomsFor(...declared, line('terms rise')).map(({ signature }) => signature),
      ['assertion: rule 1 holds', 'assertion: rule 2 holds', 'assertion: terms rise'],
    );
  });
});

describe('the evidence of an assertion', () => {
  const request = (id: number, node: string, timeMs: number, endMs?: number) => [
    { kind: 'protocol', stage: 'request', request: id, node, timeMs, label: `write ${id}` },
    { kind: 'message', stage: 'call', request: id, node, to: 'n1', timeMs, endMs },
  ];
  const followed = (list, asserting = 'n1') =>
    requestSteps(list, { atMs: 500, key: undefined, startsMs: [], isStuck: false, asserting })[0]
      ?.text;

  it('follows the request that the node was handling, not one that was lost or is later', () => {
    const list = [
      ...request(1, 'c1', 100, 500),
      ...request(2, 'c2', 200),
      ...request(3, 'c3', 400, 450),
    ];
    assert.match(followed(list), /^c1 sent “write 1”/);
    assert.match(followed([...list, ...request(4, 'c4', 500)], 'c4'), /^c4 sent “write 4”/);
  });

  it('follows no request if the node was handling something else', () => {
    assert.equal(followed([...request(1, 'c1', 100, 300), ...request(2, 'c2', 200)]), undefined);
  });

  it("quotes the node's last message from a peer", () => {
    const sent = (node, to, timeMs, text) => ({
      kind: 'message',
      node,
      to,
      timeMs,
      endMs: timeMs + 1,
      text,
    });
    const list = [
      sent('n2', 'n1', 499, 'Append'),
      sent('n2', 'n3', 499, 'Other'),
      sent('n3', 'n1', 600, 'Later'),
    ];
    const harm = harmOf({ assertions: judgeAssertions([line('terms rise')]) });
    assert.deepEqual(
      leadUpSteps(harm, { list }).map(({ text }) => text),
      ['n2 sent to n1 (received at 0.500 s, its last message before the assertion): “Append”'],
    );
  });
});
