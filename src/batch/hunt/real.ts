/** The world of a hunt on real processes: one cluster at a time, each checked from its run folder. */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { assertionsReached } from '#checkers/assertions';
import type { NetworkKind } from '../../cluster/network/network.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { omittedKinds } from './generate/declared.ts';
import { realStrategy } from './generate/real.ts';
import { pageFrom, reproReport } from './repro/explain.ts';
import { unshrunkRepro } from './repro/repro.ts';
import { saveFailure } from './repro/save-failure.ts';
import { retryingStart } from './retry-start.ts';
import type { HuntLimits, HuntWorld, TestedSeed } from './run-hunt.ts';
import { discard, type RealOutcome, realCandidates, runReal } from './run-real.ts';
import type { Run } from './runner.ts';
import { type ShrinkLimits, shrinkFailure } from './shrink/shrink-failure.ts';
import type { HuntSubject } from './subject.ts';

export interface RealSettings {
  /** Runs of a shrunk candidate before it counts as passing. Default: 3. */
  readonly runsPerCandidate: number;
  /** The URL of a running Toxiproxy, or which kind to start. Default: `auto`. */
  readonly toxiproxy: string;
  /** Default: the network that the system prefers. */
  readonly network?: NetworkKind | undefined;
}

export async function openReal(
  subject: HuntSubject,
  options: HuntLimits & RealSettings,
): Promise<HuntWorld & AsyncDisposable> {
  const { out, toxiproxy, network, signal, runsPerCandidate, shrinkBudgetMs: budgetMs } = options;
  const store = join(out, 'runs');
  const runTest = retryingStart(
    (spec) => runReal(spec, { store, toxiproxy, signal }),
    options.onTrouble,
  );

  function saveRun(failed: Run<RealOutcome>, seed: number, onRun: ShrinkLimits['onRun']) {
    // Shrinking discards all runs but the smallest failing one.
    const folders = [failed.outcome.folder];
    async function run(spec: TestSpec) {
      const outcome = await runTest(spec);
      if (outcome !== undefined) folders.push(outcome.folder);
      return outcome;
    }
    return saveFailure(join(out, `${subject.system}-real-${seed}`), {
      original: unshrunkRepro(failed),
      shrink: () =>
        shrinkFailure(failed, realCandidates(run, runsPerCandidate), { budgetMs, signal, onRun }),
      async explain(repro, command) {
        const folder = folders.find(existsSync);
        return folder === undefined
          ? undefined
          : pageFrom(await reproReport(folder, repro, command));
      },
    });
  }

  /** An interrupted run has no verdict, unless it had failed by then. */
  async function test(seed: number): Promise<readonly TestedSeed[]> {
    const spec = { ...realStrategy.generate(subject, seed), ...(network && { network }) };
    const outcome = await runTest(spec);
    if (outcome === undefined) return [];
    const { verdict } = outcome;
    if (verdict.kind !== 'failed') {
      discard(outcome);
      if (signal?.aborted === true) return [];
    }
    const save: TestedSeed['save'] = (onRun) => saveRun({ spec, outcome }, seed, onRun);
    return [{ seed, verdict, virtualSeconds: 0, coverage: coverageOf(outcome), save }];
  }

  return {
    world: 'real',
    workers: 1,
    omittedFaults: omittedKinds(subject),
    seedsPerJob: () => 1,
    attempt: async ([seed]) => (seed === undefined ? [] : test(seed)),
    async [Symbol.asyncDispose]() {
      // The link may point to a discarded run.
      const latest = join(store, 'latest');
      if (!existsSync(latest)) rmSync(latest, { force: true });
    },
  };
}

/** The coverage points in the nodes' traces, the faults that took effect, and the program's own reachability assertions. */
function coverageOf({ results }: RealOutcome): Record<string, number> {
  const reached: Record<string, number> = {};
  const corners = results.checkers['invariants']?.['corners'];
  if (typeof corners === 'object' && corners !== null) {
    for (const [name, count] of Object.entries(corners)) reached[name] = Number(count);
  }
  for (const { kind, outcome } of results.faults) {
    const name = `fault ${kind}`;
    reached[name] = (reached[name] ?? 0) + (outcome.kind === 'installed' ? 1 : 0);
  }
  return { ...reached, ...assertionsReached(results.checkers) };
}
