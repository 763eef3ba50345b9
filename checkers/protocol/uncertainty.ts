/**
 * What the nodes of all groups may have learned outside the mapped messages. A message that no
 * mapping explains may carry the votes and acknowledgements that its sender could have made, and
 * whatever is committed. Rules see such messages only in `assuming`, so each use is on record.
 */

import { type Excuse, type ExcuseName, excuse } from '#packages/core/excuse';

/** The latest unmapped message that has arrived. */
interface Unmapped {
  readonly number: number;
  readonly type: string;
}

const nobody: ReadonlySet<string> = new Set();

export class Uncertainty {
  /** If so, no quorum is larger than a majority. */
  readonly toleratesMinority: boolean;
  /** Whether a mapping would match a follower's rejection of an append. */
  readonly seesRejections: boolean;
  /** Whether a heartbeat's `prevTerm` proves an entry that no other message has shown. */
  readonly trustsHeartbeats: boolean;
  /** While it is set, `reconfigured` is empty. */
  assumesFixedMembers = false;
  /** Why a message of an unknown type was not decoded. It may have been any message. */
  undecoded: string | undefined;
  /** By receiver and sender. The empty sender stands for all. */
  readonly #latest = new Map<string, Map<string, Unmapped>>();
  readonly #reconfigured = new Set<string>();
  /** Within `assuming`: what was relied on. */
  #assumed: Map<string, Excuse> | undefined;

  constructor(toleratesMinority: boolean, seesRejections: boolean, trustsHeartbeats: boolean) {
    this.trustsHeartbeats = trustsHeartbeats;
    this.seesRejections = seesRejections;
    this.toleratesMinority = toleratesMinority;
  }

  /** The nodes that were asked to join, to leave or to change their role. */
  get reconfigured(): ReadonlySet<string> {
    return this.assumesFixedMembers ? nobody : this.#reconfigured;
  }

  get isAssuming(): boolean {
    return this.#assumed !== undefined;
  }

  reconfigure(node: string): void {
    this.#reconfigured.add(node);
  }

  /** A refusal is no vote or acknowledgement, but may tell what is chosen. */
  arrived(from: string, to: string, message: Unmapped, isRefusal: boolean): void {
    const latest = this.#latest.get(to) ?? new Map<string, Unmapped>();
    this.#latest.set(to, latest);
    for (const sender of isRefusal ? [''] : ['', from])
      if (message.number > (latest.get(sender)?.number ?? 0)) latest.set(sender, message);
  }

  /** Adds the excuses on which `work` relies to `assumed`. */
  assuming<T>(work: () => T, assumed = new Map<string, Excuse>()): T {
    const outer = this.#assumed;
    this.#assumed = assumed;
    const result = work();
    this.#assumed = outer;
    return result;
  }

  /**
   * Whether the node has received an unmapped message that was sent after the one of this number.
   */
  mayHaveHeard(node: string, since = Infinity, from = ''): boolean {
    const latest = this.#assumed && this.#latest.get(node)?.get(from);
    if (latest === undefined || latest.number <= since) return false;
    return this.assumes('unmapped-message', latest.type);
  }

  /** False outside `assuming`. */
  assumes(name: ExcuseName, ...subjects: string[]): boolean {
    this.#assumed?.set(`${name} ${subjects.join()}`, excuse(name, ...subjects));
    return this.isAssuming;
  }
}
