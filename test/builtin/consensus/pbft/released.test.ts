/**
 * released-logs.br holds the four equally long `wal` files that version 0.1.0 wrote for:
 *
 *     dissent test pbft --system-options '{"maxSessions":3,"checkpointEvery":4}' --workload register --clients 4 --time 2 --rate 10 --seed 7 --nemesis none
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { defaultLimits, defaultTiming } from '#src/builtin/consensus/algorithm';
import { clientsKey } from '#src/builtin/consensus/signatures';
import { Driver } from '#src/builtin/node/driver';
import { createKeys, signaturesWith } from '#src/builtin/node/keys';
import { QuorumTransport } from '#src/builtin/node/quorum-line';
import { decodeLog } from '#src/builtin/node/wal-format';
import { createPbftReplica } from '#study/algorithms/pbft/replica';

const members = ['n1', 'n2', 'n3', 'n4'];
const maxSessions = 3;

function recordsOf(node) {
  const logs = brotliDecompressSync(readFileSync(new URL('released-logs.br', import.meta.url)));
  const [index, length] = [members.indexOf(node), logs.length / members.length];
  return decodeLog(logs.subarray(index * length, (index + 1) * length)).records;
}

/** Four replicas with perfect disks and links, on which no time passes. */
function restartedCluster() {
  const keys = createKeys(7, [...members, clientsKey]);
  const [tasks, written, waiting, drivers] = [[], [], new Map(), new Map()];
  for (const self of members) {
    const replica = createPbftReplica({
      config: { self, members, timing: defaultTiming, limits: { ...defaultLimits, maxSessions } },
      options: { checkpointEvery: 4 },
      durable: recordsOf(self),
      nowMs: 0,
      signatures: signaturesWith(keys.get(self)),
    });
    const driver = new Driver(replica, {
      persist(sequence, records) {
        written.push(...records);
        tasks.push(() => driver.durable(sequence));
      },
      send: (to, message) => tasks.push(() => drivers.get(to).peer(self, message)),
      reply: (request, response) =>
        tasks.push(() => waiting.get(request)({ kind: 'answered', response })),
      trace() {},
      nowMs: () => 0,
      stepped() {},
      broken: (error) => assert.fail(error),
    });
    drivers.set(self, driver);
  }
  const run = () => {
    while (tasks.length > 0) tasks.shift()();
  };
  const lines = members.map((node) => ({
    ask(body, _, settle) {
      const request = waiting.size + 1;
      waiting.set(request, settle);
      tasks.push(() => drivers.get(node).client(request, body));
    },
  }));
  const askAs = (client, body) => {
    const time = { nowMs: () => 0, sleep: () => new Promise(() => {}) };
    const answers = [];
    const signatures = signaturesWith(keys.get(clientsKey));
    new QuorumTransport({ lines, agreeing: 2, client, keys: signatures, time }).ask(
      body,
      100,
      (one) => answers.push(one),
    );
    run();
    return answers[0]?.response;
  };
  const forward = (calls) => {
    drivers.get('n1').peer('n4', { kind: 'algorithm', message: { kind: 'request', calls } });
    run();
  };
  return { askAs, forward, written };
}

const callsIn = (records) =>
  records.flatMap(({ kind, batch }) => (kind === 'accepted' ? batch : []));

describe('PBFT on the data directories of version 0.1.0, after evictions', () => {
  it('recovers, serves new clients, reaches stable checkpoints and then rejects every replay', () => {
    const old = callsIn(recordsOf('n1'));
    assert.ok(new Set(old.map(({ signed }) => signed.client)).size > maxSessions);
    const { askAs, forward, written } = restartedCluster();
    const query = { f: 'read', key: 'progress' };
    assert.deepEqual(askAs('reader', { kind: 'query', query }), { kind: 'ok', result: 1 });
    for (let n = 0; n < 8; n += 1) {
      assert.equal(askAs(`client ${n}`, { kind: 'open-session' })?.kind, 'ok');
    }
    assert.ok(written.filter(({ kind }) => kind === 'stable').length >= 2 * members.length);
    const before = written.length;
    forward([...old, ...callsIn(written)]);
    assert.equal(written.length, before);
  });
});
