/** The interface of a fault. Each fault is one file. */

import type { z } from 'zod';
import type { AffectedLinks } from '#packages/core/metrics/connectivity';
import type { StorageEffect } from '#packages/core/metrics/faults';
import type { Observation } from '#packages/core/observation';
import type { Random } from '#packages/core/random/random';
import type { Quantity } from './quantity.ts';
import type { Clock } from './schedule/clock.ts';
import type { ActiveFault, Harm } from './schedule/harm.ts';
import type { Node, NodePart, World } from './world/world.ts';

/** The context of one injection of a fault. */
export interface Firing {
  /**
   * Unique within the run. Pass it with every change to the world, so that healing undoes exactly
   * these changes.
   */
  readonly owner: string;
  /** The nodes that the entry's target resolved to. Never empty. */
  readonly targets: readonly Node[];
  readonly world: World;
  /** Seeded by the run's seed and the entry's index. */
  readonly random: Random;
  /** The other active faults. For example, a node that one of them has killed cannot be paused. */
  readonly others: readonly ActiveFault[];
}

/**
 * The ongoing activity of a fault, such as cutting and healing a link in turn. It must return soon
 * after the signal is aborted, which happens before the heal, and reject if it cannot sustain the
 * effect. Its result is recorded in the history; a result with `noEffect`, a reason, makes the
 * fault count as skipped.
 */
export type During = (clock: Clock, signal: AbortSignal) => Promise<unknown>;

/**
 * Called once, after the heal. Says what the fault reached, such as the disk calls that failed, or
 * why it reached nothing.
 */
export type Observe = () => Observation | Promise<Observation>;

export type Injected =
  /**
   * The fault took effect. `detail` is the evidence for the history, such as the killed processes.
   * `hit` lists the affected nodes if they differ from the targets. `drawn` holds parameters that
   * were decided at injection, for reports.
   */
  | {
      readonly kind: 'installed';
      readonly detail: unknown;
      readonly drawn?: Readonly<Record<string, unknown>>;
      readonly hit?: readonly Node[];
      /** For the liveness check, if it acts on links. */
      readonly affected?: AffectedLinks;
      readonly during?: During;
      /** If omitted, the injection itself counts as evidence. */
      readonly observe?: Observe;
    }
  /** The fault cannot apply at present, and has changed nothing. This is not a failure. */
  | { readonly kind: 'skipped'; readonly reason: string };

/** The result of a shipped fault, which must say what it observed. */
export type Observed =
  | (Extract<Injected, { kind: 'installed' }> & { readonly observe: Observe })
  | Extract<Injected, { kind: 'skipped' }>;

/** A combination of parameters and target that generated schedules may use. */
export interface Plan<Parameters = unknown> {
  readonly parameters: Parameters;
  readonly target: string;
  /** A positive integer. Plans with more weight tend to be chosen earlier. */
  readonly weight: number;
  /** How often it is used per round through the fault's plans. Default: 1. */
  readonly copies?: number;
}

/** What is known about a fault before it is injected. */
export interface Aim {
  readonly targets: readonly Node[];
  /** All current members. */
  readonly nodes: readonly Node[];
  /** Yields the same sequence as the `random` that `inject` receives. */
  readonly random: Random;
}

/** The subject of a sentence in a report: `the leader (n3)`, `n1 and n2`. */
export interface Subject {
  readonly who: string;
  readonly isOne: boolean;
  /** Known to be partitioned from every majority. */
  readonly isCutOff?: boolean;
}

/** The fill pattern of a fault in charts, so that they do not rely on colour alone. */
export type Texture = 'cross' | 'diagonal' | 'upright' | 'dots';

/** The categories by which a campaign combines faults. */
export type FaultGroup = 'cuts' | 'links' | 'processes' | 'clocks' | 'disks' | 'operations';

/**
 * A kind of fault. `inject` resolves once the effect is verified, and rejects if it fails. `heal`
 * resolves once all changes made under `firing.owner` are undone; it may be called twice, or
 * without an injection.
 */
export interface Fault<Parameters = unknown> {
  readonly kind: string;
  /** One line for `dissent list`. */
  readonly summary: string;
  /**
   * Validates a schedule entry's `fault` object. Its defaults apply if the entry gives only the
   * kind.
   */
  readonly schema: z.ZodType<Parameters>;
  /** The environments that support it. Default: both. */
  readonly worlds?: readonly ('real' | 'sim')[];
  /**
   * The part of a node that it needs besides links and processes. Containers and remote hosts do
   * not expose every part.
   */
  readonly part?: NodePart;
  /**
   * A campaign runs the faults of a group together. Faults without a group form one of their own.
   */
  readonly group?: FaultGroup;
  /** Most bugs need a fault of this severity, so half of all generated tests include one. */
  readonly isGrave?: true;
  /** The state of an affected node in charts, such as `killed`. Default: the kind. */
  readonly state?: string;
  /** Default: `dots`. */
  readonly texture?: Texture;
  /** Its targets do not execute while it is active, which diagrams of a run already show. */
  readonly stopsNodes?: true;
  /** Default: `erases`, which exempts its targets from the invariants on a node's own log lines. */
  storageEffect?(parameters: Partial<Parameters>): StorageEffect;
  /**
   * Describes the fault for reports, without a time or a full stop: `the leader (n3) is paused`.
   * Default: the kind and the targets. `parameters` is empty if the sentence covers several
   * injections, as in a comparison.
   */
  sentence?(subject: Subject, parameters: Partial<Parameters>): string;
  /**
   * The cluster performs it on request. `all` and hunts include it only for systems that declare
   * support.
   */
  readonly onRequest?: true;
  /** The magnitude that `dissent sweep` varies. If omitted, the fault cannot be swept. */
  readonly quantity?: Quantity<Parameters>;
  /** The most spare nodes that it needs for this number of targets. Default: 0. */
  spares?(parameters: Parameters, targets: number): number;
  /** It exceeds the usual failure model, so `all` excludes it and it must be requested by name. */
  readonly onlyByName?: true;
  /**
   * The choices for generated schedules, which use every plan before they repeat one. For given
   * nodes, the number and order of the plans must not depend on `random`, which only chooses their
   * parameters.
   */
  plans(nodes: readonly Node[], random: Random): readonly Plan<Parameters>[];
  /**
   * The nodes that it stops and the links that it cuts, for the targets `quorum-safe` and
   * `quorum-losing`. Default: none.
   */
  harms?(parameters: Parameters, aim: Aim): readonly Harm[];
  /** The nodes that the parameters name. Validation checks that they are members. */
  names?(parameters: Parameters): readonly Node[];
  inject(parameters: Parameters, firing: Firing): Promise<Injected>;
  heal(parameters: Parameters, firing: Firing): Promise<void>;
}

/** The registry accepts only these. */
export interface ShippedFault<Parameters = unknown> extends Fault<Parameters> {
  inject(parameters: Parameters, firing: Firing): Promise<Observed>;
}
