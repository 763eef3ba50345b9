/**
 * Checks logged protocol events one by one. A library may log a vote or a promise before it is
 * durable, and a node that crashes in between may forget it. Such a line therefore binds later
 * processes of its node only if it is declared durable, is known to have been sent, or was followed
 * by enough undisturbed time.
 */

import { type Excuse, excuse, sumOfExcuses } from '#packages/core/excuse';
import { catalogue } from '#packages/core/invariant-catalogue';
import { getOrCreate } from '#packages/core/maps';
import { DecidedSlots } from './decided-slots.ts';
import { Deliveries } from './deliveries.ts';
import { type Disturbance, lastCalmStart } from './disturbances.ts';
import { type Fact, factsOf, invariantName, type Rule } from './facts.ts';
import { standingOf } from './leads.ts';
import type { LeadPolicy, LogEvent, RuleViolation } from './log-event.ts';
import { Tally } from './observations.ts';
import { isBelow } from './rank.ts';
import { Repeats } from './repeats.ts';
import { Rollbacks } from './rollbacks.ts';
import { type SecondVote, SecondVotes } from './second-votes.ts';
import { WonTerms } from './won-terms.ts';

export interface Conflict {
  /** Such as `I1 election-safety`, or the name of a protocol rule or a custom invariant. */
  readonly name: string;
  /** A kind of violation that has its own signature. */
  readonly variant?: string | undefined;
  /** Omitted for a protocol rule. */
  readonly rule?: Rule;
  readonly explanation: string;
  /** The last one contradicts the others. */
  readonly events: readonly LogEvent[];
  /** Why the earlier line still held after a restart. */
  readonly basis?: string | undefined;
  /** How a correct system could have caused it, if the usual causes do not apply. */
  readonly causes?: readonly string[];
  /** Describes a safe design that takes this step, if there is one. */
  readonly safeDesign?: string | undefined;
}

type Kept = Fact & { readonly basis?: string };

/** By key: each fact that was stronger than all before it. */
type Records = Map<string, Fact[]>;

interface NodeState {
  /** By key: the strongest fact that its earlier processes had to persist. */
  readonly kept: Map<string, Kept>;
  /** Of its current process. */
  readonly current: Records;
  /** By key: the highest index that its current process applied since its last snapshot. */
  readonly applied: Map<string, Fact>;
  /** The facts of its current process that may outlive it. */
  pending: Fact[];
  terms: WonTerms;
  /** From its start on, the node may rightly have lost any state. */
  erasedBy: Disturbance | undefined;
  /** When it first started as the machine that replaced an earlier one of its name. */
  newSinceNs?: number;
}

const nameOf = ({ rule, event }: Fact): string =>
  rule.invariant ? invariantName(rule.invariant) : event.ev;

const inGroup = ({ group }: LogEvent): string => (group === undefined ? '' : ` (group ${group})`);

/** Within a round, only the mapping says which ballot is the higher. */
const tieNote = (earlier: Fact, { rank, event }: Fact): string =>
  event.message && rank && rank.parts[0] === earlier.rank?.parts[0] && rank.parts.length > 1
    ? ', which by the mapping wins that tie'
    : '';

const contradicts = (earlier: Fact, later: Fact): boolean =>
  earlier.rank && later.rank ? isBelow(later.rank, earlier.rank) : earlier.value !== later.value;

const isStronger = (fact: Fact, known: Fact | undefined): boolean =>
  known === undefined || (fact.rank !== undefined && contradicts(fact, known));

/**
 * Lines that are close in time tell no order between nodes, streams or kinds of event: a node that
 * logs a batch after its sync may print a promise before the acceptance that preceded it.
 */
function isInOrder(earlier: Fact, { rule, event }: Fact): boolean {
  if (rule.form === 'unique') return rule.binds?.(earlier.event, event) ?? true;
  if (event.message)
    return (earlier.event.message?.number ?? Infinity) <= event.message.composedAfter;
  const isOneSource = earlier.event.source === event.source;
  if (rule.per !== 'cluster' && !rule.against && isOneSource) return true;
  // A log file may repeat the console's lines at any later time.
  const hasFile = [earlier.event, event].some(
    ({ source }) => source !== 'stdout' && source !== 'stderr',
  );
  if (!isOneSource && hasFile && earlier.event.node === event.node) return false;
  return earlier.event.timeNs < event.timeNs - (event.lateNs ?? 0);
}

function keep(facts: Map<string, Kept>, fact: Kept): void {
  if (isStronger(fact, facts.get(fact.key))) facts.set(fact.key, fact);
}

/** Binary search in facts of ascending strength. */
function firstContradicted(facts: readonly Fact[], later: Fact): Fact | undefined {
  let [low, high] = [0, facts.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (contradicts(facts[middle] as Fact, later)) high = middle;
    else low = middle + 1;
  }
  return facts[low];
}

export class LogInvariants {
  /** The first of each invariant, and the first of its other violations after a variant. */
  readonly conflicts: Conflict[] = [];
  /** The same for the violations that are only leads. */
  readonly leads: Conflict[] = [];
  /** The invariants to which any event was subject. */
  readonly checked = new Set<string>();
  /** By invariant. */
  readonly tallies = new Map<string, Tally>();
  /** By node: the kind of fault after which some of its events were not checked. */
  readonly exempt = new Map<string, string>();
  /** By invariant or rule. */
  readonly excuses = new Map<string, Excuse[]>();
  readonly #disturbances: readonly Disturbance[];
  readonly #cluster: Records = new Map();
  readonly #decided = new DecidedSlots();
  readonly #secondVotes = new SecondVotes();
  readonly #rollbacks = new Rollbacks();
  readonly #deliveries = new Deliveries();
  readonly #repeats = new Repeats();
  readonly #nodes = new Map<string, NodeState>();
  #policy: LeadPolicy | undefined;

  constructor(disturbances: readonly Disturbance[]) {
    this.#disturbances = disturbances;
  }

  observe(event: LogEvent): void {
    if (event.violation) return this.#violate(event);
    this.#checkDelivery(event);
    const { ev } = event;
    const node = this.#stateOf(event.node);
    this.#policy ??= event.leadPolicy;
    this.#checkRepeat(event);
    if (ev === 'started') this.#restart(node, event);
    if (ev === 'started' || ev === 'snapshotInstalled') {
      this.#rollbacks.observe(event, [...node.applied.values()]);
      node.applied.clear();
    }
    const erasedBy = node.erasedBy && this.#erasureBefore(event);
    for (const fact of factsOf(event)) {
      if (fact.rule.per !== 'cluster' && erasedBy) {
        this.exempt.set(event.node, erasedBy.kind);
        // Only a contradiction needs an excuse.
        if (fact.rule.per === 'node' && (fact.rank || fact.rule.form === 'unique'))
          this.#inNode(node, fact);
        continue;
      }
      const tally = getOrCreate(this.tallies, nameOf(fact), () => new Tally());
      tally.add(fact, this.#check(node, fact));
    }
    this.#decided.observe(event);
    this.#secondVotes.observe(event);
    if (erasedBy) return;
    const terms = node.terms.observe(event, node.kept);
    if (terms) node.pending.push(...terms.won);
    if (terms?.conflict) this.#report(...terms.conflict);
  }

  /** For an erasure that was not known when the check began. */
  erase(erasure: Disturbance): void {
    for (const node of erasure.nodes) this.#stateOf(node).erasedBy ??= erasure;
  }

  /** A replacement is no excuse for what the new machine does to its own records. */
  #erasureOfMachine(event: LogEvent): Disturbance | undefined {
    const { newSinceNs } = this.#stateOf(event.node);
    if (newSinceNs === undefined) return this.#erasureBefore(event);
    return this.#disturbances.find(
      ({ effect, nodes, fromNs }) =>
        effect === 'erases' &&
        nodes.includes(event.node) &&
        fromNs > newSinceNs &&
        fromNs <= event.timeNs,
    );
  }

  #erasureBefore({ node, timeNs }: LogEvent): Disturbance | undefined {
    const { erasedBy } = this.#stateOf(node);
    return erasedBy && timeNs >= erasedBy.fromNs ? erasedBy : undefined;
  }

  /** The messages of a node whose disk was damaged prove nothing. */
  #violate({ violation, ...event }: LogEvent): void {
    const {
      rule: name,
      variant,
      text,
      evidence,
      safeDesign,
      ageNs: lateNs = 0,
    } = violation as RuleViolation;
    const earlier = evidence.map(({ ageNs, ...one }) => ({
      ...event,
      ...one,
      timeNs: event.timeNs - ageNs,
    }));
    const events = [...earlier, { ...event, timeNs: event.timeNs - lateNs }];
    for (const one of events) {
      const erasure = this.#erasureBefore(one);
      if (erasure === undefined) continue;
      this.exempt.set(one.node, erasure.kind);
      return this.#excuse(name, excuse('damaged-disk', erasure.kind));
    }
    this.#listFor({ name, variant, events, safeDesign })?.push({
      name,
      ...(variant && { variant, causes: [`This is safe in some designs: ${safeDesign}.`] }),
      explanation: `${text}${inGroup(event)}`,
      events,
      safeDesign,
    });
  }

  /** Returns the list that gets a violation, unless it is dismissed or has a like one already. */
  #listFor(found: Omit<Conflict, 'explanation'>): Conflict[] | undefined {
    const standing = standingOf(found, this.#policy);
    if (standing === 'dismissed') return undefined;
    const list = standing === 'lead' ? this.leads : this.conflicts;
    const isKnown = list.some(
      ({ name, variant }) => name === found.name && (!variant || found.variant),
    );
    return isKnown ? undefined : list;
  }

  /** Returns whether there was an earlier fact to compare with, as do the methods that it calls. */
  #check(node: NodeState, fact: Fact): boolean {
    const { rule, rank, event } = fact;
    if (rule.form === 'monotonic' && rank === undefined) return false;
    this.checked.add(rule.invariant ? catalogue[rule.invariant].name : event.ev);
    if (rule.per === 'cluster') return this.#compare(this.#cluster, fact);
    if (rule.invariant !== 'I7') return this.#inNode(node, fact);
    const own = { rule, event, key: `${fact.key}${event.source ?? ''}`, value: fact.value, rank };
    const isCompared = this.#compareWith(node.applied.get(own.key), own);
    keep(node.applied, own);
    this.#checkRollback(own);
    return isCompared;
  }

  #checkDelivery(event: LogEvent): void {
    const found = this.#deliveries.observe(event);
    if (found === undefined) return;
    if (
      this.conflicts.every(({ name, variant }) => name !== found.name || variant !== found.variant)
    )
      this.conflicts.push({ ...found, causes: [] });
  }

  /** A library may also deliver entries again by design, so the adapter can dismiss either kind. */
  #checkRepeat(event: LogEvent): void {
    const found = this.#repeats.observe(event);
    if (found === undefined || this.#policy?.skipped.includes(found.name)) return;
    if (this.conflicts.some(({ name }) => name === found.name)) return;
    this.#listFor(found)?.push({ ...found, causes: [] });
    // The failure cites the repeat itself, so the lead is no separate cause.
    const lead = this.leads.findIndex(({ name }) => name === found.name);
    if (lead >= 0 && found.safeDesign === undefined) this.leads.splice(lead, 1);
  }

  #checkRollback(fact: Fact): void {
    const skipped = this.#rollbacks.skippedBy(fact);
    if (skipped === undefined) return;
    const [name, { rule, event }, { applied, snapshot }] = [nameOf(fact), fact, skipped];
    if (!snapshot.isEffect) return this.#excuse(name, excuse('late-snapshot-line'));
    if (this.conflicts.some((known) => known.name === name)) return;
    const explanation = `${event.node} installed a snapshot of index ${snapshot.index} after it applied index ${applied.index}, and then applied index ${event.index} without the entries between`;
    const causes = [
      'If the node only took or ignored that snapshot, it must not report it as installed.',
    ];
    this.conflicts.push({ name, rule, explanation, events: [applied, event], causes });
  }

  #excuse(name: string, one: Excuse): void {
    this.excuses.set(name, sumOfExcuses([...(this.excuses.get(name) ?? []), one]));
  }

  #compareWith(earlier: Kept | undefined, fact: Fact): boolean {
    if (earlier && contradicts(earlier, fact)) this.#report(earlier, fact);
    return earlier !== undefined;
  }

  #stateOf(node: string): NodeState {
    return getOrCreate(this.#nodes, node, () => ({
      kept: new Map(),
      current: new Map(),
      applied: new Map(),
      pending: [],
      terms: new WonTerms(),
      erasedBy: this.#disturbances.find(
        ({ effect, nodes }) => effect === 'erases' && nodes.includes(node),
      ),
    }));
  }

  #compare(records: Records, fact: Fact): boolean {
    const known = records.get(fact.key);
    if (known === undefined) {
      if (!fact.rule.against) records.set(fact.key, [fact]);
      return false;
    }
    const earlier = firstContradicted(known, fact);
    if (earlier && isInOrder(earlier, fact)) this.#report(earlier, fact);
    if (!fact.rule.against && isStronger(fact, known.at(-1))) known.push(fact);
    return true;
  }

  #inNode({ current, kept, pending }: NodeState, fact: Fact): boolean {
    const isCompared = this.#compare(current, fact);
    if (fact.rule.per === 'node' && !fact.rule.against) pending.push(fact);
    return this.#compareWith(kept.get(fact.key), fact) || isCompared;
  }

  #restart(state: NodeState, { node, timeNs, persistMs = 0, sent = [] }: LogEvent): void {
    const calmNs = lastCalmStart(this.#disturbances, node, persistMs * 1e6, timeNs);
    const wasSent = `${node} went on to send to a peer, so what it logged first had to be durable`;
    const hadTime = ({ message }: LogEvent): string =>
      `${node} ran undisturbed for over ${Math.floor(persistMs)} ms after the first ${message ? 'message' : 'line'}, so it had time to persist it`;
    for (const fact of state.pending) {
      if (fact.event.isDurable) keep(state.kept, fact);
      else if (sent.includes(fact.event.seq)) keep(state.kept, { ...fact, basis: wasSent });
      else if (fact.event.timeNs <= calmNs)
        keep(state.kept, { ...fact, basis: hadTime(fact.event) });
    }
    const { erasedBy } = state;
    if (erasedBy?.kind === 'membership' && erasedBy.untilNs <= timeNs && !state.newSinceNs) {
      state.newSinceNs = timeNs;
      state.kept.clear();
    }
    state.pending = [];
    state.terms = new WonTerms();
    state.current.clear();
  }

  #report(earlier: Kept, fact: Fact): void {
    const { rule, event } = fact;
    const name = nameOf(fact);
    const { events, role, variant, safeDesign }: SecondVote =
      rule.value === 'candidate'
        ? this.#secondVotes.classify(earlier.event, event)
        : { events: [earlier.event, event], role: '' };
    const list = this.#listFor({ name, events, variant, safeDesign });
    if (list === undefined) return;
    if (this.#decided.excuses(fact)) return this.#excuse(name, excuse('decided-slot'));
    if (event.mayBeStale && rule.value === 'candidate')
      return this.#excuse(name, excuse('stale-grant', event.node));
    const field = event.message?.unexplained ?? earlier.event.message?.unexplained;
    if (field !== undefined) return this.#excuse(name, excuse('unexplained-field', field));
    const erasure = rule.per !== 'cluster' && this.#erasureOfMachine(event);
    if (erasure) return this.#excuse(name, excuse('damaged-disk', erasure.kind));
    const explanation = `${rule.explain(events[0], event)}${role}${tieNote(earlier, fact)}${inGroup(event)}`;
    list.push({
      name,
      rule,
      explanation,
      events,
      safeDesign,
      ...(variant && { variant }),
      basis: earlier.basis,
    });
  }
}
