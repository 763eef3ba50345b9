/** `consensus`: our own workload for a single-decree Paxos. Maelstrom has no such request. */

import { z } from 'zod';
import type { Invocation } from '#packages/core/history/operation';
import { consensus as common, consensusOptions, decisionMarker } from '#workloads/consensus';
import type { Marker } from '#workloads/native';
import type { WorkloadKind } from '#workloads/workload';
import type { Session } from '../../system-kind/system.ts';
import type { Body } from '../protocol.ts';
import { asRetriable, withRetries } from '../retries.ts';
import { numberOf } from './keys.ts';
import { sharedCheckers, sharedOptions } from './options.ts';
import { anything, like, speaking } from './words.ts';

const options = sharedOptions.extend(consensusOptions.shape);

const response = z.looseObject({ type: z.literal('decide_ok'), value: anything });

const requestOf = ({ key, value }: Invocation): Body => ({
  type: 'decide',
  key: numberOf(key),
  value,
});

const marker: Marker<Body> = {
  write: (value) => asRetriable(requestOf(decisionMarker.write(value))),
  read: asRetriable(requestOf(decisionMarker.read)),
  readOf: (value) => asRetriable(requestOf(decisionMarker.readOf(value))),
  shows: (result, value) => response.safeParse(result).data?.value === value,
};

/** Lets the final checks of this workload decide new keys. Other workloads ignore it. */
export const decisionProbes = {
  mayBeWriteOnce: true,
  decisionMarker: marker,
} satisfies Partial<Session>;

export const consensus: WorkloadKind<z.infer<typeof options>, Body> = {
  name: common.name,
  summary: common.summary,
  options,
  create({ availability, ...keys }, settings) {
    const { setup: _, ...proposals } = common.create(keys, settings);
    const workload = {
      ...proposals,
      ...speaking({
        decide: {
          ask: requestOf,
          answer: like(response, ({ value }) => value),
          expected: '{"type": "decide_ok", "value": the chosen value}',
        },
      }),
      checkers: [
        ...proposals.checkers,
        ...sharedCheckers({ availability }, { decide_ok: ['value'] }),
      ],
    };
    return withRetries(workload, { availability });
  },
};
