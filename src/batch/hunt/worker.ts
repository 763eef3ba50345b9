/** A worker thread of a simulated hunt. It handles one job at a time. */

import { parentPort, workerData } from 'node:worker_threads';
import { toSentError } from '../../run/execute/sent-error.ts';
import { loadParts } from '../../run/spec/parts.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Reply } from '../pool.ts';
import type { Attempt, HuntJob, HuntResponses, Origin } from './jobs.ts';
import { failurePage } from './repro/explain.ts';
import { runSimulated } from './run-simulated.ts';
import { shrinkTest } from './shrink/shrink-simulated.ts';
import { drawTest } from './strategies.ts';
import type { HuntSubject } from './subject.ts';

type Response = HuntResponses[HuntJob['kind']];

const subject = workerData as HuntSubject;
const loaded = loadParts(subject);

/** Nothing stops a native program from using an instruction that is not deterministic, perhaps only after some faults. */
const verifiedEvery = 50;

const testOf = ({ seed, spec }: Origin): TestSpec => spec ?? drawTest(subject, seed);

async function attempt(origin: Origin): Promise<Attempt> {
  const isVerified = subject.isNative === true && origin.seed % verifiedEvery === 0;
  const options = { features: origin.spec !== undefined, isVerified };
  const { verdict, endNs, coverage, features } = await runSimulated(testOf(origin), options);
  return { seed: origin.seed, verdict, virtualSeconds: endNs / 1e9, coverage, features };
}

async function respond(job: HuntJob): Promise<Response> {
  await loaded;
  if (job.kind === 'explain') return failurePage(job.repro, job.command);
  if (job.kind === 'shrink') return (await shrinkTest(testOf(job), job.seed, job.budgetMs)).repro;
  if (job.kind === 'verify') {
    await runSimulated(testOf(job), { by: [], isVerified: true });
    return undefined;
  }
  const attempts: Attempt[] = [];
  const origins = job.kind === 'guided' ? job.tests : job.seeds.map((seed) => ({ seed }));
  for (const origin of origins) attempts.push(await attempt(origin));
  return attempts;
}

const send = (reply: Reply<Response>): void => parentPort?.postMessage(reply);

parentPort?.on('message', (job: HuntJob) => {
  respond(job).then(
    (answer) => send({ kind: 'answer', answer }),
    (error: unknown) => send({ kind: 'error', error: toSentError(error, JSON.stringify(job)) }),
  );
});
