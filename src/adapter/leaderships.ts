/** Records leadership changes for reports, from the nodes' logs or else from status polls. */

import { openTrace, type TraceWriter } from '#packages/core/trace-writer';
import type { NodePlan } from '../cluster/plan.ts';
import type { RoleChange, Status } from './system.ts';

export interface UserView {
  readonly role: 'leader' | 'follower';
  /** If nodes report no terms, this counts the observed leaderships. */
  readonly term: number;
  readonly shard?: string | undefined;
  readonly status: Status;
}

export const roleEvents: Readonly<Record<RoleChange['role'], string>> = {
  leader: 'becomeLeader',
  candidate: 'becomeCandidate',
  'pre-candidate': 'becomePreCandidate',
  follower: 'becomeFollower',
};

export class Leaderships {
  readonly #isLogged: boolean;
  readonly #traces = new Map<string, TraceWriter>();
  readonly #terms = new Map<string, number>();
  readonly #starts = new Map<string, number>();
  #lastTerm = 0;

  /** `isLogged`: role changes come from the logs through `changed`, so polls record none. */
  constructor(isLogged: boolean) {
    this.#isLogged = isLogged;
  }

  /** Returns the node's incarnation number. */
  started({ node, traceFile }: Pick<NodePlan, 'node' | 'traceFile'>, trace: boolean): number {
    const incarnation = (this.#starts.get(node) ?? 0) + 1;
    this.#starts.set(node, incarnation);
    this.#terms.delete(node);
    if (trace) this.#trace(node, traceFile, incarnation);
    return incarnation;
  }

  hasStarted(node: string): boolean {
    return this.#starts.has(node);
  }

  /** `isCounted`: the node reported no term, so reports must not show this one. */
  changed(node: string, { role, term, shard }: RoleChange, isCounted = false): void {
    const marks = { ...(isCounted && { isCounted }), ...(shard !== undefined && { shard }) };
    this.#traces.get(node)?.event({ ev: roleEvents[role], term, ...marks });
  }

  observe(node: string, status: Status): UserView {
    const { leads, shard } = status;
    const known = this.#terms.get(node);
    if (leads && (known === undefined || (status.term ?? known) !== known)) {
      this.#lastTerm = status.term ?? this.#lastTerm + 1;
      this.#terms.set(node, this.#lastTerm);
      this.#recordPolled(
        node,
        { role: 'leader', term: this.#lastTerm, shard },
        status.term === undefined,
      );
    }
    if (!leads && known !== undefined) {
      this.#terms.delete(node);
      this.#recordPolled(node, { role: 'follower', term: known });
    }
    const term = status.term ?? this.#terms.get(node) ?? 0;
    return { role: leads ? 'leader' : 'follower', term, shard, status };
  }

  close(): void {
    for (const trace of this.#traces.values()) trace.close();
  }

  #recordPolled(node: string, change: RoleChange, isCounted = false): void {
    if (!this.#isLogged) this.changed(node, change, isCounted);
  }

  #trace(node: string, traceFile: string, incarnation: number): void {
    this.#traces.get(node)?.close();
    const trace = openTrace(traceFile, node, incarnation);
    trace.event({ ev: 'started' });
    this.#traces.set(node, trace);
  }
}
