/**
 * What the nodes have applied, or covered by a snapshot. A node may learn that an entry is chosen
 * by counting its own copy, which no message need show.
 *
 * A faulty node also applies what it wrongly commits. So this only adds the node itself to a
 * quorum, and never replaces one.
 */

export class Applied {
  /** By node. A restart does not lower it, because a node need not report what it recovers. */
  readonly #highest = new Map<string, number>();

  raise(node: string, index: number): void {
    if (index > (this.#highest.get(node) ?? -1)) this.#highest.set(node, index);
  }

  covers(node: string, index: number): boolean {
    return index <= (this.#highest.get(node) ?? -1);
  }
}
