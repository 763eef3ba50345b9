/**
 * Prints an algorithm's options, run results and scenario output as JSON: `node --import
 * ./register.ts describe.ts <name>`.
 */

import { readFileSync } from 'node:fs';
import { explain } from '#src/batch/hunt/repro/explain';
import type { Repro } from '#src/batch/hunt/repro/repro';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import type { TestSpec } from '#src/run/spec/spec';
import { systems } from '#src/systems/index';
import { parseScenario } from '#study/scenario/parse';
import { playScenario } from '#study/scenario/play';

const [system = ''] = process.argv.slice(2);
const seeds = [1, 2, 3, 4, 5, 6];

const scenario = new URL('../../../examples/scenarios/raft-figure-7.yaml', import.meta.url);

async function explained(spec: TestSpec, traceHash: string) {
  const repro: Repro = {
    kind: 'dissent-repro',
    spec,
    failure: { by: 'invariant', name: '', explanation: '' },
    traceHash,
    operations: 0,
    origin: { seed: spec.seed, faults: 0, operations: 0, tried: 0 },
  };
  const { events, era, leaderships, results } = await explain(repro);
  return { events: events?.list.slice(0, 2000), era, leaderships, evidence: results.evidence };
}

const kind = systems.get(system);
const runs = [];
for (const seed of seeds) {
  const subject = { system, systemOptions: undefined, workload: undefined, nemesis: undefined };
  const spec = drawTest(subject, seed);
  const { verdict, coverage, traceHash } = await runSimulated(spec, { hash: true });
  const page =
    verdict.kind === 'failed' || seed === 1 ? await explained(spec, traceHash ?? '') : {};
  runs.push({ seed, spec, verdict, coverage, traceHash, page });
}
const text = readFileSync(scenario, 'utf8').replace('system: raft', `system: ${system}`);
const played = playScenario(parseScenario('figure-7.yaml', text));
console.log(
  JSON.stringify({
    options: kind?.options.safeParse({}).data,
    flags: kind?.flags,
    summary: kind?.summary,
    leaderless: kind?.leaderless,
    runs,
    scenario: played,
  }),
);
