/**
 * `dissent shrink` for a simulated repro: reproduces its failure, shrinks it, and calibrates it.
 */

import { Interrupted } from '#packages/core/errors';
import { detectors } from '../../run/analyze/check.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { showing } from '../hunt/known/match.ts';
import {
  type Amplified,
  type Calibration,
  unshrunkParts,
  variationsNeeded,
} from '../hunt/repro/calibration.ts';
import { evidenceOf, isFullPass } from '../hunt/repro/evidence.ts';
import { defaultVariations } from '../hunt/repro/replay.ts';
import { reproOf } from '../hunt/repro/repro.ts';
import type { Run } from '../hunt/runner.ts';
import { contendersOf, type Fails, generatorOf, measured } from '../hunt/shrink/calibrate.ts';
import { Lookahead, withUpcoming } from '../hunt/shrink/lookahead.ts';
import { pooledCandidates, type ShrinkJob } from '../hunt/shrink/pooled.ts';
import { strongest } from '../hunt/shrink/race.ts';
import { shrinkFailure } from '../hunt/shrink/shrink-failure.ts';
import { shownMsOf } from '../hunt/shrink/shrink-simulated.ts';
import { variationOf } from '../hunt/shrink/variations.ts';
import { unlessAborted } from '../hunt/simulated-tests.ts';
import { Pool } from '../pool.ts';
import type { ReproFile } from './repro-file.ts';
import { noLongerFails, type ShrinkTask, showingRecorded } from './task.ts';

/** Of the remaining time: for shrinking, and then for choosing the test to measure. */
const shares = { shrinking: 0.4, amplifying: 0.5 };

/** See `ShrinkLimits`. */
const patience = 60;

export async function shrinkSimulated(file: ReproFile, task: ShrinkTask): Promise<void> {
  const program = new URL(import.meta.resolve('#src/batch/shrink/worker'));
  await using pool = new Pool<ShrinkJob, SimulatedOutcome>(
    program,
    task.workers,
    task.knownFailures,
  );
  const steps = new ShrinkSteps(file, task, pool);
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
  readonly #pool: Pool<ShrinkJob, SimulatedOutcome>;
  /**
   * Whether the stored test still has its recorded execution, so that a measurement can continue.
   */
  #isSameCode = false;
  #runs = 0;

  constructor(file: ReproFile, task: ShrinkTask, pool: Pool<ShrinkJob, SimulatedOutcome>) {
    this.#file = file;
    this.#task = task;
    this.#pool = pool;
  }

  /** The stored test, or else the first variation that fails. */
  async reproduce(): Promise<Run<SimulatedOutcome>> {
    const { repro } = this.#file;
    const stored = await this.#request({ kind: 'stored', spec: repro.spec });
    this.#isSameCode = stored.traceHash === repro.traceHash;
    const same = showingRecorded(repro, stored);
    if (same !== undefined) return { spec: repro.spec, outcome: same };
    const most = this.#isSameCode
      ? 0
      : Math.min(defaultVariations, variationsNeeded(repro.calibration));
    const run = this.#runner('reproducing');
    for (const [spec, upcoming] of withUpcoming(
      Array.from({ length: most }, (_, i) => variationOf(repro, i + 1)),
    )) {
      if (this.#task.leftMs() <= 0) break;
      const outcome = showingRecorded(repro, await run(spec, upcoming));
      if (outcome !== undefined) return { spec, outcome };
    }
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
    const request = async (job: ShrinkJob): Promise<SimulatedOutcome> =>
      job.spec === failed.spec && this.#isSameCode ? failed.outcome : this.#request(job);
    const candidates = pooledCandidates(failed, failure.by, request, this.#task.workers);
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
    for await (const calibration of measured(this.#file.repro, start, this.#fails('calibrating'))) {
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
      this.#fails('amplifying'),
      () => this.#task.leftMs() < lateMs,
      { tried: this.#file.repro.origin.tried, generate: generatorOf(smallest.spec) },
    );
    this.#file.save(this.#file.repro, this.#runs);
    if (winner === earlier && this.#isSameCode) return earlier;
    return winner && { runs: 0, failed: 0, amplified: winner.amplified };
  }

  async #saveTest({ spec, outcome }: Run, unshrunk: Amplified): Promise<void> {
    const before = this.#file.repro;
    // Built-in algorithms hash their events only on request.
    const { traceHash = '' } = outcome.traceHash
      ? outcome
      : await this.#request({ kind: 'stored', spec });
    const repro = reproOf({ spec, outcome: { ...outcome, traceHash } }, before.origin);
    const stillHolds = spec === before.spec || before.calibration?.amplified !== undefined;
    this.#file.save(
      { ...repro, unshrunk, ...(stillHolds && { calibration: before.calibration }) },
      this.#runs,
    );
  }

  #fails(phase: string): Fails {
    const run = this.#runner(phase);
    return async (spec, upcoming) => {
      if (this.#task.leftMs() <= 0) return undefined;
      const [{ repro }, outcome] = [this.#file, await run(spec, upcoming)];
      if (outcome.verdict.kind === 'failed')
        return showing(repro.failure.signature, outcome) !== undefined;
      return isFullPass({ ...outcome, ...evidenceOf(repro, outcome) }) ? false : 'inconclusive';
    };
  }

  #runner(phase: string) {
    const lookahead = new Lookahead(
      (spec) => this.#request({ kind: 'candidate', spec, by: detectors }),
      this.#task.workers,
    );
    return (spec: TestSpec, upcoming?: readonly TestSpec[]): Promise<SimulatedOutcome> => {
      this.#count(phase);
      return lookahead.run(spec, upcoming);
    };
  }

  #count(phase: string): void {
    this.#runs += 1;
    this.#task.onProgress(phase, this.#runs);
  }

  async #request(job: ShrinkJob): Promise<SimulatedOutcome> {
    const { signal } = this.#task;
    const outcome = await unlessAborted(this.#pool.run(job), signal);
    if (outcome === undefined) throw new Interrupted('shrinking was stopped');
    return outcome;
  }
}
