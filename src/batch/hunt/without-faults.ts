/** Runs a failed test once without its faults, so that none is blamed that it does not need. */

import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Episode } from '../../system-kind/episode.ts';
import { showing } from './known/match.ts';
import type { Repro } from './repro/repro.ts';
import type { SimulatedOptions } from './run-simulated.ts';
import { asPlayed, type Run } from './runner.ts';

/** Without faults, the execution differs. */
const slackMs = 500;

/** The stored actions lose messages too, so the adversary must choose others. */
const faultless = ({ seed, ms }: Episode): Episode => ({
  seed,
  ms,
  faults: [],
  links: 'reliable',
  spares: 0,
});

/** Final checks are faults too. */
export const faultlessTest = (spec: TestSpec): TestSpec => ({
  ...spec,
  ...(spec.episode && { episode: faultless(spec.episode) }),
  schedule: [],
  finalChecks: [],
});

/**
 * Reruns a failed test without faults and final checks, until shortly after `shownMs`, when its
 * failure showed. Resolves with undefined unless it had faults, and now fails in the same way.
 */
export async function withoutFaults(
  { spec: failed, failure }: Pick<Repro, 'spec' | 'failure'>,
  shownMs: number,
  run: (spec: TestSpec, options: SimulatedOptions) => Promise<SimulatedOutcome>,
): Promise<Run<SimulatedOutcome> | undefined> {
  if (failed.schedule.length === 0) return undefined;
  const time = Math.min(failed.time, Math.ceil(shownMs + slackMs) / 1000);
  const spec: TestSpec = { ...faultlessTest(failed), time, nemesis: [] };
  const shown = async (options: SimulatedOptions, test = spec) =>
    showing(failure.signature, await run(test, options));
  if (spec.episode && failure.by === 'liveness') {
    // A node that never works may fill a new episode with a storm, and stalls without one too.
    const empty = { ...spec, episode: { ...spec.episode, actions: [] } };
    const outcome = await shown({ hash: true }, empty);
    if (outcome) return asPlayed({ spec: empty, outcome });
  }
  // Most failures need their faults, and an early one needs no final phase to tell.
  if (time < failed.time && !(await shown({ skipsFinalPhase: true }))) return undefined;
  const outcome = await shown({ hash: true });
  return outcome && asPlayed({ spec, outcome });
}
