/**
 * The invariant specific to Viewstamped Replication: only the first view starts without a quorum.
 */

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

  violated(): readonly string[] {
    return this.violations().map(({ invariant }) => invariant);
  }
}

describe('invariants of Viewstamped Replication', () => {
  it('the primary of the first view needs no votes', () => {
    const script = new ViewstampedScript();
    script.begin('n1', 1);
    assert.deepEqual(script.violated(), []);
  });

  it('I23: the primary of a later view needs DoViewChange messages from a majority', () => {
    const script = new ViewstampedScript();
    script.begin('n2', 2);
    assert.deepEqual(script.violated(), ['I23']);
  });

  it('I1: the first view has only one primary', () => {
    const script = new ViewstampedScript();
    script.begin('n1', 1);
    script.begin('n2', 1);
    assert.deepEqual(script.violated(), ['I1']);
  });
});
