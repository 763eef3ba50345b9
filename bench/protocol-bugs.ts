/**
 * Which planted Raft and Paxos bugs do default simulated hunts find within a CPU budget?
 * protocol-bugs/README.md describes the options. Needs Cargo and x86-64 Linux.
 */

import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { heldOut } from './protocol-bugs/bugs/held-out.ts';
import { operationsHeldOut } from './protocol-bugs/bugs/operations-held-out.ts';
import { operationsTuning } from './protocol-bugs/bugs/operations-tuning.ts';
import { tuning } from './protocol-bugs/bugs/tuning.ts';
import {
  adapterAgainst,
  adapterName,
  modes as allModes,
  build,
  type Mode,
} from './protocol-bugs/build.ts';
import { generatorParts } from './protocol-bugs/generator-parts.ts';
import { harmOf, harmOfMutant } from './protocol-bugs/harm.ts';
import { type Hunted, hunt } from './protocol-bugs/hunt.ts';
import { libraryOf, sitesIn } from './protocol-bugs/mutants/libraries.ts';
import { halfNames, type Mutant, readMutants, summaryOf } from './protocol-bugs/mutants/list.ts';
import { screen } from './protocol-bugs/mutants/screen.ts';
import { type Bug, mutatedServers, servers } from './protocol-bugs/plant.ts';
import { harmOfSchedule } from './protocol-bugs/schedules.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    half: { type: 'string', default: 'tuning' },
    server: { type: 'string' },
    mutants: { type: 'boolean' },
    stepped: { type: 'boolean' },
    screen: { type: 'string' },
    candidates: { type: 'string', default: '1000' },
    only: { type: 'string' },
    controls: { type: 'boolean' },
    mode: { type: 'string' },
    against: { type: 'string' },
    seeds: { type: 'string', default: '1' },
    cpu: { type: 'string', default: '90' },
    'shrink-budget': { type: 'string', default: '0' },
    harm: { type: 'string' },
    list: { type: 'boolean' },
    cache: { type: 'string', default: join(homedir(), '.cache', 'dissent', 'protocol-bugs') },
    out: { type: 'string', default: 'store/protocol-bugs' },
  },
});

function selected<T extends string>(list: string, choices: readonly T[]): T[] {
  return list.split(',').map((name) => {
    const found = choices.find((choice) => choice === name);
    if (found !== undefined) return found;
    throw new RangeError(`unknown: ${name}; allowed: ${choices.join(', ')}`);
  });
}

function count(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new RangeError(`not a whole number: ${text}`);
}

/** A control has no name. */
type Subject = Pick<Bug, 'server'> & Partial<Bug> & { readonly mutant?: Mutant };

const halves = {
  tuning: [...tuning, ...operationsTuning],
  'held-out': [...heldOut, ...operationsHeldOut],
};

const usesMutants = values.mutants || values.stepped || values.screen !== undefined;
const chosen: readonly Bug['server'][] = usesMutants
  ? selected(values.server ?? mutatedServers.join(), mutatedServers)
  : selected(values.server ?? 'raft,paxos', servers);
const cache = resolve(values.cache, values.stepped ? 'stepped' : '');
if (values.stepped && (values.screen ?? values.harm ?? values.mode) !== undefined)
  throw new RangeError('--stepped cannot be combined with --screen, --harm or --mode');

function chosenSubjects(): readonly Subject[] {
  if (values.controls) {
    // Each library has one stepped node.
    const distinct = new Set(chosen.flatMap((one) => libraryOf(one).servers.slice(0, 1)));
    return [...(values.stepped ? distinct : chosen)].map((server) => ({ server }));
  }
  const bugs = selected(values.half, halfNames)
    .flatMap((half): (Subject & Pick<Bug, 'name'>)[] =>
      usesMutants
        ? readMutants(half).map((mutant) => ({ ...mutant, mutant, summary: summaryOf(mutant) }))
        : halves[half],
    )
    .filter(({ server }) => chosen.includes(server))
    .filter(({ mutant }) => !(values.stepped && mutant?.file.startsWith('server/')));
  const names = bugs.map(({ name }) => name);
  const only = values.only === undefined ? names : selected(values.only, names);
  return bugs.filter(({ name }) => only.includes(name));
}

const subjects = chosenSubjects();
const modes = selected(
  values.mode ?? (values.against && !usesMutants ? 'none' : 'events'),
  Object.keys(allModes) as Mode[],
);
const seeds = values.seeds.split(',').map(count);
const planted = [...tuning, ...heldOut, ...operationsTuning, ...operationsHeldOut];

function folderOf({ server, name }: Subject): string {
  if (!usesMutants) return join(build(cache, planted), name ? 'planted' : 'control');
  const library = libraryOf(server);
  const folder = library.build(cache, values.stepped ? library.stepped() : undefined);
  if (name === undefined || sitesIn(folder).some((site) => site.name === name)) return folder;
  throw new Error(`the source of ${name} has changed: repeat --screen`);
}

const columns = {
  mode: 8,
  result: 11,
  'CPU s': 5,
  tests: 5,
  inconclusive: 12,
  seed: 5,
  faults: 8,
  failure: 44,
  generator: 0,
};

function print(
  { server, name = 'control' }: { server: string; name?: string },
  cells: readonly (string | number | undefined)[],
): void {
  const widths = [10, 30, ...Object.values(columns)];
  const padded = [server, name, ...cells].map((cell, i) =>
    String(cell ?? '-').padEnd(widths[i] ?? 0),
  );
  console.log(padded.join('  ').trimEnd());
}

function failureCells({ repro, shrunk }: Hunted): (string | number)[] {
  if (repro === undefined) return [];
  const { spec, origin, failure } = repro;
  return [
    origin.seed,
    shrunk ? `${origin.faults} > ${shrunk.spec.schedule.length}` : origin.faults,
    (failure.signature ?? failure.name).slice(0, columns.failure),
    generatorParts(shrunk?.spec ?? spec),
  ];
}

async function measure(subject: Subject, mode: Mode, seed: number): Promise<Hunted['outcome']> {
  const { server, name } = subject;
  const label = [server, name ?? 'control', mode, seed, ...(values.against ? ['against'] : [])];
  const out = resolve(values.out, label.join('-'));
  const hunted = await hunt({
    dissent: resolve(values.against ?? join(import.meta.dirname, '..'), 'bin', 'dissent.js'),
    adapter:
      values.against && !usesMutants && !values.mode && server === 'operations'
        ? adapterAgainst(folderOf(subject), resolve(values.against))
        : join(folderOf(subject), adapterName(server, mode)),
    bug: name,
    seed,
    cpuSeconds: count(values.cpu),
    shrinkSeconds: count(values['shrink-budget']),
    flags: positionals,
    out,
  });
  const { outcome, cpuSeconds, result } = hunted;
  print(subject, [
    mode,
    outcome,
    cpuSeconds.toFixed(0),
    result?.runs,
    result?.undecided,
    ...failureCells(hunted),
  ]);
  if (['failed', 'unconfirmed', 'error'].includes(outcome)) {
    console.error(`see ${out}`);
    process.exitCode = 1;
  }
  return outcome;
}

async function showHarm(subject: Subject, runs: number): Promise<ReturnType<typeof harmOf>> {
  const { server, name, schedule, mutant } = subject;
  const folder = folderOf(subject);
  if (mutant) return harmOfMutant(join(folder, 'server'), mutant, runs);
  if (usesMutants) throw new RangeError('--mutants --harm includes the controls: omit --controls');
  return name && schedule
    ? harmOfSchedule(join(folder, adapterName(server, 'events')), name, schedule, runs)
    : harmOf(join(folder, 'server'), server === 'paxos' ? server : 'raft', name, runs);
}

if (values.screen !== undefined) {
  if (values.against === undefined) throw new RangeError('--screen needs --against, with 0.6.0');
  const limits = { schedules: count(values.screen), candidates: count(values.candidates) };
  for (const library of new Set(chosen.map(libraryOf))) {
    await screen(library, { ...limits, cache, release: resolve(values.against) });
  }
} else if (values.list) {
  for (const subject of subjects) print(subject, [subject.summary]);
  for (const folder of new Set(subjects.map(folderOf))) console.log(dirname(folder));
} else if (values.harm !== undefined) {
  for (const subject of subjects) {
    const { isExpected, text } = await showHarm(subject, count(values.harm));
    print(subject, [text]);
    if (!isExpected) process.exitCode = 1;
  }
} else {
  print({ server: 'server', name: 'bug' }, Object.keys(columns));
  const wanted = values.controls ? 'clean' : 'found';
  for (const mode of modes) {
    let hits = 0;
    for (const seed of seeds) {
      for (const subject of subjects) if ((await measure(subject, mode, seed)) === wanted) hits++;
    }
    console.log(`${mode}: ${hits} of ${seeds.length * subjects.length} ${wanted}`);
  }
}
