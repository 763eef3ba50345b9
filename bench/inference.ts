/**
 * Hunts the catalogue's twins without their mappings of messages. Each must pass with the mapping
 * that its hunt infers. The cost is the CPU time of a hunt of one test, less that of the same hunt
 * with `events.messages: none`. Linux only.
 *
 *     npm run bench -- inference [--part stepped,extra] [--only NAMES] [--runs 300] [--seed 1]
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parse, stringify } from 'yaml';
import { protocolRules } from '#checkers/protocol/all';
import { isMissed } from '#packages/core/claim';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import { bugNamed, catalogue, writeProject } from './catalogue/all.ts';
import { parts } from './catalogue/bug.ts';
import { hunt } from './catalogue/hunt.ts';
import { count, selected } from './options.ts';

const { values } = parseArgs({
  options: {
    part: { type: 'string', default: 'stepped' },
    only: { type: 'string' },
    runs: { type: 'string', default: '300' },
    seed: { type: 'string', default: '1' },
    out: { type: 'string', default: 'store/inference' },
  },
});

const chosenParts = selected(values.part, parts);
const twins = (
  values.only?.split(',').map(bugNamed) ??
  catalogue.filter(({ part }) => chosenParts.includes(part))
).filter((bug, i, all) => all.findIndex(({ twinKey }) => twinKey === bug.twinKey) === i);

async function huntTwin(name: string, messages: 'none' | undefined, runs: number) {
  const out = resolve(values.out, name, `${messages ?? 'inferred'}-${runs}`);
  rmSync(out, { recursive: true, force: true });
  const project = writeProject(name, join(out, 'project'), 'twin');
  const { events, ...adapter } = parse(readFileSync(project.adapter, 'utf8'));
  const {
    pairing: _,
    stateless: __,
    optional = [],
    ...kept
  } = typeof events === 'string' ? { preset: events } : { ...events };
  const patterns = optional.filter((key: string) => !key.startsWith('messages.'));
  writeFileSync(
    project.adapter,
    stringify({ ...adapter, events: { ...kept, messages, optional: patterns } }),
  );
  const checkout = join(import.meta.dirname, '..');
  const request = {
    checkout,
    seed: count(values.seed),
    runs,
    cpuSeconds: Infinity,
    flags: [],
    out,
  };
  return { ...(await hunt({ ...project, ...request })), out };
}

function rulesTestedIn(out: string): number {
  const { claims = [] }: Partial<HuntResult> = JSON.parse(
    readFileSync(join(out, 'hunt.json'), 'utf8') || '{}',
  );
  return claims.filter((one) => protocolRules.has(one.name) && !isMissed(one)).length;
}

for (const { name } of twins) {
  const { outcome, tests, signature, out } = await huntTwin(name, undefined, count(values.runs));
  const [inferred, plain] = await Promise.all([
    huntTwin(name, undefined, 1),
    huntTwin(name, 'none', 1),
  ]);
  const cost = (inferred.totalCpuSeconds - plain.totalCpuSeconds).toFixed(1);
  const verdict = outcome === 'passed' ? outcome : `${signature ?? outcome}, see ${out}`;
  console.log(`${name}: ${tests} tests, ${rulesTestedIn(out)} rules, ${cost} CPU s; ${verdict}`);
  if (outcome !== 'passed') process.exitCode = 1;
}
