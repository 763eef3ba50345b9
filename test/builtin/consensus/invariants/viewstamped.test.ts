/** What Viewstamped Replication promises beside what Omni-Paxos's log does: nobody is asked who leads the first view, and only there. */

import assert from 'node:assert/strict';
import { RaftScript } from './support/script.ts';

class ViewstampedScript extends RaftScript {
  protected override readonly algorithm = 'viewstamped';

  begin(name: string, view: number): void {
    const node = this.node(name);
    node.term = view;
    node.vote = name;
    this.write(name);
    this.lead(name, view);
  }

  broken(): readonly string[] {
    return this.judge().map(({ invariant }) => invariant);
  }
}

describe('invariants of Viewstamped Replication', () => {
  it('the primary of the first view needs no votes', () => {
    const script = new ViewstampedScript();
    script.begin('n1', 1);
    assert.deepEqual(script.broken(), []);
  });

  it('I23: that of a later one needs the logs of a majority', () => {
    const script = new ViewstampedScript();
    script.begin('n2', 2);
    assert.deepEqual(script.broken(), ['I23']);
  });

  it('I1: nobody else leads the first view', () => {
    const script = new ViewstampedScript();
    script.begin('n1', 1);
    script.begin('n2', 1);
    assert.deepEqual(script.broken(), ['I1']);
  });
});
