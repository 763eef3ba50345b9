/**
 * Runs a failed test once without its faults, so that the report blames no fault that the failure
 * does not need.
 */

import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Episode } from '../../system-kind/episode.ts';
import { showing } from './known/match.ts';
import type { Repro } from './repro/repro.ts';
import type { SimulatedOptions } from './run-simulated.ts';
import { asPlayed, type Run } from './runner.ts';

/**
 * How long the test continues past the time of the failure, which may come later without faults.
 */
const slackMs = 500;

/**
 * Returns an episode, the main phase of a test of stepped nodes, without faults. The stored actions
 * are dropped too, because they also lose messages, so the adversary chooses new ones.
 */
const faultless = ({ seed, ms }: Episode): Episode => ({
  seed,
  ms,
  faults: [],
  links: 'reliable',
  spares: 0,
});

/** Returns the test without its faults, and without its final checks, which also inject faults. */
export const faultlessTest = (spec: TestSpec): TestSpec => ({
  ...spec,
  ...(spec.episode && { episode: faultless(spec.episode) }),
  schedule: [],
  finalChecks: [],
});

/**
 * Reruns a failed test without faults and final checks, until shortly after `shownMs`, the time of
 * its failure. Resolves with undefined unless the test had faults, and now fails in the same way.
 */
export async function withoutFaults(
  { spec: failed, failure }: Pick<Repro, 'spec' | 'failure'>,
  shownMs: number,
  run: (spec: TestSpec, options: SimulatedOptions) => Promise<SimulatedOutcome>,
): Promise<Run<SimulatedOutcome> | undefined> {
  if (failed.schedule.length === 0) return undefined;
  const time = Math.min(failed.time, Math.ceil(shownMs + slackMs) / 1000);
  const spec: TestSpec = { ...faultlessTest(failed), time, nemesis: [] };
  const runShowingFailure = async (options: SimulatedOptions, test = spec) =>
    showing(failure.signature, await run(test, options));
  if (spec.episode && failure.by === 'liveness') {
    // An empty episode is tried first. A node that never works fails the liveness check in that
    // too, whereas it could flood a new episode with messages.
    const empty = { ...spec, episode: { ...spec.episode, actions: [] } };
    const outcome = await runShowingFailure({ hash: true }, empty);
    if (outcome) return asPlayed({ spec: empty, outcome });
  }
  // Most failures need their faults. If the failure came early, a cheaper run without the final
  // phase first checks that it recurs.
  if (time < failed.time && !(await runShowingFailure({ skipsFinalPhase: true }))) return undefined;
  const outcome = await runShowingFailure({ hash: true });
  return outcome && asPlayed({ spec, outcome });
}
