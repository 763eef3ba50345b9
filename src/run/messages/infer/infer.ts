/** Infers the mapping of a hunt from a run without faults, and from one with failovers. */

import { perCommand } from '#packages/core/command-scope';
import { BadInput, HarnessFailure, Undecided } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { getOrCreate } from '#packages/core/maps';
import type { Options } from '../../../adapter/system.ts';
import type { Captured } from '../../../sim/runtime/net/capture.ts';
import { roleEvents } from '../../../system-kind/events/recorder.ts';
import type { Inferred } from '../../../system-kind/messages/inferred.ts';
import type { SystemKind } from '../../../system-kind/system.ts';
import { adapterOf, programSimulatorOf, systems } from '../../../systems/index.ts';
import { simulate } from '../../execute/simulate.ts';
import type { SimulatedRun } from '../../execute/simulated-run.ts';
import { liveFormatOf } from '../../programs/message-watch.ts';
import { buildSpec, type TestRequest } from '../../spec/build-spec.ts';
import type { TestSpec } from '../../spec/spec.ts';
import type { LiveFormat } from '../live.ts';
import { type Proposal, proposalFor } from '../propose/propose.ts';
import { Positions } from '../propose/raft-positions.ts';
import { calmOf, failoverSpec, type PlanOf, refinedProposal } from './runs.ts';

export interface Inference {
  readonly inferred?: Inferred;
  /** The fields and sums that behaved like the match index of `appended` in the trial runs. */
  readonly matchIndexes?: readonly string[];
  /** Why there is no mapping, and what to do about it. */
  readonly obstacle?: string;
}

/** More requests show nothing new. */
const requestsPerRun = 100;
const rateMax = 20;
const stepsPerTimeout = 25;

/** An adapter in code may have a `proto` that cannot be loaded, and then gRPC stays undecoded. */
export async function formatOf(system: string): Promise<LiveFormat> {
  const simulator = programSimulatorOf(system);
  return simulator ? liveFormatOf(simulator).catch(() => ({})) : {};
}

/** Undefined if it cannot be simulated, which the hunt's own tests will report. */
export const capturedRun = (spec: TestSpec): Promise<SimulatedRun | undefined> =>
  simulate(spec, {
    core: 'some',
    captures: true,
    usesCheckpoints: true,
    purpose: 'inference',
  }).catch((error: unknown) => {
    if ([BadInput, HarnessFailure, Undecided].some((one) => error instanceof one)) return undefined;
    throw error;
  });

function runnerOf(kind: SystemKind, request: TestRequest) {
  const { system } = request;
  const options = buildSpec({ ...request, world: 'sim' }, 1).systemOptions as Options;
  const nodes = request.nodes ?? kind.defaultNodes?.(options, 3) ?? 3;
  const stepMs = kind.electionTimeoutMs(options) / stepsPerTimeout;
  const sim = programSimulatorOf(system)?.loop ? { stepLoop: {}, stepMs } : {};
  return async (planOf: PlanOf): Promise<Pick<SimulatedRun, 'captured' | 'ends'>> => {
    const rate = Math.min(rateMax, requestsPerRun / planOf(kind, options, nodes).time);
    const base = { ...request, world: 'sim', nodes, rate, sim };
    return (await capturedRun(failoverSpec(kind, base, options, planOf))) ?? { ends: [] };
  };
}

function obstacleOf({ summary: { types, undecoded } }: Proposal): string {
  if (undecoded.length > 0)
    return `some traffic is ${undecoded.join(', or ')}; declare its format (docs/messages.md)`;
  const cause = types.length > 0 ? 'were not recognized' : 'were not seen in a trial run';
  return `their messages ${cause}; if the nodes send any, map them (docs/protocol-rules.md)`;
}

/** Whether nothing but its messages tells who leads a server. A test tells for a stepped node. */
const needsRoles = (kind: SystemKind, options: unknown, { mappings }: Proposal): boolean =>
  mappings.appendEntries !== undefined &&
  !adapterOf(kind.name)?.leaderless &&
  !kind.events?.(options, 'sim').names.includes(roleEvents.leader);

function matchIndexesOf({ mappings, samples }: Proposal): string[] {
  const [append] = [mappings.appendEntries ?? []].flat();
  const positions = append?.entries && new Positions(samples, append, () => undefined);
  return positions
    ? [mappings.appended ?? []].flat().flatMap((one) => positions.matchIndexes(one))
    : [];
}

/** A mapping is kept even if a run without faults violates it, because that may be a bug. */
async function infer(request: TestRequest, trial: Captured | undefined): Promise<Inference> {
  const kind = systems.get(request.system) as SystemKind;
  const [run, format] = [runnerOf(kind, request), await formatOf(request.system)];
  const calm = (trial ?? (await run(calmOf)).captured)?.writes ?? [];
  const { best } = await refinedProposal(kind, proposalFor(calm, format), format, run);
  const { mappings: messages, traffic, assumesTieOrder } = best;
  if (Object.keys(messages).length === 0) return { obstacle: obstacleOf(best) };
  const options = kind.options.parse(request.systemOptions ?? {});
  const inferred = withoutUndefined({
    messages,
    ...traffic,
    assumesTieOrder: assumesTieOrder || undefined,
    roles: needsRoles(kind, options, best) || undefined,
  });
  return { inferred, matchIndexes: matchIndexesOf(best) };
}

const known = perCommand(() => new Map<string, Promise<Inference>>());

/**
 * Infers a mapping once for each system and its options. `trial`: the traffic of a run without
 * faults, if the caller has one.
 */
export function inferMapping(request: TestRequest, trial?: Captured): Promise<Inference> {
  const { system, systemFile, systemOptions } = buildSpec({ ...request, world: 'sim' }, 1);
  const key = JSON.stringify([system, systemFile, systemOptions]);
  return getOrCreate(known(), key, () => infer(request, trial));
}
