/** A worker thread of a simulated hunt. It handles one job at a time. */

import { workerData } from 'node:worker_threads';
import { loadParts } from '../../run/spec/parts.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { registerSystemFile } from '../../run/spec/system-files.ts';
import { serveJobs } from '../pool.ts';
import { isHarnessError, unfinished } from './harness-errors.ts';
import type { Attempt, HuntJob, HuntResponses, Origin, WorkerData } from './jobs.ts';
import { newSymptoms } from './known/match.ts';
import { failurePage } from './repro/explain.ts';
import { originOf, type Repro, reproOf } from './repro/repro.ts';
import { inconclusive, runSimulated } from './run-simulated.ts';
import type { Run } from './runner.ts';
import { runShrinkJob } from './shrink/pooled.ts';
import { shrinkTest } from './shrink/shrink-simulated.ts';
import { drawTest, strategyOf } from './strategies.ts';
import { factsOf } from './tested.ts';
import { isUnexplained } from './unexplained.ts';

type Response = HuntResponses[HuntJob['kind']];

const { subject, knownFailures, findsPoints, coversLines } = workerData as WorkerData;
const loaded = loadParts(subject, registerSystemFile);

/**
 * Nothing stops a native program from using an instruction that is not deterministic, perhaps only
 * after some faults.
 */
const verifiedEvery = 50;

const testOf = ({ seed, spec }: Origin): TestSpec => spec ?? drawTest(subject, seed);

/** Built-in algorithms hash their events only on request. */
async function unshrunkOf({ spec, outcome }: Run, seed: number): Promise<Repro> {
  const { traceHash = '' } = outcome.traceHash ? outcome : await runSimulated(spec, { hash: true });
  const run = { spec, outcome: { ...outcome, traceHash } };
  return reproOf(run, { ...originOf(run), seed });
}

async function attempt(origin: Origin, isGuided: boolean): Promise<Attempt> {
  const [{ seed }, spec] = [origin, testOf(origin)];
  const isVerified = subject.isNative === true && seed % verifiedEvery === 0;
  const options = { features: isGuided, findsPoints, coversLines, isVerified, knownFailures };
  const running = runSimulated(spec, options);
  // If a program is not deterministic, no later result counts either.
  const outcome = await (isVerified ? running : running.catch(inconclusive));
  const { verdict, endNs, coverage, features } = outcome;
  const run = { spec, outcome };
  const facts = factsOf(run, subject);
  const unshrunk = newSymptoms(verdict).length > 0 ? await unshrunkOf(run, seed) : undefined;
  const observed = findsPoints && { spec, sightings: outcome.sightings };
  return {
    ...observed,
    ...(isUnexplained(outcome) && { unexplained: spec }),
    seed,
    verdict,
    virtualSeconds: endNs / 1e9,
    coverage,
    features,
    facts,
    source: outcome.source,
    traceHash: outcome.traceHash,
    unshrunk,
    ...(unshrunk && strategyOf(spec.system, 'sim').isCostly && { outcome }),
  };
}

async function respond(job: HuntJob): Promise<Response> {
  await loaded;
  if (job.kind === 'explain') return failurePage(job.repro, job.command, true);
  if (job.kind === 'shrink') {
    const { seed, budgetMs, signature, traceHash } = job;
    return (await shrinkTest(testOf(job), seed, budgetMs, { signature, knownFailures, traceHash }))
      .repro;
  }
  if (job.kind === 'verify') {
    await runSimulated(testOf(job), { by: [], isVerified: true });
    return undefined;
  }
  if (!('tests' in job)) return runShrinkJob(job, knownFailures);
  const attempts: Attempt[] = [];
  for (const origin of job.tests) {
    const tried = attempt(origin, job.kind === 'guided').catch((error: unknown) => {
      if (!isHarnessError(error)) throw error;
      return unfinished(origin.seed, testOf(origin), subject, error);
    });
    attempts.push(await tried);
  }
  return attempts;
}

serveJobs(respond);
