/** Which exits of a node are the system's failure although its cluster has not formed yet. */

import assert from 'node:assert/strict';
import { type EarlyExit, Formation, isProtocolCrash } from '#src/adapter/simulated/formation';

const panic = (message: string): EarlyExit => ({
  code: 2,
  error: `panic: ${message}`,
  tail: `panic: ${message}\n\ngoroutine 7 [running]:\nmain.vote()\n\t/src/main.go:12 +0x1\n`,
  wasReady: true,
  wasContacted: true,
  hasVoted: false,
});
const bug = panic('assignment to entry in nil map');
const plainExit = { ...bug, code: 1, error: 'wrong cluster', tail: 'wrong cluster\n' };

describe('an exit while the cluster forms', () => {
  it('is a crash once the node takes part in the protocol', () => {
    const exits = [
      bug,
      { ...bug, wasReady: false, hasVoted: true },
      { ...plainExit, code: 139 },
      { ...plainExit, hasVoted: true },
    ];
    assert.deepEqual(exits.map(isProtocolCrash), [true, true, true, true]);
  });

  it('is none before that, or if the node gives up or finishes', () => {
    const exits = [
      { ...bug, wasReady: false },
      { ...bug, wasContacted: false },
      plainExit,
      { ...plainExit, code: 0, hasVoted: true },
    ];
    assert.deepEqual(exits.filter(isProtocolCrash), []);
  });

  it('is none if its error names a mistake in the set-up', () => {
    const exits = [
      'listen tcp :8080: bind: address already in use',
      'open conf/raft.yaml: no such file or directory',
      'dial tcp 127.0.1.3:7000: connect: connection refused',
      'failed to join the cluster: not the leader',
    ].map((message) => ({ ...panic(message), hasVoted: true }));
    assert.deepEqual(exits.filter(isProtocolCrash), []);
  });

  it('gives the run a verdict only if no other node has failed to start', () => {
    const formation = new Formation({ existingLink: () => undefined }, ['n1', 'n2']);
    formation.onEvent(Object({ node: 'n1', ev: 'becomeCandidate' }));
    for (const node of ['n1', 'n2']) {
      const end = { node, timeNs: 0, error: bug.error, cause: 'system', isForGood: false } as const;
      formation.onEnd(end, bug.code, bug.tail);
    }
    const verdicts = [['n1'], ['n1', 'n2'], []].map((exited) => formation.explains(exited));
    assert.deepEqual(verdicts, [true, false, false]);
  });
});
