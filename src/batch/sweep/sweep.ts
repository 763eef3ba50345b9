/**
 * Searches for the intensity of a fault that a system no longer tolerates. All results so far
 * determine the next intensity.
 */

import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import { faultsOf } from '#nemesis/index';
import { targetSchema } from '#nemesis/schedule/schedule';
import { validateSchedule } from '#nemesis/schedule/validate';
import { BadInput, exitCodes } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { documentText } from '#packages/core/format';
import { findThreshold } from '#packages/core/metrics/threshold';
import type { Regions } from '#packages/core/regions';
import { shortPath } from '#packages/core/short-path';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import { readAmount, suffixesOf } from '#reports/kit/amount';
import type { Setup } from '#reports/kit/setup-text';
import { renderSweepHtml } from '#reports/sweep/html';
import type { SweepPoint, SweepResult } from '#reports/sweep/types';
import { validityOf, worstExitCode } from '../../run/analyze/verdict.ts';
import { writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import type { RunOptions } from '../../run/run-test.ts';
import { buildSpec, nodeNames } from '../../run/spec/build-spec.ts';
import { parseSpec, type TestSpec } from '../../run/spec/spec.ts';
import { folderPart, subjectName, subjectOf } from '../../run/spec/subjects.ts';
import {
  type BatchResult,
  type ResumeOptions,
  runInFolder,
  type WithDefaults,
} from '../batch-folder.ts';
import { commandFor, toxiproxyFlag } from '../command-for.ts';
import { sweepFile } from '../file-names.ts';
import { checkWarnings, exitCodeOfChecks, runCheckFields } from '../measured-run.ts';
import { requireIntegers } from '../require-integers.ts';
import type { Batch } from '../run-batch.ts';
import { systemGiven } from '../system-argument.ts';
import { worldOf } from '../world.ts';
import { measure } from './measure.ts';

export interface SweepRequest extends Setup {
  /** With its options, as in `raft:electionTimeoutMs=600`. */
  readonly system: string;
  readonly fault: string;
  /** As they were typed; the first is the harmless end. */
  readonly from: string;
  readonly to: string;
  readonly target: string;
  readonly runs: number;
  /** Each real node's allowance of CPU time, in cores; see docs/capacity.md. */
  readonly nodeCpu?: number | 'auto' | 'none';
  /** Where nodes and clients are; see docs/regions.md. */
  readonly regions?: Regions;
  /** What a power loss keeps of an external system's files; see docs/disks.md. Default: `ext4`. */
  readonly diskProfile?: DiskProfile;
  /** By default derived from the fault-free latency. */
  readonly outageThresholdMs?: number | undefined;
}

export type SweepInput = WithDefaults<SweepRequest, 'system' | 'fault' | 'from' | 'to'>;

export interface SweepOptions extends RunOptions, ResumeOptions {
  readonly onPoint?: (point: SweepPoint) => void;
}

export const sweepDefaults = { target: 'all', runs: 16, nodes: 5, rate: 200 } as const;

/** Throws BadInput. */
function checkRequest({ runs, target }: SweepRequest): void {
  requireIntegers(1, { runs }, 1000);
  const aim = targetSchema.safeParse(target);
  if (!aim.success) throw new BadInput(`--target ${target}: ${aim.error.issues[0]?.message}`);
}

/** A lower success rate is not tolerated; above it, the shortfall may be noise. */
const enoughAnswers = 0.8;

/** The start and the length of the fault. It lasts many election timeouts. */
const faultMs = { at: 1000, for: 5000 } as const;

const pointSchema = z.strictObject({
  amount: z.number(),
  at: z.number(),
  answered: z.number(),
  lostMs: z.number().optional(),
  outageThresholdMs: z.number().optional(),
  newLeaders: z.number().nullable(),
  isBeyond: z.boolean(),
  ...runCheckFields,
});

/**
 * Finds the intensity of a fault that a system no longer tolerates.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws when nothing was
 * measured before.
 */
export async function sweep(
  input: SweepInput,
  options: SweepOptions,
): Promise<BatchResult<SweepResult>> {
  const { seed = randomInt(2 ** 31) } = input;
  const given = await systemGiven(input.system);
  const world = worldOf(input.world, [given], options.network);
  const request = { ...sweepDefaults, ...input, system: given, seed, world };
  checkRequest(request);
  const scale = scaleOf(request);
  // Validates both ends before anything runs.
  const system = subjectName(specOf(request, scale.amountAt(0), 0));
  specOf(request, scale.amountAt(1), 0);

  const points: SweepPoint[] = [];
  const stored = {
    name: `sweep-${folderPart(system)}-${request.fault}`,
    request,
    schema: pointSchema,
  };
  const batch = await runInFolder<number, SweepPoint>(stored, options, (folder) => {
    // So that the store recognizes an unfinished sweep.
    writeWhole(folder, sweepFile, documentText({ system }));
    return batchOf(request, scale, points, { ...options, store: join(folder, 'runs') });
  });
  const { folder } = batch;
  // An interrupted run may end before its fault takes effect.
  const failure = options.signal?.aborted === true ? undefined : batch.failure;
  if (points.length === 0) {
    options.signal?.throwIfAborted();
    throw failure ?? new BadInput('nothing was measured');
  }
  const threshold = findThreshold(points);
  const ending = failure === undefined ? exitCodes.valid : exitCodes.harnessFailure;
  const exitCode = worstExitCode([exitCodeOfChecks(points), ending]);
  const result: SweepResult = {
    valid: validityOf(exitCode),
    system,
    ...pickFields(request, ['fault', 'target', 'world', 'seed', 'nodes', 'rate']),
    unit: scale.unit,
    from: scale.amountAt(0),
    to: scale.amountAt(1),
    command: commandOf(request, options),
    points: points.toSorted((a, b) => a.at - b.at),
    threshold,
    amounts: {
      value: scale.amountAt(threshold.value),
      from: scale.amountAt(threshold.from),
      to: scale.amountAt(threshold.to),
    },
    warnings: [
      ...checkWarnings(points),
      ...throttleWarnings(request),
      ...(failure === undefined ? [] : [`The sweep ended early: ${failure.message}`]),
    ],
    report: shortPath(join(folder, runFiles.report)),
  };
  writeVerdict(result.valid, () => {
    writeWhole(folder, sweepFile, documentText(result));
    writeWhole(folder, runFiles.report, renderSweepHtml(result));
  });
  return { folder, result, exitCode };
}

const throttleWarnings = ({ nodeCpu }: SweepRequest): string[] =>
  typeof nodeCpu === 'number'
    ? [
        `Each node was limited to ${nodeCpu} cores. The threshold holds only at that allowance, and an overload counts against the fault.`,
      ]
    : [];

interface Scale extends Pick<SweepResult, 'unit'> {
  /** `place` runs from 0 to 1 on a logarithmic scale. */
  amountAt(place: number): number;
}

/** Throws BadInput for a fault without an intensity, and for an invalid amount. */
function scaleOf({ fault: kind, from, to }: SweepRequest): Scale {
  const quantity = faultsOf([kind])[0]?.quantity;
  if (quantity === undefined) {
    throw new BadInput(
      `the fault ${kind} has no intensity to vary.\nnext: choose one with a delay, a rate or a fraction, such as slow-link or loss`,
    );
  }
  const { unit } = quantity;
  const [low, high] = Object.entries({ from, to }).map(([name, text]) => {
    const amount = readAmount(text, unit);
    if (amount !== undefined) return amount;
    throw new BadInput(
      `--${name} ${text} is no amount of ${kind}; allowed: a number above 0, with or without a unit: ${suffixesOf(unit)}`,
    );
  }) as [number, number];
  if (low === high) throw new BadInput(`--from ${from} and --to ${to} are the same amount`);
  return {
    unit,
    amountAt: (place) => Number((low * (high / low) ** place).toPrecision(4)),
  };
}

function specOf(request: SweepRequest, amount: number, number: number): TestSpec {
  const { system, fault: kind, target, world, seed, nodes, rate } = request;
  const fault = faultsOf([kind])[0]?.quantity?.of(amount) as TestSpec['schedule'][number]['fault'];
  const spec = buildSpec(
    {
      ...subjectOf(system),
      ...pickFields(request, ['diskProfile', 'regions', 'nodeCpu']),
      world,
      nodes,
      rate,
      outageThresholdMs: request.outageThresholdMs,
      time: (faultMs.at + faultMs.for) / 1000,
      schedule: [{ ...faultMs, fault, target }],
    },
    seed + number,
  );
  validateSchedule(spec.schedule, { nodes: nodeNames(nodes) });
  // Enough that one is free for every request during an outage.
  const waitMs = Math.min(spec.opTimeoutMs, faultMs.for);
  const clients = Math.ceil((rate * waitMs) / 1000 / nodes) * nodes;
  return { ...parseSpec({ ...spec, clients }, 'the test'), name: `run-${number}` };
}

/** A job is the number of a run, from 1. Its result is added to `points`. */
function batchOf(
  request: SweepRequest,
  scale: Scale,
  points: SweepPoint[],
  given: SweepOptions,
): Batch<number, SweepPoint> {
  const { words: _, onPoint, ...options } = given;
  function restore(point: SweepPoint): void {
    points.push(point);
    onPoint?.(point);
  }
  return {
    next: () => (points.length < request.runs ? points.length + 1 : undefined),
    nameOf: (number) => `run ${number}`,
    async run(number) {
      const at = Math.min(1, Math.max(0, findThreshold(points).value));
      const amount = scale.amountAt(at);
      const seen = await measure(specOf(request, amount, number), options);
      if (options.signal?.aborted === true) return undefined;
      const isBeyond = seen.answered < enoughAnswers || (seen.newLeaders ?? 0) > 0;
      const point = { amount, at, ...seen, isBeyond };
      restore(point);
      return point;
    },
    restore,
  };
}

function commandOf(request: SweepRequest, { network, toxiproxy }: RunOptions): string {
  const {
    target,
    world,
    seed,
    nodes,
    rate,
    system,
    outageThresholdMs,
    diskProfile,
    nodeCpu,
    ...rest
  } = request;
  return commandFor('sweep', [system], {
    ...rest,
    regions: JSON.stringify(request.regions),
    'node-cpu': nodeCpu,
    'disk-profile': diskProfile,
    target,
    world,
    seed,
    nodes,
    rate,
    network,
    ...toxiproxyFlag({ toxiproxy }),
    'outage-threshold': outageThresholdMs,
  });
}
