/** The rules of a follower's log. For the sections, see `election-rules.ts`. */

import type { Arrival, Finding, ProtocolRule } from '../rule.ts';
import type { Step } from '../step.ts';
import { candidacyText, endsBefore, entryText, otherIndex, statesLog } from './election-rules.ts';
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
  standing: { necessity: 'the leader counts the acknowledgement towards a quorum' },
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

/**
 * Returns the stale message that most likely truncated the log after this acknowledgement: one that
 * ends where the log now does, or else one with entries, or else the last.
 */
function truncationAfter(
  { step, index }: Mark,
  end: number | undefined,
  state: RaftState,
): Arrival[] {
  const since = step.request?.arrivedAfter ?? step.number;
  const suspicionOf = ({ step: { prevIndex, lastIndex } }: Arrival): number =>
    2 * Number(lastIndex === end) + Number(lastIndex !== prevIndex);
  return [...(state.leadershipFor(step)?.followers.get(step.from)?.stale.values() ?? [])]
    .filter((one) => one.after >= since && (one.step.lastIndex ?? 0) < index)
    .sort((a, b) => suspicionOf(a) - suspicionOf(b) || a.after - b.after)
    .slice(-1);
}

/**
 * A follower that accepts the append after its acknowledged entries still has them. Without this
 * evidence, a run in which nothing is lost would leave the rule unchecked.
 */
function checkRetention(step: Step, state: RaftState): Finding {
  if (!step.isSuccess || !state.uncertainty.seesRejections) return undefined;
  const progress = state.leadershipFor(step)?.followers.get(step.from);
  const { prevIndex = 0 } = step.request ?? progress?.latest ?? {};
  return prevIndex > 0 && prevIndex === progress?.acknowledged.index ? 'holds' : undefined;
}

/**
 * A pre-vote does not end its sender's term, so a thread may send it after later acknowledgements
 * in that term. Those of an earlier process or an earlier term precede it. It may state either the
 * current term or the next.
 */
const heldBeforePreVote = (
  { from, ballot }: Step,
  state: RaftState,
): ReturnType<RaftState['mustHave']> =>
  state.mustHave(from, Number(ballot) - 1) ??
  state.mustHave(from, Infinity, state.replica(from).startedAfter);

function checkCandidacy(step: Step, state: RaftState): Finding {
  const { kind, from, ballot, lastIndex, lastTerm } = step;
  const held =
    kind === 'preVote' ? heldBeforePreVote(step, state) : state.mustHave(from, Number(ballot));
  if (!held || !statesLog(step)) return undefined;
  if (!endsBefore(step, held)) return 'holds';
  return {
    text: `${from} acknowledged ${entryText(held.index, held.term)}, but then ${candidacyText(step)} with a log that ends at ${entryText(lastIndex, lastTerm)}`,
    evidence: [held.step],
    arrivals: truncationAfter(held, lastIndex, state),
  };
}

function checkRejection(step: Step, state: RaftState): Finding {
  const { from, ballot, lastIndex } = step;
  const [append, leadership] = [state.rejectedBy(step), state.leadershipFor(step)];
  // A leader may no longer know the term of a compacted entry.
  if (!append || !leadership || (append.prevTerm ?? 1) <= 0) return undefined;
  if (state.previousTerms.isIgnored(append)) return undefined;
  const progress = leadership.followers.get(from);
  const held = state.mustMatch(leadership, from, append.arrivedAfter ?? 0);
  const { prevIndex } = append;
  if (!progress || !held || prevIndex === undefined || state.uncertainty.reconfigured.has(from))
    return undefined;
  const lost = (symptom: string): Finding => ({
    text: `${from} acknowledged index ${held.index} in term ${ballot}, but then rejected the append after index ${prevIndex}${symptom}`,
    evidence: [held.step, append],
    arrivals: truncationAfter(held, lastIndex, state),
  });
  if (prevIndex > held.index && lastIndex === undefined) return 'holds';
  // A follower may reject an append that overlaps an earlier one, or its compacted log.
  const overlapping = progress.received.firstReaching(prevIndex + 1) ?? append;
  if (prevIndex < held.index || overlapping !== append) return undefined;
  // Another thread may have handled a later append of the same entries first.
  const compactable = Math.max(
    leadership.inherited,
    progress.acknowledged.index,
    progress.repeated,
  );
  if (prevIndex < compactable && state.mayBeCommitted(prevIndex + 1)) return undefined;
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
  on: ['requestVote', 'preVote', 'appended', 'rejected'],
  needs: ['appendEntries.entries', 'appended.when', 'requestVote.lastIndex|rejected'],
  causes: [
    '`rejected` also matches a follower that is only busy, or its `lastIndex` is only a hint.',
    'A follower may accept a part of an append: map `appended.index`.',
  ],
  standing: { necessity: 'the entry may be committed, with this copy as a part of its quorum' },
  check(step, state) {
    if (step.kind === 'appended') return checkRetention(step, state);
    return (step.kind === 'rejected' ? checkRejection : checkCandidacy)(step, state);
  },
};
