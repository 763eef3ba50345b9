/** A Raft that opens a connection for each message, in a format of its own, gets Raft's rules. */

import assert from 'node:assert/strict';
import { type Edit, useUnfinishedRaft } from './unfinished-raft.ts';

/** A tag, and then JSON backwards, in two writes. */
const transport = `import { connect, createServer } from 'node:net';
export const listen = ({ host, port }, onMessage) =>
  createServer((socket) => {
    const chunks = [];
    socket.on('data', (chunk) => chunks.push(chunk)).on('error', () => {});
    socket.on('end', () => onMessage(JSON.parse(Buffer.concat(chunks).subarray(1).reverse())));
  }).listen(port, host);
export const linkTo = ({ host, port }) => (message) => {
  const socket = connect({ host, port }).on('error', () => {});
  socket.write(Buffer.of(0xc1));
  socket.end(Buffer.from(JSON.stringify(message)).reverse());
};`;

const decode = `readline.createInterface(process.stdin).on('line', (line) =>
  console.log(String(Buffer.from(JSON.parse(line).hex, 'hex').subarray(1).reverse())))`;

const adapter = `framing: connection
decoder: ${JSON.stringify([process.execPath, '-e', decode])}
events:
  messages:
    requestVote: { type: RequestVote, term: term }
    vote: { type: Vote, when: { granted: true }, term: term }
    appendEntries: { type: AppendEntries, term: term }
    appended: { type: Appended, term: term }`;

describe('a Raft with `framing: connection`', () => {
  const run = useUnfinishedRaft();
  const edits: Edit[] = [
    ['src/transport.js', /.*/s, transport],
    ['dissent.yaml', /^events:.*/m, adapter],
  ];
  const test = 'test --world sim --nodes 3 --seed 1 --time 2 --rate 5 --nemesis none';

  it('passes the rules, without undecoded traffic', async () => {
    const printed = await run('replication', test, 0, ...edits);
    assert.match(printed, /election-quorum +tested/);
    assert.doesNotMatch(printed, /undecoded/);
  });

  it('fails them if a candidate counts only its own vote', async () => {
    const bug: Edit = ['src/raft.js', ' || !this.#isQuorum(this.#votes.add(voter).size)', ''];
    assert.match(await run('replication', test, 1, ...edits, bug), /election-quorum/);
  });
});
