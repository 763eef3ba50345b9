/**
 * Shows that the planted Raft and Paxos bugs and mutants do harm. The benchmark
 * `catalogue` hunts them. protocol-bugs/README.md describes the options. Needs Cargo and x86-64
 * Linux.
 */

import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { count, selected } from './options.ts';
import { adapterName, build, defaultCache } from './protocol-bugs/build.ts';
import { halves, planted } from './protocol-bugs/halves.ts';
import { harmOf, harmOfMutant } from './protocol-bugs/harm.ts';
import { libraryOf, requireSite } from './protocol-bugs/mutants/libraries.ts';
import { halfNames, type Mutant, readMutants, summaryOf } from './protocol-bugs/mutants/list.ts';
import { type Bug, mutatedServers, servers } from './protocol-bugs/plant.ts';
import { harmOfSchedule } from './protocol-bugs/schedules.ts';

const { values } = parseArgs({
  options: {
    half: { type: 'string', default: 'tuning' },
    server: { type: 'string' },
    mutants: { type: 'boolean' },
    only: { type: 'string' },
    controls: { type: 'boolean' },
    harm: { type: 'string' },
    cache: { type: 'string', default: defaultCache },
  },
});

/** A control has no name. */
type Subject = Pick<Bug, 'server'> & Partial<Bug> & { readonly mutant?: Mutant };

const usesMutants = values.mutants === true;
const chosen: readonly Bug['server'][] = usesMutants
  ? selected(values.server ?? mutatedServers.join(), mutatedServers)
  : selected(values.server ?? 'raft,paxos', servers);
const cache = resolve(values.cache);

function chosenSubjects(): readonly Subject[] {
  if (values.controls) return chosen.map((server) => ({ server }));
  const bugs = selected(values.half, halfNames)
    .flatMap((half): (Subject & Pick<Bug, 'name'>)[] =>
      usesMutants
        ? readMutants(half).map((mutant) => ({ ...mutant, mutant, summary: summaryOf(mutant) }))
        : halves[half],
    )
    .filter(({ server }) => chosen.includes(server));
  const names = bugs.map(({ name }) => name);
  const only = values.only === undefined ? names : selected(values.only, names);
  return bugs.filter(({ name }) => only.includes(name));
}

const subjects = chosenSubjects();

function folderOf({ server, name }: Subject): string {
  if (!usesMutants) return join(build(cache, planted), name ? 'planted' : 'control');
  const folder = libraryOf(server).build(cache);
  if (name !== undefined) requireSite(folder, name);
  return folder;
}

function print({ server, name = 'control' }: Subject, text = ''): void {
  console.log(`${server.padEnd(10)}  ${name.padEnd(30)}  ${text}`);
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

if (values.harm !== undefined) {
  for (const subject of subjects) {
    const { isExpected, text } = await showHarm(subject, count(values.harm));
    print(subject, text);
    if (!isExpected) process.exitCode = 1;
  }
} else {
  for (const subject of subjects) print(subject, subject.summary);
  for (const folder of new Set(subjects.map(folderOf))) console.log(dirname(folder));
}
