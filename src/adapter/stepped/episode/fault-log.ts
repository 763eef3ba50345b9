/** Records the faults of an episode as the nemesis records those of a schedule. */

import { faults as kinds } from '#nemesis/index';
import { linkText } from '#nemesis/links-around';
import type { FaultEvent, FaultOutcome, FaultRecord } from '#nemesis/schedule/player';
import type { FaultSpec } from '#nemesis/schedule/schedule';
import type { Strike } from '#nemesis/schedule/strikes';
import type { Observation } from '#packages/core/observation';

/** What is known of a fault when it is injected, or when the operator sends its request. */
export interface Begun {
  readonly spec: FaultSpec;
  readonly resolved: readonly string[];
  readonly leader: string | undefined;
  readonly beginNs: number;
}

/** What is known at its end. */
export interface Ended {
  readonly outcome: FaultOutcome;
  /** When it took effect; by default at its beginning. */
  readonly startNs?: number;
  readonly endNs: number;
  readonly hit?: readonly string[];
  readonly detail?: unknown;
  readonly cuts?: readonly { readonly from: string; readonly to: string }[];
  readonly strike?:
    | { readonly kind: Strike['kind']; readonly nodes: readonly string[] }
    | undefined;
  readonly observation?: Observation;
}

export type Logged = Begun & Ended;

export function recordOf(fault: Logged, index: number): FaultRecord {
  const { spec, resolved, leader, beginNs, startNs = beginNs, endNs, outcome, detail, hit } = fault;
  const target = spec['cuts'] ? 'all' : resolved.join();
  const entry = {
    at: beginNs / 1e6,
    for: Math.max(1, (endNs - startNs) / 1e6),
    fault: spec,
    target,
  };
  const known = {
    ...(leader && { leader }),
    ...(hit && { hit }),
    ...(detail !== undefined && { detail }),
  };
  return { index, entry, resolved, ...known, startNs, endNs, outcome };
}

/** Returns the fault's entries in the history. */
export function eventsOf(fault: Logged, record: FaultRecord): FaultEvent[] {
  const { spec, beginNs, cuts = [], strike, observation } = fault;
  const { entry, index, startNs, endNs, ...fired } = record;
  const [{ kind: f }, { target }] = [spec, entry];
  const asked = { index, target, parameters: kinds.get(f)?.schema.parse(spec) };
  const affected = cuts.length > 0 && { affected: { links: cuts.map(linkText), isCut: true } };
  const injection: FaultEvent[] = [
    { type: 'invoke', f, timeNs: beginNs, value: asked },
    { type: 'info', f, timeNs: startNs, value: { ...asked, ...fired, ...affected } },
  ];
  if (fired.outcome.kind !== 'installed') return injection;
  const healing = { index, target, resolved: fired.resolved };
  const strikes = strike?.nodes.map((node) => ({ kind: strike.kind, node, startNs, endNs })) ?? [];
  const seen = { ...(strikes.length > 0 && { strikes }), ...(observation && { observation }) };
  return [
    ...injection,
    { type: 'invoke', f: `heal-${f}`, timeNs: endNs, value: healing },
    { type: 'info', f: `heal-${f}`, timeNs: endNs, value: { ...healing, ...seen } },
  ];
}
