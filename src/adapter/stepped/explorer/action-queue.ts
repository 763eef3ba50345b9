/**
 * The queue of actions that a policy has planned but not yet executed. The queue also tracks the
 * faults that the policy has injected, so that it can heal them when they expire.
 *
 * A policy is whatever chooses an episode's actions, such as the random adversary. Durations are in
 * beats, which are tenths of an election timeout.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Action } from '../../../system-kind/episode.ts';
import type { ClientOperation } from './clients.ts';
import type { EpisodeNode, Message } from './node.ts';
import type { OperatorAction } from './observer.ts';
import type { Rng } from './rng.ts';
import { beatMsOf } from './setup.ts';
import type { EpisodeState } from './state.ts';

interface Injected {
  readonly id: number;
  readonly kind: string;
  readonly untilMs: number;
}

export class ActionQueue {
  readonly state: EpisodeState;
  readonly rng: Rng;
  readonly beatMs: number;
  /** Whether the rolling upgrade currently moves nodes back to their original build. */
  rollsBack = false;
  readonly #actions: Action[] = [];
  #injected: Injected[];

  constructor(state: EpisodeState, rng: Rng) {
    this.state = state;
    this.rng = rng;
    this.beatMs = beatMsOf(state.setup);
    // A continuation inherits the faults that are in effect, and heals them after one election
    // timeout.
    const untilMs = state.elapsedMs + state.setup.electionTimeoutMs;
    this.#injected = [...state.faults.values()].map(({ id, spec }) => ({
      id,
      kind: spec.kind,
      untilMs,
    }));
  }

  get length(): number {
    return this.#actions.length;
  }

  take(): Action | undefined {
    return this.#actions.shift();
  }

  /** The nodes that have started at least once and have not been decommissioned. */
  get nodes(): EpisodeNode[] {
    return this.state.nodes.filter((node) => node.starts > 0 && !node.isDecommissioned);
  }

  /**
   * The usual targets of requests: the nodes that claim to lead, or all of `nodes` if none does.
   */
  get servers(): EpisodeNode[] {
    const leaders = this.state.nodes.filter((node) => node.role === 'leader');
    return leaders.length > 0 ? leaders : this.nodes;
  }

  allows(kind: string): boolean {
    return this.state.setup.episode.faults.includes(kind);
  }

  /** Plans an action that advances the time by `beats`. */
  pass(beats: number): void {
    this.#actions.push({ do: 'time', id: this.state.nextId(), ms: beats * this.beatMs });
  }

  act(what: 'step' | 'sync' | 'decommission', { name: node }: EpisodeNode): void {
    this.#actions.push({ do: what, id: this.state.nextId(), node });
  }

  deliver({ from, to, by, nth, shape }: Message, isQueued = false): void {
    const id = this.state.nextId();
    const action: Action = { do: 'deliver', id, node: to.name, from: from.name, by, nth, shape };
    this.#actions.push(isQueued ? { ...action, queued: true } : action);
  }

  invoke({ name: node }: EpisodeNode, op: ClientOperation['op'], isQueued = false): void {
    const action = { do: 'invoke', id: this.state.nextId(), node, op } as Action & { do: 'invoke' };
    this.#actions.push(isQueued ? { ...action, queued: true } : action);
  }

  operate({ name: node }: EpisodeNode, f: OperatorAction['f'], subject: EpisodeNode): void {
    this.#actions.push({ do: 'operate', id: this.state.nextId(), node, f, subject: subject.name });
  }

  disconnect({ name: client }: EpisodeNode, { name: from }: EpisodeNode): void {
    this.#actions.push({ do: 'disconnect', id: this.state.nextId(), client, from });
  }

  disturb({ name: client }: EpisodeNode, by: 'crash' | 'pause' | 'clock', ms: number): void {
    const id = this.state.nextId();
    this.#actions.push({ do: 'disturb', id, client, by, ...(by !== 'crash' && { ms }) });
  }

  /** Plans a fault that lasts for `beats`. A fault of 0 beats is healed by the very next action. */
  inject(fault: FaultSpec, targets: readonly EpisodeNode[], beats = Infinity): void {
    const id = this.state.nextId();
    const untilMs = this.state.elapsedMs + beats * this.beatMs;
    this.#actions.push({ do: 'inject', id, fault, nodes: targets.map(({ name }) => name) });
    if (beats === 0) this.heal(id);
    else this.#injected.push({ id, kind: fault.kind, untilMs });
  }

  heal(of: number): void {
    this.#actions.push({ do: 'heal', id: this.state.nextId(), of });
  }

  /** Heals the faults of the given kinds, or all faults if no kind is given. */
  healAll(...kinds: readonly string[]): void {
    this.#healWhere(({ kind }) => kinds.length === 0 || kinds.includes(kind));
  }

  /** Heals the faults that have expired by `nowMs`. */
  healDue(nowMs: number): void {
    if (this.#injected.length > 0) this.#healWhere(({ untilMs }) => untilMs <= nowMs);
  }

  #healWhere(isOver: (fault: Injected) => boolean): void {
    for (const fault of this.#injected) if (isOver(fault)) this.heal(fault.id);
    this.#injected = this.#injected.filter((fault) => !isOver(fault));
  }
}
