/**
 * Converts the faults of an episode, which an adversary chose while it ran, to the records and
 * history entries that a fault schedule would have produced. Checkers and reports therefore need
 * not know about episodes.
 */

import { faults as kinds } from '#nemesis/index';
import { linkText } from '#nemesis/links-around';
import type { FaultEvent, FaultOutcome, FaultRecord } from '#nemesis/schedule/player';
import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Strike } from '#nemesis/schedule/strikes';
import type { Observation } from '#packages/core/observation';

/** What is known of a fault when it is injected, or when the operator sends its request. */
export interface Begun {
  readonly spec: FaultSpec;
  /** The nodes at which it is aimed. */
  readonly resolved: readonly string[];
  readonly leader: string | undefined;
  readonly beginNs: number;
}

/** What is known of a fault or a request when it ends. */
export interface Ended {
  readonly outcome: FaultOutcome;
  /** When the fault took effect. The default is `beginNs`. */
  readonly startNs?: number;
  readonly endNs: number;
  /** The nodes that it has affected, if those are not its targets. */
  readonly hit?: readonly string[];
  readonly detail?: unknown;
  readonly cuts?: readonly { readonly from: string; readonly to: string }[];
  /** Which nodes it has made unavailable, and how. */
  readonly strike?:
    | { readonly kind: Strike['kind']; readonly nodes: readonly string[] }
    | undefined;
  readonly observation?: Observation;
}

export type Logged = Begun & Ended;

export function recordOf(fault: Logged, index: number): FaultRecord {
  const { spec, resolved, leader, beginNs, startNs = beginNs, endNs, outcome, detail, hit } = fault;
  // A partition with a list of `cuts` concerns links, and no particular node.
  const target = spec['cuts'] ? 'all' : resolved.join();
  const entry = {
    at: beginNs / 1e6,
    for: Math.max(1, (endNs - startNs) / 1e6),
    fault: spec,
    target,
  };
  const optionalFields = {
    ...(leader && { leader }),
    ...(hit && { hit }),
    ...(detail !== undefined && { detail }),
  };
  return { index, entry, resolved, ...optionalFields, startNs, endNs, outcome };
}

/** Returns the fault's entries in the history. */
export function eventsOf(fault: Logged, record: FaultRecord): FaultEvent[] {
  const { spec, beginNs, cuts = [], strike, observation } = fault;
  const { entry, index, startNs, endNs, ...result } = record;
  const [{ kind: f }, { target }] = [spec, entry];
  const request = { index, target, parameters: kinds.get(f)?.schema.parse(spec) };
  const affected = cuts.length > 0 && { affected: { links: cuts.map(linkText), isCut: true } };
  const injection: FaultEvent[] = [
    { type: 'invoke', f, timeNs: beginNs, value: request },
    { type: 'info', f, timeNs: startNs, value: { ...request, ...result, ...affected } },
  ];
  if (result.outcome.kind !== 'installed') return injection;
  const healing = { index, target, resolved: result.resolved };
  const strikes = strike?.nodes.map((node) => ({ kind: strike.kind, node, startNs, endNs })) ?? [];
  const evidence = { ...(strikes.length > 0 && { strikes }), ...(observation && { observation }) };
  return [
    ...injection,
    { type: 'invoke', f: `heal-${f}`, timeNs: endNs, value: healing },
    { type: 'info', f: `heal-${f}`, timeNs: endNs, value: { ...healing, ...evidence } },
  ];
}
