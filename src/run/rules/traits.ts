/**
 * The traits of a system that decide what may be required of it. Each is declared, or inferred here
 * from the records of one run; rules and probes infer nothing themselves.
 */

import { readsOnlyFromLeader } from '#checkers/eventual/leader-only';
import { keysOf } from '#checkers/lost-writes/accesses';
import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { beforeFaults, isRedirected, responderOf } from '#packages/core/history/responders';
import { getOrCreate } from '#packages/core/maps';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { Trait } from '#reports/run/results';
import { systems } from '../../systems/index.ts';
import { workloadOf } from '../folder/recorded.ts';
import { nodesOf } from '../spec/build-spec.ts';
import type { TestSpec } from '../spec/spec.ts';
import { type DeclaredTraits, type ProbeRecord, recordsOf, requestsOf } from './probes.ts';

export interface Records {
  readonly spec: TestSpec;
  readonly history: History;
  readonly probes: readonly ProbeRecord[];
}

/** The nodes that serve a kind of request themselves, instead of refusing or redirecting it. */
export type Servers = 'every node' | 'several nodes' | 'the leader' | 'unknown nodes';

function hasOneServer(requests: readonly Pair[]): boolean {
  const served = requests.filter(({ completion }) => completion?.type === 'ok');
  return served.some(isRedirected) && new Set(served.map(responderOf)).size === 1;
}

/** Whether every node served its own clients, and two the same keys, which rules out shards. */
function allNodesServed(
  early: readonly Pair[],
  nodes: readonly string[],
  settledNs: number,
): boolean {
  // Successive leaders would not get this far without a redirect or an error.
  const end = early.findIndex((pair) => isRedirected(pair) || pair.completion?.type !== 'ok');
  // Until the first election has settled, each node may believe that it leads.
  const { invoke, completion } = early[end] ?? {};
  if (invoke && completion && invoke.time < settledNs) {
    if (hasOneServer(early.filter((pair) => pair.invoke.index > completion.index))) return false;
  }
  const direct = end < 0 ? early : early.slice(0, end);
  const byKeys = Map.groupBy(direct, ({ invoke }) => keysOf(invoke).join());
  return (
    new Set(nodes).isSubsetOf(new Set(direct.map(responderOf))) &&
    byKeys.entries().some(([keys, same]) => keys !== '' && new Set(same.map(responderOf)).size > 1)
  );
}

/** Only a consensus protocol has these events. */
const electionEvents = ['candidate', 'vote', 'promise', 'messages.vote', 'messages.promise'];

const holdsElections = ({ system, systemOptions, world }: TestSpec): boolean =>
  systems
    .get(system)
    ?.events?.(systemOptions, world)
    .declared.some(({ key, isPreset }) => isPreset || electionEvents.includes(key)) === true;

/**
 * Returns which node failures the system tolerates. A user's system must survive those of a
 * minority unless it declares otherwise. The result is undefined for a shipped system without
 * elections, whose tolerance depends on its options.
 */
export function toleranceOf(spec: TestSpec): DeclaredTraits['tolerance'] {
  const value = systems.get(spec.system)?.tolerates?.(spec.systemOptions);
  if (value !== undefined) return { value, isDeclared: true };
  const isUsers = spec.systemFile !== undefined || spec.system === 'maelstrom';
  return isUsers || holdsElections(spec) ? { value: 'minority', isDeclared: false } : undefined;
}

/** One node, another, and the first again. */
const alternations = 3;

/**
 * What may be required of a system, as declared or as inferred from one run. Traits are resolved on
 * demand, because most tests of a hunt need none. `probes` may grow.
 */
export class Traits {
  readonly #records: Records;
  readonly #beforeFaults = new Map<boolean, Servers>();

  constructor(records: Records) {
    this.#records = records;
  }

  get declared(): Partial<DeclaredTraits> {
    return recordsOf(this.#records.probes, 'start')[0]?.declared ?? {};
  }

  /** As recorded, unless the run ended before its probes. */
  get tolerance(): DeclaredTraits['tolerance'] {
    const { spec, probes } = this.#records;
    if (probes.length > 0) return this.declared.tolerance;
    const value = systems.get(spec.system)?.tolerates?.(spec.systemOptions);
    return value === undefined ? undefined : { value, isDeclared: true };
  }

  /**
   * For the end of a message that blames the system for an outage. A system that holds elections is
   * designed for failover, so it is only told why that is required: a declaration could hide a bug.
   */
  get toleranceAdvice(): string {
    const { spec } = this.#records;
    const tolerance = this.tolerance ?? toleranceOf(spec);
    if (tolerance?.isDeclared) return '';
    if (spec.systemFile === undefined)
      return spec.system === 'maelstrom'
        ? '; if the nodes are not designed for that, set the system option `tolerates`'
        : '';
    return holdsElections(spec)
      ? '; `tolerates: minority` is inferred, because the adapter has the events of an election'
      : '; if it is not designed for that, declare `tolerates` in the adapter';
  }

  /**
   * Whether its design excuses a stall while these members are absent, even with a quorum. Without
   * a known leader, the primary is the first node.
   */
  excuses(absent: readonly string[], leader?: string): boolean {
    const { value = 'minority' } = this.tolerance ?? {};
    if (value === 'minority' || absent.length === 0) return false;
    if (value !== 'backups') return value === 'none' || absent.length > value;
    const { spec, history } = this.#records;
    const primary = leader ?? faultWindowsOf(history).findLast((one) => one.leader)?.leader;
    return absent.includes(primary ?? nodesOf(spec)[0] ?? '');
  }

  serversOf(isRead: boolean): Servers {
    if (this.#isLeaderOnly(isRead)) return 'the leader';
    const early = getOrCreate(this.#beforeFaults, isRead, () => this.#serversBeforeFaults(isRead));
    const served = requestsOf(this.#records.probes, 'alternation').filter(
      (one) => one.isRead === isRead && one.outcome === 'served',
    );
    return early !== 'every node' && served.length >= alternations ? 'several nodes' : early;
  }

  /**
   * The nodes whose clients had a write `f` acknowledged, and those whose clients had only definite
   * failures. Without redirects, as in Maelstrom, the latter are the followers of a fixed leader.
   */
  writersOf(f: string): { readonly accepting: string[]; readonly rejecting: string[] } {
    const writes = pairs(this.#records.history).filter(
      ({ invoke }) => invoke.f === f && !isReadOnly(invoke),
    );
    const byNode = [...Map.groupBy(writes, ({ invoke }) => invoke.node ?? '')];
    const where = (holds: (own: Pair[]) => boolean): string[] =>
      byNode.flatMap(([node, own]) => (holds(own) ? node : []));
    return {
      accepting: where((own) => own.some(({ completion }) => completion?.type === 'ok')),
      rejecting: where((own) => own.every(({ completion }) => completion?.type === 'fail')),
    };
  }

  /** For summaries and reports. Empty for a single node, or if the run recorded no probes. */
  list(): readonly Trait[] {
    const { reportsCommits } = this.declared;
    if (reportsCommits === undefined || this.#records.spec.nodes === 1) return [];
    const servers = (name: string, isRead: boolean): Trait => ({
      name,
      value: this.serversOf(isRead),
      isDeclared: this.#isLeaderOnly(isRead),
    });
    const commits = reportsCommits ? 'reported' : 'not reported';
    const { value = 'unknown', isDeclared = false } = this.tolerance ?? {};
    return [
      { name: 'tolerates', value: String(value), isDeclared },
      servers('reads at', true),
      servers('writes at', false),
      { name: 'commit index', value: commits, isDeclared: false },
    ];
  }

  #isLeaderOnly(isRead: boolean): boolean {
    const { leaderOnly } = this.declared;
    return leaderOnly === 'all' || (leaderOnly === 'writes' && !isRead);
  }

  #serversBeforeFaults(isRead: boolean): Servers {
    const { spec, history, probes } = this.#records;
    const [write] = workloadOf({ spec }).repeatableWrites ?? [];
    const early = beforeFaults(history).filter(({ invoke }) =>
      isReadOnly(invoke) ? isRead : !isRead && invoke.f === write,
    );
    const settledNs = 1e6 * (systems.get(spec.system)?.electionTimeoutMs(spec.systemOptions) ?? 0);
    if (allNodesServed(early, recordsOf(probes, 'start')[0]?.nodes ?? [], settledNs))
      return 'every node';
    const isLeaderOnly = isRead ? readsOnlyFromLeader(history) : hasOneServer(early);
    return isLeaderOnly ? 'the leader' : 'unknown nodes';
  }
}
