/** Records the protocol events of external nodes, from their logs, messages and statuses. */

import { rejectionIn } from '#checkers/invariants/deliveries';
import { invariantName } from '#checkers/invariants/facts';
import type {
  Captured,
  DeclaredPattern,
  LeadPolicy,
  LogEvent,
  Matched,
} from '#checkers/invariants/log-event';
import { precedes } from '#checkers/invariants/rank';
import { repeatIn } from '#checkers/invariants/repeats';
import { memoizedByIdentity } from '#packages/core/memoized';
import type { TraceWriter } from '#packages/core/trace-writer';
import { type Mapped, showsLeaders, type TrafficSettings, yieldOf } from '../messages/mapping.ts';
import type { MessageSink } from '../messages/message.ts';
import { MessageReader } from '../messages/reader.ts';
import type { PatternMatches } from '../protocol.ts';
import { type NodeProgress, noteProgress } from './logged-progress.ts';
import { eventsIn, hasPattern, invariantsOf, type Pattern } from './patterns.ts';
import { Splices } from './splices.ts';

export const roleEvents = {
  leader: 'becomeLeader',
  candidate: 'becomeCandidate',
  'pre-candidate': 'becomePreCandidate',
  follower: 'becomeFollower',
} as const;

export interface Role {
  readonly role: keyof typeof roleEvents;
  readonly term: number;
  readonly shard?: string | undefined;
}

export interface EventSources {
  readonly patterns: readonly Pattern[];
  /** The keys of the patterns whose events come through `report`, and not from lines. */
  readonly reported?: readonly string[];
  readonly mapped?: readonly Mapped[];
  /** Only without `events.messages`: see `unmappedIn`. */
  readonly unmapped?: TrafficSettings | undefined;
  readonly skipRules?: readonly string[] | undefined;
  readonly confirmedRules?: readonly string[] | undefined;
  /** Whether the events of messages neither trigger faults nor tell who leads. */
  readonly onlyChecksMessages?: boolean;
  /** Where they are declared. */
  readonly file?: string | undefined;
  readonly toleratesMinority?: boolean;
  /** Whether leaders are reported through `changed`, so that polls record none. */
  readonly parsesRoles?: boolean;
}

export interface RecorderOptions extends EventSources {
  /** See `LogEvent`. */
  readonly persistMs?: number;
  /** The clock of the traces. */
  readonly nowNs?: () => number;
  openTrace(node: string, incarnation: number): TraceWriter;
}

interface Leadership {
  readonly node: string;
  /** A count of leaderships if the log has no plain number. */
  readonly term: number;
  readonly shard: string | undefined;
  readonly lastBallot: string;
}

const declaredPattern = memoizedByIdentity((pattern: Pattern): DeclaredPattern => {
  const { key, event, isOptional, isPreset } = pattern;
  return [
    key,
    event.ev,
    { invariants: invariantsOf(pattern, invariantName), isOptional, isPreset },
  ];
});

const declaredMapping = memoizedByIdentity((mapped: Mapped): DeclaredPattern => {
  const invariants = yieldOf(mapped).invariants.map(invariantName);
  return [mapped.key, '', { invariants, isOptional: mapped.isOptional, isPreset: false }];
});

const leadPolicyOf = ({ mapped, confirmedRules, skipRules }: EventSources): LeadPolicy => ({
  isInferred: mapped?.[0]?.isInferred === true,
  confirmed: confirmedRules ?? [],
  skipped: skipRules ?? [],
});

/** A trace never keeps or changes the object that it gets, so that needs no copy. */
type Fields = Matched & Readonly<Record<string, unknown>>;

export class EventRecorder {
  readonly logsLeaders: boolean;
  /** By event. */
  readonly matches = new Map<string, PatternMatches>();
  readonly progress = new Map<string, NodeProgress>();
  readonly #options: RecorderOptions;
  readonly #ofLines: readonly Pattern[];
  readonly #reported: ReadonlyMap<string, Matched>;
  /** The events that have a pattern. */
  readonly #ofPatterns: ReadonlySet<string>;
  readonly #traces = new Map<string, TraceWriter>();
  readonly #starts = new Map<string, number>();
  /** By node: the term in which polls saw it lead. */
  readonly #polled = new Map<string, number>();
  /** By group: who leads according to the logs, the newest first. */
  readonly #logged = new Map<string | undefined, Leadership[]>();
  /** By node and group. It orders leaders whose lines have no term. */
  readonly #lastBallots = new Map<string, string>();
  /** By node: its last report through `changed`. */
  readonly #parsed = new Map<string, string>();
  readonly #splices = new Splices();
  #lastPolledTerm = 0;
  #reader: MessageReader | undefined;
  #sentElections = 0;

  constructor(options: RecorderOptions) {
    const { patterns, reported = [] } = options;
    this.#options = options;
    this.#ofLines = patterns.filter(({ key }) => !reported.includes(key));
    this.#reported = new Map(
      patterns.filter(({ key }) => reported.includes(key)).map(({ key, event }) => [key, event]),
    );
    this.#ofPatterns = new Set(patterns.map(({ event }) => event.ev));
    this.logsLeaders = hasPattern(options.patterns, 'leader');
  }

  /** Returns the node's incarnation number. */
  started(node: string): number {
    const { patterns, mapped = [], persistMs } = this.#options;
    const incarnation = (this.#starts.get(node) ?? 0) + 1;
    this.#starts.set(node, incarnation);
    this.#polled.delete(node);
    this.#parsed.delete(node);
    this.#reader?.started(node);
    for (const group of this.#logged.keys()) this.#depose(group, (one) => one.node === node);
    this.#traces.get(node)?.close();
    const trace = this.#options.openTrace(node, incarnation);
    this.#traces.set(node, trace);
    const declared = [...patterns.map(declaredPattern), ...mapped.map(declaredMapping)];
    const leadPolicy = leadPolicyOf(this.#options);
    trace.event({ ev: 'started', ...(declared.length > 0 && { persistMs, declared, leadPolicy }) });
    if (mapped.length > 0 && this.#reader === undefined)
      trace.event({
        ev: 'messagesRead',
        summary: { mappings: {}, types: [], undecoded: [], isUnread: true },
      });
    return incarnation;
  }

  /** Call it before the node is asked to join, to leave or to change its role. */
  reconfigure(node: string): void {
    this.#reader?.reconfigure(node);
  }

  /** See `MessageReader`. */
  isCaughtUp(node: string): boolean {
    return this.#reader?.isCaughtUp(node) === true;
  }

  hasStarted(node: string): boolean {
    return this.#starts.has(node);
  }

  /** A complete line of the node's current process. */
  line(node: string, text: string, origin?: Pick<LogEvent, 'lateNs' | 'source'>): void {
    if (this.#splices.isProof(node, text)) this.#traces.get(node)?.event({ ev: 'spliced' });
    const rejection = rejectionIn(text) ?? repeatIn(text);
    if (rejection) return this.#record(node, rejection, origin);
    const events = eventsIn(this.#ofLines, text, (ev, ending) =>
      this.#splices.isSuspect(node, ev, ending),
    );
    for (const event of events) this.#record(node, event, origin);
  }

  /** An event that needs no parsing. `line` describes it to people, and to the other patterns. */
  report(node: string, key: string, captured: Captured, line: string): void {
    const common = this.#reported.get(key);
    if (common !== undefined) this.#record(node, Object.assign({}, common, { line }, captured));
    if (this.#ofLines.length > 0) this.line(node, line);
  }

  #record(node: string, event: Matched, origin?: Pick<LogEvent, 'lateNs' | 'source'>): void {
    const { ev, ballot, group } = event;
    const { count = 0, first = { node, ...event } } = this.matches.get(ev) ?? {};
    this.matches.set(ev, { count: count + 1, first });
    noteProgress(this.progress, node, event);
    if (ev === 'apply' || ev === 'snapshotInstalled')
      this.#reader?.applied(node, Number(event.index), group);
    if (ballot !== undefined) this.#lastBallots.set(`${node} ${group}`, ballot);
    const role = ev === roleEvents.leader ? this.#elect(node, event, count + 1) : undefined;
    if (ev === roleEvents.follower || ev === roleEvents.candidate) {
      this.#depose(group, (one) => one.node === node);
    }
    const fields = role || origin ? { ...event, ...role, ...origin } : event;
    this.#traces.get(node)?.event(fields as Fields);
  }

  /** Call it before the nodes start. Undefined if no messages are mapped. */
  readMessages(): MessageSink | undefined {
    const { mapped = [] } = this.#options;
    if (mapped.length === 0) return undefined;
    const reader = new MessageReader(
      mapped,
      (node, event) => this.#sent(node, event),
      this.#options,
    );
    this.#reader = reader;
    return (message) => reader.read(message);
  }

  /** Records what the mappings matched, after the last message. */
  endMessages(undecoded: readonly string[] = []): void {
    const summary = this.#reader?.summary(undecoded, this.#options.file);
    const [trace] = this.#traces.values();
    if (summary !== undefined) trace?.event({ ev: 'messagesRead', summary });
  }

  /** Whether messages tell who leads. A leader without peers sends none. */
  get readsLeaders(): boolean {
    const { mapped = [], parsesRoles, onlyChecksMessages } = this.#options;
    if (parsesRoles || onlyChecksMessages) return false;
    return this.#reader !== undefined && this.#starts.size > 1 && showsLeaders(mapped);
  }

  #sent(node: string, event: Matched): void {
    const { ev, ballot = '', group } = event;
    const { parsesRoles, onlyChecksMessages } = this.#options;
    const trace = this.#traces.get(node);
    const isRole = ev === roleEvents.leader || ev === roleEvents.candidate;
    if (onlyChecksMessages || (isRole && parsesRoles) || this.#ofPatterns.has(ev))
      return trace?.event(Object.assign(event as Fields, { isSecondary: true }));
    if (this.logsLeaders || !this.readsLeaders) return trace?.event(event as Fields);
    if (ev === 'voteGranted' || ev === 'termReported') {
      const ended = this.#depose(
        group,
        (one) => one.node === node && precedes(one.lastBallot, ballot),
      );
      if (ended.length > 0) trace?.event({ ev: 'stepDown', group });
    }
    if (ev !== roleEvents.leader) return trace?.event(event as Fields);
    this.#lastBallots.set(`${node} ${group}`, ballot);
    trace?.event({ ...event, ...this.#elect(node, event, ++this.#sentElections) });
  }

  /** A role change from the adapter's `roleIn`. Patterns take precedence. */
  changed(node: string, { role, term, shard }: Role): void {
    const ev = roleEvents[role];
    const report = `${role} ${term} ${shard}`;
    const isRepeated = role === 'leader' && this.#parsed.get(node) === report;
    this.#parsed.set(node, report);
    if (isRepeated || this.#ofPatterns.has(ev)) return;
    this.#traces.get(node)?.event({ ev, term, shard });
  }

  /** Returns the node's term or, if it reports none, a count of the observed leaderships. */
  polled(node: string, status: { readonly leads: boolean } & Partial<Omit<Role, 'role'>>): number {
    const { leads, term, shard } = status;
    const known = this.#polled.get(node);
    const trace =
      this.logsLeaders || this.readsLeaders || this.#options.parsesRoles
        ? undefined
        : this.#traces.get(node);
    if (leads && (known === undefined || (term ?? known) !== known)) {
      this.#lastPolledTerm = term ?? this.#lastPolledTerm + 1;
      this.#polled.set(node, this.#lastPolledTerm);
      const counted = term === undefined && { isCounted: true };
      trace?.event({ ev: roleEvents.leader, term: this.#lastPolledTerm, ...counted, shard });
    }
    if (!leads && known !== undefined) {
      this.#polled.delete(node);
      trace?.event({ ev: roleEvents.follower, term: known });
    }
    return term ?? this.#polled.get(node) ?? 0;
  }

  /** According to the logs, the newest of each group first. Includes nodes that are down. */
  leaderships(): readonly Leadership[] {
    return [...this.#logged.values()].flat();
  }

  leaders(): string[] {
    return [...new Set(this.leaderships().map(({ node }) => node))];
  }

  close(): void {
    for (const trace of this.#traces.values()) trace.close();
  }

  /** Returns the fields from which reports draw the leadership. */
  #elect(node: string, { ballot = '', group }: Matched, count: number): object {
    const isNumber = /^\d{1,15}$/.test(ballot);
    const lastBallot = this.#lastBallots.get(`${node} ${group}`) ?? '';
    const own = { node, term: isNumber ? Number(ballot) : count, shard: group, lastBallot };
    this.#depose(group, (one) => one.node === node);
    if (!hasPattern(this.#options.patterns, 'follower')) {
      // Nothing else would ever end a leadership.
      for (const old of this.#depose(group, (one) => precedes(one.lastBallot, lastBallot))) {
        this.#traces.get(old.node)?.event({ ev: 'stepDown', group });
      }
    }
    const others = this.#logged.get(group) ?? [];
    const place = others.findLastIndex((one) => precedes(lastBallot, one.lastBallot)) + 1;
    this.#logged.set(group, others.toSpliced(place, 0, own));
    return { term: own.term, ...(!isNumber && { isCounted: true }), shard: group };
  }

  #depose(group: string | undefined, ends: (one: Leadership) => boolean): Leadership[] {
    const all = this.#logged.get(group) ?? [];
    this.#logged.set(
      group,
      all.filter((one) => !ends(one)),
    );
    return all.filter(ends);
  }
}
