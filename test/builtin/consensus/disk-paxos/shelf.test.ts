import assert from 'node:assert/strict';
import { createInvariants } from '#src/builtin/consensus/invariants/index';

type Block = readonly [slot: number, ballot: number, hash: number];

/**
 * The invariants violated when n1 writes these blocks in ballot 10, restarts, and writes ballot 5.
 */
function violations(blocks: readonly Block[]): readonly string[] {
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

describe('the ballot of a restarted Disk Paxos processor', () => {
  it('must exceed earlier ballots only if it proposed in them', () => {
    assert.deepEqual(violations([[1, 10, 7]]), ['I43']);
    assert.deepEqual(violations([]), []);
  });
});
