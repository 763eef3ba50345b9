/** n1 is deposed, but sends entries of term 2 in its own term 1. */

import { contrastFor } from './support/scripted-cluster.ts';
import { raft } from './support/scripted-raft.ts';

/** Returns a function that delivers n1's append to n2, which acknowledges it. */
function delayedAppend(post, prev: number): () => void {
  const append = { term: 1, prev, prevTerm: 1, entries: [{ term: 1 }], commit: 0 };
  const request = post('n1', 'n2', 'append', append);
  return () => {
    request.arrive('now');
    post('n2', 'n1', 'reply', { term: 1, ok: true }, { request });
  };
}

describe('after a deposed leader has overwritten an entry, a follower', () => {
  const [match, candidacy, durable] = [
    'acknowledged-match',
    'candidate-log',
    'acknowledged-durable',
  ].map((rule) => contrastFor(rule, raft));

  match('may accept a late append that follows the old version', ({ n1, post }, isBug) => {
    if (!isBug) n1('n2', '11', 1)();
    const deliver = delayedAppend(post, 2);
    n1('n3', '12', 1);
    deliver();
  });

  candidacy('has the version that a late append carried', ({ n1, post, elect }, isBug) => {
    const deliver = delayedAppend(post, 1);
    n1('n3', '12', 1);
    deliver();
    elect('n2', 3, isBug ? '12' : '11', []);
  });

  durable('may reject an append that follows the new version', ({ n1 }, isBug) => {
    n1('n2', '11', 1)();
    n1('n2', isBug ? '111' : '122', 2)(false);
  });

  durable('may lose the entries after it', ({ n1 }, isBug) => {
    n1('n2', '111', 1)();
    n1('n2', isBug ? '11' : '12', 1)();
    n1('n2', '1111', 3)(false);
  });
});
