/**
 * What the nodes of all groups may have learned outside the mapped messages. A message that no
 * mapping explains may carry the votes and acknowledgements that its sender could have made, and
 * whatever is committed. Rules see such messages only in `assuming`, so each use is on record.
 */

/** The latest unmapped message that has arrived. */
interface Unmapped {
  readonly number: number;
  readonly type: string;
}

export class Uncertainty {
  /** If so, no quorum is larger than a majority. */
  readonly toleratesMinority: boolean;
  /** The nodes that were asked to join, to leave or to change their role. */
  readonly reconfigured = new Set<string>();
  /** Why a message of an unknown type was not decoded. It may have been any message. */
  undecoded: string | undefined;
  /** By receiver and sender. The empty sender stands for all. */
  readonly #latest = new Map<string, Map<string, Unmapped>>();
  /** Within `assuming`: the types that were relied on. */
  #assumed: Set<string> | undefined;

  constructor(toleratesMinority: boolean) {
    this.toleratesMinority = toleratesMinority;
  }

  /** A refusal is no vote or acknowledgement, but may tell what is chosen. */
  arrived(from: string, to: string, message: Unmapped, isRefusal: boolean): void {
    const latest = this.#latest.get(to) ?? new Map<string, Unmapped>();
    this.#latest.set(to, latest);
    for (const sender of isRefusal ? [''] : ['', from])
      if (message.number > (latest.get(sender)?.number ?? 0)) latest.set(sender, message);
  }

  /** Adds the types of the unmapped messages on which `work` relies to `types`. */
  assuming<T>(work: () => T, types = new Set<string>()): T {
    const outer = this.#assumed;
    this.#assumed = types;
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
    this.#assumed?.add(latest.type);
    return true;
  }
}
