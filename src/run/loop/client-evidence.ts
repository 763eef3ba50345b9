/**
 * Builds the evidence for a failure of a program with its own client: the steps of the request, the
 * layer that is probably at fault, and the network behaviour that the failure needs.
 *
 * `Harm` is the report's summary of what went wrong, and a mapping says which of the program's
 * messages are those of Raft or Paxos.
 */

import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { EvidenceStep, Harm, Results } from '#reports/run/results';
import type { RunEvent } from '#reports/run/types';
import { assertionRoundingMs } from '#reports/verdict/lead-up';
import { requestSteps } from '#reports/verdict/request-steps';
import { programSimulatorOf } from '../../systems/index.ts';
import type { Recorded } from '../folder/recorded.ts';
import { offerIn } from '../triggers/offer.ts';

export interface ClientEvidence {
  /** The steps of the suspect request. The list is empty unless clients have seen the failure. */
  readonly steps: readonly EvidenceStep[];
  readonly advice: string;
}

/**
 * Says whether the consensus algorithm or the service above it is probably at fault. Without a
 * mapping of messages, only the roles and the applied entries have been checked. `concernsRequest`
 * says that the failure is an anomaly, a client's panic, or a call that has not returned.
 */
function layerAdvice(
  { spec }: Recorded,
  { checkers }: Results,
  priorEvents: readonly RunEvent[],
  concernsRequest: boolean,
): string {
  const { valid, anomalies: [violation] = [] } = checkers['invariants'] ?? {};
  if (valid === false)
    return `Layer: the consensus algorithm has violated the rule ${withoutInvariantId(violation?.name ?? '')}, so fix that before the service or its client.`;
  const { mapped = [] } = offerIn(spec) ?? {};
  const inference = concernsRequest ? ', so look at the service and its client first' : '';
  if (mapped.length > 0 && valid === true)
    return `Layer: no safety rule of the consensus algorithm was violated${inference}.`;
  const hasEntries = priorEvents.some(({ stage }) => stage === 'applied');
  const checked = valid === true && hasEntries ? 'the nodes agree on their entries, but ' : '';
  return `Layer: unknown; ${checked}the rules of the consensus algorithm need a mapping (\`dissent adapter --save-mapping\`).`;
}

/**
 * Says which network behaviour occurred before the failure. After shrinking, that is what the
 * failure needs, because the other late requests and duplicates have been removed.
 */
function networkAdvice(network: string, priorEvents: readonly RunEvent[]): string {
  const has = (stage: RunEvent['stage']): boolean => priorEvents.some((one) => one.stage === stage);
  if (has('duplicate'))
    return 'Network: a message of a client or its reply arrived twice, which only `network: datagram` allows.';
  if (network === 'datagram')
    return 'Network: nothing arrived twice, but `network: datagram` also reorders messages, and reports no loss.';
  return has('late-call')
    ? 'Network: a request arrived after its call had failed, as it can over TCP; `network: rpc` excludes that.'
    : 'Network: it duplicated no message, and delivered no request after its call had failed, so even `network: rpc` allows this.';
}

/**
 * Returns the evidence, or undefined if the system has no clients of its own. `events` must be in
 * order of time.
 */
export function clientEvidence(
  recorded: Recorded,
  results: Results,
  harm: Harm,
  events: readonly RunEvent[],
): ClientEvidence | undefined {
  const network = programSimulatorOf(recorded.spec.system)?.loop?.clientNetwork;
  if (network === undefined) return undefined;
  const { failure, checkers } = results;
  const failedChecker = Object.values(checkers).find(({ valid }) => valid === false);
  const operations = failedChecker?.anomalies?.[0]?.operations;
  const atMs = harm.betweenMs?.[1] ?? events.at(-1)?.timeMs ?? 0;
  const priorEvents = events.filter(({ timeMs }) => timeMs <= atMs + assertionRoundingMs);
  const isStuck = failure?.name === 'calls-return';
  const key = recorded.history[harm.observed?.index ?? -1]?.key;
  const clients = new Set(
    priorEvents.filter(({ stage }) => stage === 'request').map(({ node }) => node),
  );
  const exit =
    failure?.by === 'crash' ? recorded.history.find(({ f }) => f === 'node-exit') : undefined;
  const panicked = clients.has(exit?.node ?? '') ? exit?.node : undefined;
  const suspectRequest = {
    panicked,
    asserting: harm.assertion?.node,
    atMs,
    isStuck,
    key: key === undefined ? undefined : String(key),
    startsMs: (operations ?? []).map(({ time }) => time / 1e6),
  };
  const isAnomaly = failure?.by === 'checker' && failure.name !== 'assertions';
  const isSeenByClient = isStuck || panicked !== undefined || isAnomaly;
  const steps = isSeenByClient || harm.assertion ? requestSteps(priorEvents, suspectRequest) : [];
  const concernsRequest = isSeenByClient || steps.length > 0;
  return {
    steps,
    advice: `${layerAdvice(recorded, results, priorEvents, concernsRequest)} ${networkAdvice(network, priorEvents)}`,
  };
}
