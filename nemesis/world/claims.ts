/**
 * The effects that overlapping faults request on each resource: a link, process, clock or disk.
 * Only its owner can withdraw a claim.
 */

export class Claims<Effect> {
  /** By resource, then by owner. An empty list marks a withdrawal that has not been applied yet. */
  readonly #claims = new Map<string, Map<string, readonly Effect[]>>();
  readonly #onChange: ((resource: string, effects: readonly Effect[]) => void) | undefined;

  /**
   * `onChange` receives all claims on a resource after every `add` and `withdraw`, for worlds that
   * apply changes synchronously.
   */
  constructor(onChange?: (resource: string, effects: readonly Effect[]) => void) {
    this.#onChange = onChange;
  }

  /** All claims on the resource. */
  on(resource: string): readonly Effect[] {
    const claims = this.#claims.get(resource);
    // Called for every Maelstrom message, and `flat` is slow.
    return claims === undefined || claims.size === 0 ? [] : [...claims.values()].flat();
  }

  add(owner: string, resource: string, effect: Effect): void {
    const claims = this.#claims.get(resource) ?? new Map<string, readonly Effect[]>();
    claims.set(owner, [...(claims.get(owner) ?? []), effect]);
    this.#claims.set(resource, claims);
    this.#onChange?.(resource, this.on(resource));
  }

  /**
   * Removes the owner's claims on the resource that `isOld` selects, before an `add` replaces them.
   */
  drop(owner: string, resource: string, isOld: (effect: Effect) => boolean): void {
    const claims = this.#claims.get(resource);
    const kept = claims?.get(owner)?.filter((effect) => !isOld(effect));
    if (kept !== undefined) claims?.set(owner, kept);
  }

  /**
   * Withdraws all claims of the owner and returns their resources. It returns them again until
   * `finish`, so that a failed heal can be retried.
   */
  withdraw(owner: string): readonly string[] {
    const resources: string[] = [];
    for (const [resource, claims] of this.#claims) if (claims.has(owner)) resources.push(resource);
    for (const resource of resources) this.#claims.get(resource)?.set(owner, []);
    for (const resource of resources) this.#onChange?.(resource, this.on(resource));
    return resources;
  }

  /**
   * Marks the withdrawal as applied to the resource. A claim that was added in the meantime stays.
   */
  finish(owner: string, resource: string): void {
    const claims = this.#claims.get(resource);
    if (claims?.get(owner)?.length === 0) claims.delete(owner);
  }

  /** `withdraw` and `finish` together, for changes that cannot fail. */
  release(owner: string): readonly string[] {
    const resources = this.withdraw(owner);
    for (const resource of resources) this.finish(owner, resource);
    return resources;
  }
}
