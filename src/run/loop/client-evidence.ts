/** The evidence for a failure of a program with its own client: its request, layer and network. */

import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { EvidenceStep, Harm, Results } from '#reports/run/results';
import type { RunEvent } from '#reports/run/types';
import { requestSteps } from '#reports/verdict/request-steps';
import { programSimulatorOf } from '../../systems/index.ts';
import type { Recorded } from '../folder/recorded.ts';
import { offerIn } from '../triggers/offer.ts';

export interface ClientEvidence {
  /** Empty unless clients have seen the failure. */
  readonly steps: readonly EvidenceStep[];
  readonly advice: string;
}

/**
 * Without a mapping, only the roles and the applied entries are checked. `isOfRequest`: the failure
 * is an anomaly, a client's panic, or a call that has not returned.
 */
function layerOf(
  { spec }: Recorded,
  { checkers }: Results,
  list: readonly RunEvent[],
  isOfRequest: boolean,
): string {
  const { valid, anomalies: [violation] = [] } = checkers['invariants'] ?? {};
  if (valid === false)
    return `Layer: the consensus algorithm has violated the rule ${withoutInvariantId(violation?.name ?? '')}, so fix that before the service or its client.`;
  const { mapped = [] } = offerIn(spec) ?? {};
  const inference = isOfRequest ? ', so look at the service and its client first' : '';
  if (mapped.length > 0 && valid === true)
    return `Layer: no safety rule of the consensus algorithm was violated${inference}.`;
  const hasEntries = list.some(({ stage }) => stage === 'applied');
  const checked = valid === true && hasEntries ? 'the nodes agree on their entries, but ' : '';
  return `Layer: unknown; ${checked}the rules of the consensus algorithm need a mapping (\`dissent adapter --save-mapping\`).`;
}

/** Shrinking removes the late requests and the duplicates that a failure does not need. */
function networkOf(network: string, list: readonly RunEvent[]): string {
  const has = (stage: RunEvent['stage']): boolean => list.some((one) => one.stage === stage);
  if (has('duplicate'))
    return 'Network: a message of a client or its reply arrived twice, which only `network: datagram` allows.';
  if (network === 'datagram')
    return 'Network: nothing arrived twice, but `network: datagram` also reorders messages, and reports no loss.';
  return has('late-call')
    ? 'Network: a request arrived after its call had failed, as it can over TCP; `network: rpc` excludes that.'
    : 'Network: no request arrived twice or after its call had failed, so even `network: rpc` allows this.';
}

/** Undefined for any other system. `events` are in order of time. */
export function clientEvidence(
  recorded: Recorded,
  results: Results,
  harm: Harm,
  events: readonly RunEvent[],
): ClientEvidence | undefined {
  const network = programSimulatorOf(recorded.spec.system)?.loop?.clientNetwork;
  if (network === undefined) return undefined;
  const { failure, checkers } = results;
  const operations = Object.values(checkers).find(({ valid }) => valid === false)?.anomalies?.[0]
    ?.operations;
  const atMs = harm.betweenMs?.[1] ?? events.at(-1)?.timeMs ?? 0;
  const list = events.filter(({ timeMs }) => timeMs <= atMs);
  const isStuck = failure?.name === 'calls-return';
  const key = recorded.history[harm.observed?.index ?? -1]?.key;
  const clients = new Set(list.filter(({ stage }) => stage === 'request').map(({ node }) => node));
  const exit =
    failure?.by === 'crash' ? recorded.history.find(({ f }) => f === 'node-exit') : undefined;
  const panicked = clients.has(exit?.node ?? '') ? exit?.node : undefined;
  const suspicion = {
    panicked,
    atMs,
    isStuck,
    key: key === undefined ? undefined : String(key),
    startsMs: (operations ?? []).map(({ time }) => time / 1e6),
  };
  const isOfRequest = isStuck || panicked !== undefined || failure?.by === 'checker';
  return {
    steps: isOfRequest ? requestSteps(list, suspicion) : [],
    advice: `${layerOf(recorded, results, list, isOfRequest)} ${networkOf(network, list)}`,
  };
}
