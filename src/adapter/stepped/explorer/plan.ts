/** The actions that a policy has planned, and the faults that it has yet to heal. */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Action } from '../../../system-kind/episode.ts';
import type { ClientOperation } from './clients.ts';
import type { Dice } from './dice.ts';
import type { Message, WorldNode } from './node.ts';
import { beatMsOf } from './setup.ts';
import type { OperatorAction } from './witness.ts';
import type { World } from './world.ts';

interface Injected {
  readonly id: number;
  readonly kind: string;
  readonly untilMs: number;
}

export class Plan {
  readonly world: World;
  readonly dice: Dice;
  readonly beatMs: number;
  /** The direction of the rolling upgrade. */
  rollsBack = false;
  readonly #actions: Action[] = [];
  #injected: Injected[];

  constructor(world: World, dice: Dice) {
    this.world = world;
    this.dice = dice;
    this.beatMs = beatMsOf(world.setup);
    // A continuation inherits the faults that are in effect.
    const untilMs = world.elapsedMs + world.setup.electionTimeoutMs;
    this.#injected = [...world.faults.values()].map(({ id, spec }) => ({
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

  /** The nodes that have joined, and are not gone for good. */
  get nodes(): WorldNode[] {
    return this.world.nodes.filter((node) => node.starts > 0 && !node.isDecommissioned);
  }

  /** The nodes that believe that they lead, or else all. */
  get servers(): WorldNode[] {
    const leaders = this.world.nodes.filter((node) => node.role === 'leader');
    return leaders.length > 0 ? leaders : this.nodes;
  }

  allows(kind: string): boolean {
    return this.world.setup.episode.faults.includes(kind);
  }

  pass(beats: number): void {
    this.#actions.push({ do: 'time', id: this.world.nextId(), ms: beats * this.beatMs });
  }

  act(what: 'step' | 'sync' | 'decommission', { name: node }: WorldNode): void {
    this.#actions.push({ do: what, id: this.world.nextId(), node });
  }

  deliver({ from, to, by, nth, shape }: Message, isQueued = false): void {
    const id = this.world.nextId();
    const action: Action = { do: 'deliver', id, node: to.name, from: from.name, by, nth, shape };
    this.#actions.push(isQueued ? { ...action, queued: true } : action);
  }

  invoke({ name: node }: WorldNode, op: ClientOperation['op'], isQueued = false): void {
    const action = { do: 'invoke', id: this.world.nextId(), node, op } as Action & { do: 'invoke' };
    this.#actions.push(isQueued ? { ...action, queued: true } : action);
  }

  operate({ name: node }: WorldNode, f: OperatorAction['f'], subject: WorldNode): void {
    this.#actions.push({ do: 'operate', id: this.world.nextId(), node, f, subject: subject.name });
  }

  disconnect({ name: client }: WorldNode, { name: from }: WorldNode): void {
    this.#actions.push({ do: 'disconnect', id: this.world.nextId(), client, from });
  }

  disturb({ name: client }: WorldNode, by: 'crash' | 'pause' | 'clock', ms: number): void {
    const id = this.world.nextId();
    this.#actions.push({ do: 'disturb', id, client, by, ...(by !== 'crash' && { ms }) });
  }

  /** With 0 beats, it is healed at once. */
  inject(fault: FaultSpec, targets: readonly WorldNode[], beats = Infinity): void {
    const id = this.world.nextId();
    const untilMs = this.world.elapsedMs + beats * this.beatMs;
    this.#actions.push({ do: 'inject', id, fault, nodes: targets.map(({ name }) => name) });
    if (beats === 0) this.heal(id);
    else this.#injected.push({ id, kind: fault.kind, untilMs });
  }

  heal(of: number): void {
    this.#actions.push({ do: 'heal', id: this.world.nextId(), of });
  }

  /** Heals the faults of these kinds; by default all. */
  healAll(...kinds: readonly string[]): void {
    this.#healWhere(({ kind }) => kinds.length === 0 || kinds.includes(kind));
  }

  /** Heals the faults whose time is up at `nowMs`. */
  healDue(nowMs: number): void {
    if (this.#injected.length > 0) this.#healWhere(({ untilMs }) => untilMs <= nowMs);
  }

  #healWhere(isOver: (fault: Injected) => boolean): void {
    for (const fault of this.#injected) if (isOver(fault)) this.heal(fault.id);
    this.#injected = this.#injected.filter((fault) => !isOver(fault));
  }
}
