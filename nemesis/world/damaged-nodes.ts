/**
 * The nodes whose files were corrupted, which may never recover. A majority of intact members must
 * remain in the current configuration and in every pending one, or the test would exceed any
 * system's failure model.
 */

import type { Node } from '#nemesis/world/world';
import { minorityOf } from '#packages/core/quorum';
import { canMakeProgress, type Roles, uniformRoles } from '#packages/core/roles';
import type { MembersInForce } from './members-in-force.ts';

export class DamagedNodes {
  readonly #members: MembersInForce;
  readonly #rolesOf: (nodes: readonly Node[]) => Roles;
  readonly #nodes = new Set<Node>();

  constructor(members: MembersInForce, rolesOf: (nodes: readonly Node[]) => Roles = uniformRoles) {
    this.#members = members;
    this.#rolesOf = rolesOf;
  }

  has(node: Node): boolean {
    return this.#nodes.has(node);
  }

  add(node: Node): void {
    this.#nodes.add(node);
  }

  delete(node: Node): void {
    this.#nodes.delete(node);
  }

  /** Why the node must not be corrupted; undefined if it may be. */
  refusal(node: Node): string | undefined {
    if (!this.#members.possible.some((members) => members.includes(node))) return undefined;
    const most = Math.min(...this.#members.possible.map(({ length }) => minorityOf(length)));
    const keepsQuorum = this.#members.possible.every((members) => this.#keepsQuorum(members, node));
    if (this.has(node) || (this.#nodes.size < most && keepsQuorum)) return undefined;
    if (this.#nodes.size === 0)
      return `without the data of ${node} no majority of intact copies would be left`;
    return `the logs of ${[...this.#nodes].join(', ')} are damaged already: with that of ${node} no majority of intact copies would be left`;
  }

  /** Whether the intact members still form a quorum without this node. */
  #keepsQuorum(members: readonly Node[], without: Node): boolean {
    const intact = members.filter((node) => node !== without && !this.has(node));
    return canMakeProgress(intact, this.#rolesOf(members));
  }

  /** Why this configuration must not be adopted; undefined if it may be. */
  refusalOf(members: readonly Node[]): string | undefined {
    const damaged = members.filter((node) => this.has(node));
    const intact = members.filter((node) => !this.has(node));
    if (canMakeProgress(intact, this.#rolesOf(members))) return undefined;
    return `the logs of ${damaged.join(', ')} are damaged: of the members ${members.join(', ')} no majority would be intact`;
  }
}
