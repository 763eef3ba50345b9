/** A protocol rule asks whether one message is justified by what its sender may have known. */

import type { ExcuseName } from '#packages/core/excuse';
import type { MessageKey, Step } from './step.ts';

/** Why a rule cannot decide. */
export type Doubt = 'voters' | 'terms';

/** A message that is evidence by the time at which it, or a duplicate of it, arrived. */
export interface Arrival {
  readonly step: Step;
  readonly timeNs: number;
  /** How many messages had been sent by then. */
  readonly after: number;
}

export interface Violation {
  readonly text: string;
  /** The earlier messages that prove it. */
  readonly evidence: readonly (Step | undefined)[];
  readonly arrivals?: readonly Arrival[];
  /** Set if the node counted only itself, which no fault-tolerant system of quorums allows. */
  readonly isAlone?: boolean;
}

/** Undefined if the message says nothing that the rule could contradict. */
export type Finding = 'holds' | Doubt | ExcuseName | Violation | undefined;

export interface RuleDescription {
  readonly name: string;
  /** The paper and its section. */
  readonly source: string;
  /** The mappings and fields that it needs, with `|` between alternatives. */
  readonly needs: readonly string[];
  /** A design without these fields has no use for the rule, and so does not lack it. */
  readonly appliesWith?: readonly string[];
  /** It concludes from the absence of these messages, so their mapping must have matched. */
  readonly counts?: MessageKey;
  /** How a wrong mapping could make a correct system appear to violate it. */
  readonly causes: readonly string[];
  /** Either a safe design that violates it, whose violations are then leads, or why none does. */
  readonly standing: { readonly safeDesign: string } | { readonly necessity: string };
}

/** A rule, or a variant of an invariant that the model itself notices. */
export interface Reported extends Pick<RuleDescription, 'name' | 'source' | 'standing'> {
  readonly variant?: string;
}

export interface ProtocolRule<State> extends RuleDescription {
  readonly on: readonly MessageKey[];
  /** Must not change the state. */
  check(step: Step, state: State): Finding;
}

/** Such as `2 of 5 voters (n1, n3)`. */
export const outOf = (nodes: readonly string[], voters: number): string =>
  `${nodes.length} of ${voters} voters (${nodes.toSorted().join(', ')})`;

export const otherQuorums: RuleDescription['standing'] = {
  safeDesign: 'flexible or weighted quorums may be smaller than a majority',
};

export const unknownVoters =
  'Some of the nodes are no voters, or the system changes its membership by itself.';
