/**
 * A deposed leader returns just as the other followers are isolated, so its successor can commit
 * only with it. The successor is then lost, and the next election depends on how that node has
 * caught up: by a truncation after a short absence, or from a snapshot after a long one.
 */

import { pick } from '#packages/core/random/random';
import { isolate } from '../sequence.ts';
import { anchored, type Draw, elected, served } from './draft.ts';
import { earlyTimeouts } from './failures.ts';
import { eventOf } from './rare-steps.ts';

/** A node needs about this many steps to catch up. */
const catchUpSteps = 10;

export const bareQuorum: Draw = (draft) => {
  const { random, stepMs, t, tempo, focus, hasLeader, nodes } = draft;
  if (!hasLeader || nodes.length < 3) return [];
  const { tenure, from, absence } =
    tempo === 'slow'
      ? { tenure: 8, from: served, absence: 14 }
      : { tenure: 1, from: elected, absence: pick(random, [0, 0, 0, 3]) };
  const lost = { for: 8 * t, fault: isolate, target: 'trigger' };
  const others = { target: 'all', except: 'trigger' };
  const event = focus.step && eventOf(draft, focus.step);
  return [
    ...anchored(draft, { at: 0, on: { ...served, delay: stepMs * tenure } }, [
      { ...lost, until: { ...from, delay: stepMs * (absence + 0.5) } },
      ...earlyTimeouts(draft, 0.5, others),
    ]),
    ...anchored(draft, { at: 0, on: { ...from, count: 2, delay: stepMs * absence } }, [
      {
        for: stepMs * catchUpSteps,
        // The followers return for the election that follows the step.
        ...(event && { until: { event, delay: stepMs } }),
        fault: isolate,
        target: 'followers',
        except: 'faulty',
      },
      { ...lost, until: elected, steps: catchUpSteps },
      ...earlyTimeouts(draft, catchUpSteps + 0.5, others),
    ]),
  ];
};
