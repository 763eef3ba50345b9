/** The rules of a follower's log. For the sections, see `election-rules.ts`. */

import type { Finding, ProtocolRule } from '../rule.ts';
import type { Step } from '../step.ts';
import { endsBefore, entryText, otherIndex, statesLog } from './election-rules.ts';
import type { Mark } from './progress.ts';
import type { RaftState } from './state.ts';

export const acknowledgedMatch: ProtocolRule<RaftState> = {
  name: 'acknowledged-match',
  source: 'Raft, 5.3',
  on: ['appended'],
  needs: ['appendEntries.entries', 'appended.when'],
  counts: 'appendEntries',
  causes: [
    '`appended` also matches rejections, or its `index` is not the match index.',
    otherIndex,
    'Entries also travel in a message that is not mapped.',
  ],
  check(step, state) {
    const { from, to, request } = step;
    const [leadership, index = 0] = [state.leadershipFor(step), state.acknowledgedBy(step, true)];
    if (leadership === undefined || index <= state.initial) return undefined;
    const { log, followers, first } = leadership;
    const [received, term] = [followers.get(from)?.received, log.at(index)?.term];
    if (index <= (received?.index ?? 0)) return 'holds';
    // A follower may respond with its own commit index, which this leader need not have sent.
    if ((term || state.mayBeCommitted(index)) && state.mayShare(leadership, from, index))
      return 'holds';
    if (state.acknowledgedBy(step) === undefined) return 'unchecked-heartbeat';
    const unmatched = state
      .replica(from)
      .waiting.findLast((one) =>
        request ? one === request : one.ballot === first.ballot && one.lastIndex === index,
      );
    const { prevIndex = 0 } = unmatched ?? {};
    const fault = unmatched
      ? `lacks ${entryText(prevIndex, log.sentIn(unmatched, prevIndex)?.term)}, which the append requires`
      : `never received that entry of ${to}'s log`;
    return {
      text: `${from} acknowledged index ${index} in term ${first.ballot}, but ${fault}`,
      evidence: [received?.last?.step, unmatched ?? request],
    };
  },
};

/** The acknowledgement, and the stale message that may have truncated the log since. */
function lossEvidence({ step }: Mark, state: RaftState): Step[] {
  const stale = state.leadershipFor(step)?.followers.get(step.from)?.stale;
  const since = step.request?.arrivedAfter ?? step.number;
  return stale && (stale.arrivedAfter ?? 0) >= since ? [step, stale] : [step];
}

function checkCandidacy(step: Step, state: RaftState): Finding {
  const { from, ballot, lastIndex, lastTerm } = step;
  const held = state.mustHave(from, Number(ballot));
  if (!held || !statesLog(step)) return undefined;
  if (!endsBefore(step, held)) return 'holds';
  return {
    text: `${from} acknowledged ${entryText(held.index, held.term)}, but then campaigned in term ${ballot} with a log that ends at ${entryText(lastIndex, lastTerm)}`,
    evidence: lossEvidence(held, state),
  };
}

function checkRejection(step: Step, state: RaftState): Finding {
  const { from, ballot, lastIndex } = step;
  const [append, leadership] = [state.rejectedBy(step), state.leadershipFor(step)];
  // A leader may no longer know the term of a compacted entry.
  if (!append || !leadership || (append.prevTerm ?? 1) <= 0) return undefined;
  const progress = leadership.followers.get(from);
  const held = state.mustMatch(leadership, from, append.arrivedAfter ?? 0);
  const { prevIndex } = append;
  if (!progress || !held || prevIndex === undefined || state.uncertainty.reconfigured.has(from))
    return undefined;
  const lost = (symptom: string): Finding => ({
    text: `${from} acknowledged index ${held.index} in term ${ballot}, but then rejected the append after index ${prevIndex}${symptom}`,
    evidence: [...lossEvidence(held, state), append],
  });
  if (prevIndex > held.index && lastIndex === undefined) return 'holds';
  // A follower may reject an append that overlaps an earlier one, or its compacted log.
  const overlapping = progress.received.firstReaching(prevIndex + 1) ?? append;
  if (prevIndex < held.index || overlapping !== append) return undefined;
  const isCompactable = prevIndex < leadership.inherited || prevIndex < progress.acknowledged.index;
  if (isCompactable && state.mayBeCommitted(prevIndex + 1)) return undefined;
  if (lastIndex !== undefined)
    return lastIndex < held.index ? lost(`, with a log that ends at index ${lastIndex}`) : 'holds';
  // It may also reject everything while it loads a snapshot.
  const { number } = held.step;
  if (state.replica(from).snapshotAt >= number) return 'loading-snapshot';
  return state.uncertainty.mayHaveHeard(from, number) ? undefined : lost('');
}

export const acknowledgedDurable: ProtocolRule<RaftState> = {
  name: 'acknowledged-durable',
  source: 'Raft, 5.3 and Figure 2',
  on: ['requestVote', 'rejected'],
  needs: ['appendEntries.entries', 'appended.when', 'requestVote.lastIndex|rejected'],
  causes: [
    '`rejected` also matches a follower that is only busy, or its `lastIndex` is only a hint.',
    'A follower may accept a part of an append: map `appended.index`.',
  ],
  check: (step, state) => (step.kind === 'rejected' ? checkRejection : checkCandidacy)(step, state),
};
