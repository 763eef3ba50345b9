/**
 * `dissent shrink` for a simulated repro: reproduces its failure, shrinks it, and calibrates it.
 */

import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import {
  type Amplified,
  type Calibration,
  defaultVariations,
  unshrunkParts,
  variationsNeeded,
} from '../hunt/repro/calibration.ts';
import { reproOf } from '../hunt/repro/repro.ts';
import { inconclusive } from '../hunt/run-simulated.ts';
import { asPlayed, type Run } from '../hunt/runner.ts';
import {
  calibrations,
  contendersOf,
  failsIn,
  generatorOf,
  type RunAhead,
} from '../hunt/shrink/calibrate.ts';
import { pooledCandidates, pooledRunner } from '../hunt/shrink/pooled.ts';
import { strongest } from '../hunt/shrink/race.ts';
import { shrinkFailure } from '../hunt/shrink/shrink-failure.ts';
import { shownMsOf } from '../hunt/shrink/shrink-simulated.ts';
import { variationOf } from '../hunt/shrink/variations.ts';
import { ReproRuns } from '../replay/repro-runs.ts';
import { runVariations } from '../replay/run-variations.ts';
import { Workers } from '../worker/workers.ts';
import type { ReproFile } from './repro-file.ts';
import { noLongerFails, type ShrinkTask, showingRecorded } from './task.ts';

/** Of the remaining time: for shrinking, and then for choosing the test to measure. */
const shares = { shrinking: 0.4, amplifying: 0.5 };

/** See `ShrinkLimits`. */
const patience = 60;

export async function shrinkSimulated(file: ReproFile, task: ShrinkTask): Promise<void> {
  await using workers = new Workers(task.workers, task.signal);
  const steps = new ShrinkSteps(file, task, workers);
  try {
    const failed = await steps.reproduce();
    const shownNs = 1e6 * shownMsOf(failed.outcome, file.repro.failure.by);
    const { unshrunk = unshrunkParts(failed.spec, shownNs) } = file.repro;
    await steps.calibrate(await steps.shrink(failed, unshrunk), unshrunk);
  } catch (error) {
    if (!task.signal.aborted) throw error;
  }
}

class ShrinkSteps {
  readonly #file: ReproFile;
  readonly #task: ShrinkTask;
  readonly #workers: Workers;
  /**
   * Whether the stored test still has its recorded execution, so that a measurement can continue.
   */
  #isSameCode = false;
  #runs = 0;

  constructor(file: ReproFile, task: ShrinkTask, workers: Workers) {
    this.#file = file;
    this.#task = task;
    this.#workers = workers;
  }

  /** The stored test, or else the first variation that fails. */
  async reproduce(): Promise<Run<SimulatedOutcome>> {
    const { repro } = this.#file;
    const stored = await this.#hashed(repro.spec);
    this.#isSameCode = stored.traceHash === repro.traceHash;
    const same = showingRecorded(repro, stored);
    if (same !== undefined) return { spec: repro.spec, outcome: same };
    const runs = ReproRuns.single('', repro, undefined);
    // Another failure of the stored test does not rule out the recorded one.
    runs.addStored({ ...stored, verdict: { kind: 'passed' } });
    const { workers } = this.#task;
    const found = new Map<number, SimulatedOutcome | undefined>();
    const onRun = (number: number, outcome: SimulatedOutcome): void => {
      this.#count('reproducing');
      found.set(number, showingRecorded(repro, outcome));
    };
    await runVariations(
      runs,
      { workers, run: this.#simulate, onRun },
      () => this.#task.leftMs() > 0,
    );
    const { recurred = 0 } = runs;
    const outcome = found.get(recurred);
    if (outcome !== undefined) return asPlayed({ spec: variationOf(repro, recurred), outcome });
    throw noLongerFails(repro, 1 + this.#runs, stored);
  }

  /** Saves every smaller test, and returns the last. */
  async shrink(failed: Run<SimulatedOutcome>, unshrunk: Amplified): Promise<Run> {
    let smallest: Run = failed;
    const onSmaller = (run: Run): Promise<void> => {
      smallest = run;
      return this.#saveTest(run, unshrunk);
    };
    await onSmaller(failed);
    const { failure, origin } = this.#file.repro;
    // If the stored test has its recorded hash, two processes have run it already.
    const record = async (spec: TestSpec, traceHash: string | undefined) =>
      spec === failed.spec && this.#isSameCode
        ? failed.outcome
        : this.#workers.call('recordSimulated', spec, traceHash);
    const candidates = {
      ...pooledCandidates(failed, failure.by, this.#workers, {
        knownFailures: this.#task.knownFailures,
      }),
      record,
    };
    const repro = await shrinkFailure(failed, candidates, {
      budgetMs: shares.shrinking * this.#task.leftMs(),
      patience,
      tried: origin.tried,
      onRun: () => this.#count('shrinking'),
      onSmaller,
    });
    this.#file.save({ ...repro, unshrunk, calibration: this.#file.repro.calibration }, this.#runs);
    return smallest;
  }

  async calibrate(smallest: Run, unshrunk: Amplified): Promise<void> {
    const start = await this.#toMeasure(smallest, unshrunk);
    if (start === undefined) return;
    const { repro } = this.#file;
    for await (const calibration of calibrations(
      repro,
      start,
      this.#runner('calibrating'),
      this.#simulate,
    )) {
      // Without a failure, nothing shows that these variations can fail at all.
      if (calibration.failed > 0) this.#file.save({ ...this.#file.repro, calibration }, this.#runs);
    }
  }

  /** An earlier choice stands, unless it is too weak for a replay's default. */
  async #toMeasure(smallest: Run, unshrunk: Amplified): Promise<Calibration | undefined> {
    const earlier = this.#file.repro.calibration;
    const isUsable = this.#isSameCode && variationsNeeded(earlier) <= defaultVariations;
    if (isUsable) return earlier;
    const contenders = [
      ...(earlier?.amplified ? [earlier] : []),
      ...contendersOf(smallest, unshrunk),
    ];
    const lateMs = (1 - shares.amplifying) * this.#task.leftMs();
    const winner = await strongest(
      this.#file.repro,
      contenders,
      failsIn(this.#file.repro, this.#runner('amplifying')),
      () => this.#task.leftMs() < lateMs,
      { tried: this.#file.repro.origin.tried, generate: generatorOf(smallest.spec, unshrunk) },
    );
    this.#file.save(this.#file.repro, this.#runs);
    if (winner === earlier && this.#isSameCode) return earlier;
    return winner && { runs: 0, failed: 0, amplified: winner.amplified };
  }

  async #saveTest({ spec, outcome }: Run, unshrunk: Amplified): Promise<void> {
    const before = this.#file.repro;
    // Built-in algorithms hash their events only on request.
    const { traceHash = '' } = outcome.traceHash ? outcome : await this.#hashed(spec);
    const repro = reproOf({ spec, outcome: { ...outcome, traceHash } }, before.origin);
    const stillHolds = spec === before.spec || before.calibration?.amplified !== undefined;
    this.#file.save(
      { ...repro, unshrunk, ...(stillHolds && { calibration: before.calibration }) },
      this.#runs,
    );
  }

  #runner(phase: string): RunAhead {
    const ahead = pooledRunner(this.#workers, {
      knownFailures: this.#task.knownFailures,
      findsPoints: true,
    });
    return async (spec, upcoming) => {
      if (this.#task.leftMs() <= 0) return undefined;
      this.#count(phase);
      return ahead.run(spec, upcoming);
    };
  }

  #count(phase: string): void {
    this.#runs += 1;
    this.#task.onProgress(phase, this.#runs);
  }

  readonly #simulate = (spec: TestSpec): Promise<SimulatedOutcome> =>
    this.#workers
      .call('runCandidate', spec, { knownFailures: this.#task.knownFailures, findsPoints: true })
      .catch(inconclusive);

  #hashed(spec: TestSpec): Promise<SimulatedOutcome> {
    const { knownFailures } = this.#task;
    return this.#workers.call('runSimulated', spec, { hash: true, knownFailures });
  }
}
