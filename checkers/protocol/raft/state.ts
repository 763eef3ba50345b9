/**
 * What the nodes of one Raft group must and may have in their logs. A node may have whatever has
 * reached it, and must have what it has acknowledged. A restart changes neither.
 */

import { getOrCreate, pushTo } from '#packages/core/maps';
import type { Applied } from '../applied.ts';
import type { Elections, Sufficiency } from '../elections.ts';
import { LeaderLog, type LogChange, type ShownEntry } from '../leader-log.ts';
import type { Arrival } from '../rule.ts';
import type { Entry, Step } from '../step.ts';
import { Table } from '../table.ts';
import type { Uncertainty } from '../uncertainty.ts';
import { HeldEntries } from './held-entries.ts';
import { PreviousTerms } from './previous-terms.ts';
import { FirstAppends, HighWater, type Mark, Progress } from './progress.ts';
import { Witnesses } from './witnesses.ts';

export interface Leadership {
  readonly first: Step;
  /** NaN for a compound term. */
  readonly term: number;
  readonly voters: ReadonlySet<string>;
  readonly log: LeaderLog;
  /** The highest index at which it has shown an entry of an earlier term. */
  inherited: number;
  readonly followers: Map<string, Progress>;
}

class Replica {
  readonly entries = new HeldEntries();
  /** The appends whose previous entry it lacks so far. Its threads may handle them later. */
  readonly waiting: Step[] = [];
  /** By previous index: the older ones among those, which are not searched at every message. */
  readonly parked = new Map<number, Step[]>();
  /** The appends that have arrived, by sender. */
  readonly appends = new Map<string, FirstAppends>();
  /** By follower: its last acknowledgement that arrived after this node had left that term. */
  readonly outdated = new Map<string, Arrival>();
  readonly snapshots = new HighWater();
  /** How many messages had been sent when its last snapshot arrived. */
  snapshotAt = 0;
  /** How many messages had been sent when its current process started. */
  startedAfter = 0;
  /** Of the highest term from which an append or a snapshot has reached it. */
  leadership: Leadership | undefined;
  /** The highest term of the messages that it has sent or received. */
  term = 0;
  /** The highest commit index that has reached it. */
  commit = 0;
  /** It has led without peers, so it may have committed entries that it never sent. */
  wasAlone = false;

  add(index: number, term = 0): void {
    if (this.entries.add(index, term) && this.parked.size > 0) this.unpark([index]);
  }

  unpark(indexes: Iterable<number> = this.parked.keys()): void {
    for (const index of indexes) {
      for (const step of this.parked.get(index) ?? []) this.waiting.push(step);
      this.parked.delete(index);
    }
  }
}

/** Beyond this, the oldest are parked until their previous index or a snapshot arrives. */
const waitingMax = 32;

/**
 * The followers' progress keeps at least this many of the latest messages, and about twice as many
 * at most, so that a long run needs no memory for each message.
 */
export const messagesKept = 10_000;

/** Of two appends with one previous index. */
const followsSameEntry = (a: Step, b: Step | undefined): boolean =>
  a.ballot === b?.ballot && a.prevTerm === b.prevTerm;

export class RaftState {
  readonly elections: Elections;
  readonly uncertainty: Uncertainty;
  readonly witnesses = new Witnesses();
  readonly previousTerms: PreviousTerms;
  /** The highest commit index that was sent. */
  committed = 0;
  /** The entries up to this index precede the first leader, so any node may have them. */
  initial = 0;
  /** Until a leader has, `initial` is unknown. */
  hasShownLog = false;
  /** Whether an append has had entries that follow its previous index. */
  hasContiguousAppend = false;
  /** Those that may have committed more than `committed`. */
  recent: Leadership[] = [];
  readonly #applied: Applied;
  #firstTerm = Infinity;
  /** Some designs report success for every append without entries. */
  #rejectsHeartbeats = false;
  readonly #leaderships = new Table<Leadership>();
  /** The progress of every follower of every leader. */
  readonly #progresses: Progress[] = [];
  #forgottenUntil = 0;
  readonly #replicas = new Map<string, Replica>();
  /** A snapshot cannot have an index before this message. */
  readonly #firstSent = new Map<number, number>();
  /** By index. They are what a snapshot contains. */
  readonly #committedEntries = new Map<number, ShownEntry>();

  constructor(elections: Elections, uncertainty: Uncertainty, applied: Applied) {
    this.#applied = applied;
    this.elections = elections;
    this.uncertainty = uncertainty;
    this.previousTerms = new PreviousTerms(uncertainty.trustsHeartbeats);
  }

  replica(node: string): Replica {
    return getOrCreate(this.#replicas, node, () => new Replica());
  }

  leadership(node: string, term: string): Leadership | undefined {
    return this.#leaderships.get(node, term);
  }

  /** Of the leader to which this responds. A response may have its sender's previous term. */
  leadershipFor({ to, ballot, request }: Step): Leadership | undefined {
    return this.leadership(to, request?.ballot ?? ballot);
  }

  /** Without `term`, any entry at the index will do. */
  mayHave(node: string, index: number, term: number | undefined): boolean {
    const { entries, snapshots, wasAlone } = this.replica(node);
    if (index <= this.initial) return true;
    if (entries.has(index, term)) return true;
    if (term === undefined ? wasAlone : term < this.#firstTerm || this.#mayHaveLed(node, term))
      return true;
    if (term !== undefined && (this.#committedEntries.get(index)?.term ?? term) !== term)
      return false;
    const snapshot = snapshots.firstReaching(index);
    if (snapshot) {
      const { lastIndex, lastTerm } = snapshot;
      return !term || !lastTerm || (index === lastIndex ? term === lastTerm : term <= lastTerm);
    }
    // Any unmapped message may be a snapshot.
    if (!this.uncertainty.isAssuming) return false;
    const since = this.#firstSent.get(index) ?? 0;
    return this.mayBeCommitted(index) && this.uncertainty.mayHaveHeard(node, since);
  }

  /**
   * The last entry that the node must have had when it entered this term. A later leader may have
   * replaced any entry, and a node that leaves the cluster may erase its log. Only the messages up
   * to `number` count.
   */
  mustHave(
    node: string,
    term: number,
    number = Infinity,
  ): (Mark & { readonly term: number }) | undefined {
    const { leadership } = this.replica(node);
    if (!leadership || !(leadership.term < term) || this.uncertainty.reconfigured.has(node))
      return undefined;
    const mark = this.mustMatch(leadership, node, number);
    const own = mark && leadership.log.at(mark.index)?.term;
    return mark && own ? { ...mark, term: own } : undefined;
  }

  /**
   * The follower's last acknowledgement among the messages up to this number. It no longer binds
   * once the leader may have sent that follower another version of those entries.
   */
  mustMatch({ log, followers }: Leadership, node: string, number = Infinity): Mark | undefined {
    const progress = followers.get(node);
    const mark = progress?.acknowledged.lastUntil(number);
    return progress && mark && !log.isOverwritten(mark.index, progress.newest) ? mark : undefined;
  }

  /** Whether the node may have any version of a leader's entry. */
  mayShare({ log }: Leadership, node: string, index: number): boolean {
    const versions = log.versionsAt(index);
    if (versions.length === 0) return this.mayHave(node, index, undefined);
    return versions.some(({ term }) => this.mayHave(node, index, term));
  }

  /** The index up to which this response certainly claims to have the leader's log. */
  acknowledgedBy(
    { isSuccess, ballot, lastIndex, request }: Step,
    countsHeartbeats = this.#rejectsHeartbeats,
  ): number | undefined {
    if (!isSuccess || Number(ballot) > Number(request?.ballot)) return undefined;
    if (lastIndex !== undefined || request === undefined) return lastIndex;
    const isHeartbeat = request.lastIndex === request.prevIndex;
    return isHeartbeat && !countsHeartbeats ? undefined : request.lastIndex;
  }

  /** The append that was rejected or, if that is uncertain, the earliest that it can be. */
  rejectedBy({ from, to, ballot, prevIndex, request }: Step): Step | undefined {
    const { appends, term } = this.replica(from);
    const append = request ?? appends.get(to)?.after(prevIndex);
    // Otherwise the cause may be the leader's term, and not its log.
    return append?.ballot === ballot && term <= Number(ballot) ? append : undefined;
  }

  /**
   * The nodes that a leader may know to have this index. A `follower` also knows its own log, and
   * one that has applied the index may have told others.
   */
  holders({ first, followers }: Leadership, index: number, follower?: string): string[] {
    const nodes = [first.from];
    for (const [node, progress] of followers) {
      const isOwn =
        (node === follower || this.#applied.covers(node, index)) &&
        Math.max(progress.received.index, progress.reported.index) >= index;
      if (node !== first.from && (isOwn || progress.mayMatch(index, this.uncertainty)))
        nodes.push(node);
    }
    return nodes;
  }

  replication(leadership: Leadership, index: number, follower?: string): Sufficiency {
    const { elections, uncertainty } = this;
    const holders = this.holders(leadership, index, follower);
    const found = elections.sufficiency('replication', holders, elections.count(leadership.voters));
    // A leader that has removed itself, and still counts itself, seems to have half of the voters.
    return found === 'flexible' && uncertainty.reconfigured.has(leadership.first.from)
      ? 'none'
      : found;
  }

  mayBeCommitted(index: number): boolean {
    if (index <= Math.max(this.committed, this.initial)) return true;
    return this.elections.hasQuorum(this.recent.map((one) => this.replication(one, index)));
  }

  /** Whether a follower has acknowledged every committed entry, and was told that they are. */
  isCaughtUp(node: string): boolean {
    const { leadership, commit } = this.replica(node);
    const index = leadership?.followers.get(node)?.reported.index ?? 0;
    return this.committed > 0 && Math.min(index, commit) >= this.committed;
  }

  /** Records the entries of an append or a snapshot, before the rules check it. */
  show(step: Step, entries: readonly Entry[], commit: number): LogChange {
    const { from, prevIndex, number } = step;
    const leadership = this.leadership(from, step.ballot) ?? this.#elect(step);
    const [{ log }, replica] = [leadership, this.replica(from)];
    if (leadership.first === step) this.previousTerms.elected(from, log);
    const committed = this.#committedEntries.get(prevIndex ?? 0);
    const sender = { log, held: replica.entries, term: replica.term, commit, committed };
    const credible = this.previousTerms.credible(step, entries, sender);
    const change = log.show(step, this.witnesses.comparable(step, credible, log), commit);
    const isAlone = this.elections.count(leadership.voters) < 2;
    replica.wasAlone ||= isAlone;
    if (!this.hasShownLog) this.initial = Math.max(this.initial, prevIndex ?? 0, commit);
    this.hasContiguousAppend ||= !step.gap && (step.lastIndex ?? 0) > (prevIndex ?? Infinity);
    for (const entry of change.committed) this.#committedEntries.set(entry.index, entry);
    this.hasShownLog ||= step.lastIndex !== undefined;
    for (const { index, term = 0 } of change.added) {
      replica.add(index, term);
      if (term < leadership.term) leadership.inherited = Math.max(leadership.inherited, index);
      if (term < this.#firstTerm) this.initial = Math.max(this.initial, index);
      if (this.#firstSent.has(index)) continue;
      this.#firstSent.set(index, isAlone || index <= this.committed ? 0 : number);
    }
    return change;
  }

  /** Accepts the appends whose previous entry the node may have received meanwhile, if any. */
  catchUp(node: string): boolean {
    const replica = this.replica(node);
    const { waiting, parked } = replica;
    if (this.uncertainty.isAssuming) {
      for (const [index, steps] of parked)
        if (steps.some((one, i) => !followsSameEntry(one, steps[i - 1]) && this.#fits(one)))
          replica.unpark([index]);
    }
    const { length } = waiting;
    if (length === 0) return false;
    while (waiting.length > 0) {
      const at = waiting.findIndex((one) => this.#fits(one));
      if (at < 0) break;
      this.#accept((at === waiting.length - 1 ? waiting.pop() : waiting.splice(at, 1)[0]) as Step);
    }
    const hasAccepted = waiting.length < length;
    if (waiting.length <= waitingMax) return hasAccepted;
    for (const step of waiting.splice(0, waiting.length - waitingMax))
      pushTo(parked, step.prevIndex ?? 0, step);
    return hasAccepted;
  }

  reconsider(): void {
    for (const node of this.#replicas.keys()) this.catchUp(node);
  }

  refused(append: Step): void {
    const { waiting } = this.replica(append.to);
    if (waiting.includes(append)) waiting.splice(waiting.indexOf(append), 1);
  }

  /** Call it after the rules. */
  sent(step: Step): void {
    const { kind, from, ballot, commit = 0 } = step;
    if (kind === 'preVote') return;
    if (step.number >= this.#forgottenUntil + 2 * messagesKept) this.#forget(step.number);
    this.#raiseTerm(from, ballot);
    if (kind === 'appended') this.#acknowledge(step);
    else if (kind === 'rejected') this.#reject(step);
    else if (commit > this.committed) {
      this.committed = commit;
      const term = this.leadership(from, ballot)?.log.at(commit)?.term ?? 0;
      this.recent = this.recent.filter((one) => one.term >= term);
    }
  }

  arrived(arrival: Arrival): void {
    const { step, after } = arrival;
    const { kind, from, to, ballot, prevIndex, lastIndex } = step;
    this.#raiseTerm(to, ballot);
    if (kind === 'appended') {
      const progress = this.leadershipFor(step)?.followers.get(from);
      progress?.delivered.raise(step.mayAcknowledge, step);
      const { term, outdated } = this.replica(to);
      if (Number(step.request?.ballot ?? ballot) < term) outdated.set(from, arrival);
    }
    if (kind !== 'appendEntries' && kind !== 'installSnapshot') return;
    const [replica, leadership] = [this.replica(to), this.leadership(from, ballot) as Leadership];
    if (leadership.term >= (replica.leadership?.term ?? 0)) replica.leadership = leadership;
    replica.commit = Math.max(replica.commit, step.commit ?? 0);
    const progress = this.#progress(leadership, to);
    progress.newest = Math.max(progress.newest, step.number);
    if (lastIndex && lastIndex < progress.received.index)
      progress.stale.set(`${prevIndex} ${lastIndex}`, arrival);
    if (kind === 'installSnapshot') {
      replica.snapshotAt = after;
      replica.unpark();
      if (lastIndex && step.lastTerm) replica.add(lastIndex, step.lastTerm);
      replica.snapshots.raise(lastIndex ?? Infinity, step);
      progress.received.raise(lastIndex ?? 0, step);
    } else if (prevIndex !== undefined) {
      getOrCreate(replica.appends, from, () => new FirstAppends()).add(prevIndex, step);
      replica.waiting.push(step);
      progress.latest = step;
    }
    this.catchUp(to);
  }

  #raiseTerm(node: string, term: string): void {
    const replica = this.replica(node);
    if (Number(term) > replica.term) replica.term = Number(term);
  }

  #progress({ followers }: Leadership, node: string): Progress {
    return getOrCreate(followers, node, () => {
      const progress = new Progress();
      this.#progresses.push(progress);
      return progress;
    });
  }

  #forget(latest: number): void {
    this.#forgottenUntil = latest - messagesKept;
    for (const progress of this.#progresses) progress.forgetUntil(this.#forgottenUntil);
  }

  #elect(first: Step): Leadership {
    const { from, ballot } = first;
    const { elections } = this;
    const [term, voters] = [Number(ballot), elections.votersOf(from)];
    const created = {
      first,
      term,
      voters,
      log: new LeaderLog(),
      inherited: 0,
      followers: new Map(),
    };
    this.#leaderships.set(from, ballot, created);
    const election = elections.of(from, ballot);
    elections.completed('election', () => elections.supporters(from, election).length);
    if (this.#firstTerm === Infinity) this.#firstTerm = term;
    this.recent.push(created);
    return created;
  }

  /** A leader may append entries, and crash before it sends any. */
  #mayHaveLed(node: string, term: number): boolean {
    const { elections } = this;
    if (this.leadership(node, String(term))) return true;
    const election = elections.of(node, String(term));
    // Until a vote has matched, any node that was asked may have granted one.
    const support =
      elections.lastVotes.size > 0
        ? elections.supporters(node, election).length
        : (election?.requests.size ?? 0) + 1;
    const voters = elections.count(elections.votersOf(node));
    // In a cluster that formed by joining, a node that has never campaigned knows no voters.
    return (voters > 0 || this.uncertainty.reconfigured.size > 0) && 2 * support > voters;
  }

  #fits(step: Step): boolean {
    const { from, to, ballot, prevIndex = 0, prevTerm = 0 } = step;
    const leadership = this.leadership(from, ballot) as Leadership;
    if (prevTerm <= 0) return this.mayShare(leadership, to, prevIndex);
    return this.mayHave(to, prevIndex, leadership.log.sentIn(step, prevIndex)?.term);
  }

  #accept(step: Step): void {
    const { from, to, ballot, prevIndex = 0, lastIndex = prevIndex } = step;
    const [replica, leadership] = [this.replica(to), this.leadership(from, ballot) as Leadership];
    // A corrupt message may have any indexes, so only those that were shown are visited.
    for (let index = lastIndex; index > prevIndex; index -= 1) {
      const entry = leadership.log.sentIn(step, index);
      replica.add(index, entry?.term);
      if (entry === undefined) break;
    }
    const progress = this.#progress(leadership, to);
    const repeated = Math.min(lastIndex, progress.received.index);
    if (repeated > prevIndex) progress.repeated = Math.max(progress.repeated, repeated);
    progress.received.raise(lastIndex, step);
  }

  #acknowledge(step: Step): void {
    const leadership = this.leadershipFor(step);
    if (leadership === undefined) return;
    const { from, lastIndex, request } = step;
    const { received, acknowledged, reported } = this.#progress(leadership, from);
    const claimed = this.acknowledgedBy(step) ?? 0;
    // An unmapped field may report all that the follower has, even beyond its request.
    const bound =
      lastIndex !== undefined && !request ? lastIndex : Math.max(claimed, received.index);
    acknowledged.raise(claimed, step);
    reported.raise(bound, step);
    step.mayAcknowledge = bound;
  }

  #reject(step: Step): void {
    const { from, to, ballot, prevIndex, request } = step;
    if (request?.prevIndex !== undefined && request.lastIndex === request.prevIndex)
      this.#rejectsHeartbeats ||= this.rejectedBy(step) !== undefined;
    const isAlike = (one: Step): boolean =>
      one.from === to && one.ballot === ballot && one.prevIndex === prevIndex;
    const [append, ...others] = request ? [request] : this.replica(from).waiting.filter(isAlike);
    if (append && others.every((one) => one.lastIndex === append.lastIndex)) this.refused(append);
  }
}
