import assert from 'node:assert/strict';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';

const node = `
import { Raft } from '../src/raft.js';
import { Refused, Replica } from './dissent-server.mts';
const replica = new Replica();
const { number: id, dir, host, port } = replica;
const peers = replica.peers.map((peer) => ({ ...peer, id: peer.number }));
const raft = new Raft({ id, dir, host, port, peers });
raft.on('commit', (command) => replica.apply(command));
replica.serve((command) => {
  if (!raft.propose(command)) throw new Refused();
});`;

describe('a simulated comparison of a library that reports no roles', () => {
  it('takes them from its messages, has phases of downtime, and does not rank unequal work', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-roles-'));
    const cwd = folder.path;
    const library = join(import.meta.dirname, '../../../examples/basic-raft/src');
    cpSync(library, join(cwd, 'src'), { recursive: true });
    writeFileSync(join(cwd, 'package.json'), '{ "name": "basic-raft", "type": "module" }');
    await dissentInProcess(['init'], { cwd });
    writeFileSync(join(cwd, 'dissent-node/node.mts'), node);
    const kill = [{ at: 1000, for: 3000, target: 'leader', fault: { kind: 'kill' } }];
    writeFileSync(join(cwd, 'kill.json'), JSON.stringify(kill));
    const line =
      'compare ./dissent.yaml raft --world sim --nodes 3 --schedule kill.json --time 6 --rate 40 --rounds 1 --seed 3';
    const { all, exitCode } = await dissentInProcess(line.split(' '), { cwd });
    assert.equal(exitCode, 0, all);
    assert.match(all, /inferred: who leads basic-raft/);
    assert.doesNotMatch(all, /No phases of downtime|is unknown/);
    // Its glue sends reads through the log, and the built-in Raft does not.
    const { table, unequalWork } = JSON.parse(
      readFileSync(join(cwd, 'store/latest/results.json'), 'utf8'),
    );
    assert.match(unequalWork, /^Reads add entries to the log of basic-raft, but not of raft/);
    const kindOf = (name) => table.find(({ metric }) => metric === name).verdict.kind;
    assert.deepEqual(['bytesPerOp', 'latencyDuringP50Ms', 'lostMs'].map(kindOf), [
      'not-ranked',
      'not-ranked',
      'too-few',
    ]);
  });
});
