import assert from 'node:assert/strict';
import { createInvariants } from '#src/builtin/consensus/invariants/index';

type Block = readonly [slot: number, ballot: number, hash: number];

/** What is wrong when n1 writes ballot 10 on a disk, restarts, and writes ballot 5. */
function broken(blocks: readonly Block[]): readonly string[] {
  const members = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const invariants = createInvariants({ algorithm: 'disk-paxos', members });
  const write = {
    ev: 'blocksWritten',
    owner: 'n1',
    number: 1,
    node: 'n5',
    incarnation: 1,
  } as const;
  invariants.observe({ ...write, life: 1, term: 10, blocks, sequence: 1, seq: 1, timeNs: 1 });
  invariants.observe({ ...write, life: 2, term: 5, blocks: [], sequence: 2, seq: 2, timeNs: 2 });
  return invariants.violations.map(({ invariant }) => invariant);
}

describe('the ballots of a processor of Disk Paxos that restarts', () => {
  it('are above those in which it proposed; others it may not find', () => {
    assert.deepEqual(broken([[1, 10, 7]]), ['I43']);
    assert.deepEqual(broken([]), []);
  });
});
