/** Derives the set-up of an episode from its test and its system. */

import { isDeepStrictEqual } from 'node:util';
import { type Episode, keepsOneKey } from '../../../system-kind/episode.ts';
import { logRulesOf } from '../../../system-kind/events/log-rules.ts';
import type { Named } from '../../../system-kind/step-loop.ts';
import type { Options } from '../../system.ts';
import { usualOperations } from '../commands.ts';
import type { SteppedSystem } from '../system.ts';
import type { Setup } from './setup.ts';

const partsOf = ({ source, flags }: RegExp): [string, string] => [source, flags];

export function setupOf(stepped: SteppedSystem, { spec, nodes, spares = [] }: Named): Setup {
  const { workload, workloadOptions, oddValues, clients, rate, sim, inferred } = spec;
  const { options, timing } = stepped.settings(spec.systemOptions as Options);
  const { operations = usualOperations, fifo = false } = stepped.declared;
  const { actions: _actions, search: _search, ...episode } = spec.episode as Episode;
  const upgraded = { ...(options as object), ...stepped.system.upgrade };
  const goroutines = stepped.stalls && sim?.goroutines;
  const { fatal, ignore } = logRulesOf(stepped.system.logs);
  return {
    workload,
    workloadOptions,
    oddValues,
    clients,
    rate,
    episode,
    nodes,
    fixedLearners: stepped.declared.fixedLearners,
    spares: spares.slice(0, episode.spares),
    options: options as object,
    upgraded: isDeepStrictEqual(upgraded, options) ? undefined : upgraded,
    electionTimeoutMs: timing.electionTimeoutMs,
    tickMs: timing.heartbeatMs,
    opTimeoutMs: spec.longOpTimeoutMs ?? spec.opTimeoutMs,
    operations,
    clientNetwork: stepped.clientNetwork,
    isLeaderless: stepped.system.leaderless === true,
    inferred,
    sentRoles: inferred?.roles && stepped.events,
    hasOneKey: ['register', 'consensus'].includes(workload) && keepsOneKey(workloadOptions),
    logs: { fatal: fatal.map(partsOf), ignore: ignore.map(partsOf) },
    schedule: goroutines ? { ...goroutines, fifo } : undefined,
  };
}
