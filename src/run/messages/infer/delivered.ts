/**
 * Lets a leader react to the response that violated a rule. A search prefers an episode that ends
 * with its violation, so that response is usually never delivered.
 */

import type { LogEvent } from '#checkers/invariants/log-event';
import type { Action } from '../../../system-kind/episode.ts';
import type { TestSpec } from '../../spec/spec.ts';

/** An episode does not say which delivery caused the response, so the last few are tried. */
const requestsMax = 3;

/**
 * Returns tests that repeat an episode up to a request on the response's link, end its faults, and
 * deliver the response. Their final phase shows what the leader does next.
 */
export function withResponseDelivered(spec: TestSpec, { node, message }: LogEvent): TestSpec[] {
  const { episode } = spec;
  if (episode?.actions === undefined) return [];
  const { actions } = episode;
  const leader = message?.to ?? '';
  const lastId = Math.max(0, ...actions.map(({ id }) => id));
  return actions
    .filter((one) => one.do === 'deliver' && one.node === node && one.from === leader)
    .slice(-requestsMax)
    .toReversed()
    .map((request) => {
      const before = actions.slice(0, actions.indexOf(request));
      const heals = before
        .filter((one) => one.do === 'inject')
        .map(({ id }, i): Action => ({ do: 'heal', id: lastId + 2 + i, of: id }));
      const response: Action = {
        do: 'deliver',
        id: lastId + 1,
        node: leader,
        from: node,
        by: request.id,
        nth: 0,
      };
      return {
        ...spec,
        episode: { ...episode, actions: [...before, ...heals, request, response] },
      };
    });
}
