/**
 * Screens a library's mutants and rewrites their lists. It prints only counts, which reveal nothing
 * of the held-out half, and resumes from a file beside the binary.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { adapterName } from '../build.ts';
import type { Server } from '../plant.ts';
import { type Evidence, type Evidences, findHarm, isTrivial } from './find-harm.ts';
import { firstFailure, loadRelease } from './first-tests.ts';
import { type Library, sitesIn } from './libraries.ts';
import { type Mutant, writeMutants } from './list.ts';
import { startScheduler } from './scheduler.ts';
import type { Site } from './sites.ts';

export interface Screening {
  readonly cache: string;
  readonly schedules: number;
  /** How many harmful mutants are hunted, rarest harm first. */
  readonly candidates: number;
  /** A checkout of 0.6.0. */
  readonly release: string;
}

interface Progress {
  nextSeed: number;
  readonly evidences: Evidences;
  /** By server and mutant. */
  readonly firstFailures: Record<string, number>;
}

/** With the server on which it did the most harm. A single failure could be the library's own. */
function harmful(site: Site, evidence: Evidence | undefined, servers: readonly Server[]): Mutant[] {
  if (evidence === undefined || isTrivial(evidence)) return [];
  const on = (one: Server) => evidence.harms.filter(({ server }) => server === one);
  const server = servers.reduce((best, one) => (on(one).length > on(best).length ? one : best));
  const seeds = on(server).map(({ seed }) => seed);
  if (seeds.length < 2) return [];
  const harm = [...new Set(on(server).map((one) => one.harm))].sort().join(', ');
  const schedules = Math.ceil(evidence.lastSeed / servers.length);
  const { name, file, line, fn, operator } = site;
  return [{ server, file, line, fn, operator, name, harm, seeds, schedules }];
}

/** Mutants are duplicates if two schedules end in the same harm after the same messages. */
function distinct(mutants: readonly Mutant[], evidences: Evidences): Mutant[] {
  const outcomes = mutants.map(
    ({ name }) => new Set(evidences[name]?.harms.map((one) => JSON.stringify(one))),
  );
  const firsts = outcomes.map((one) =>
    outcomes.findIndex((other) => one.intersection(other).size >= 2),
  );
  return mutants.filter((_, i) => firsts[i] === i);
}

const rateOf = ({ seeds, schedules }: Mutant): number => seeds.length / schedules;

export async function screen(library: Library, screening: Screening): Promise<void> {
  const { servers } = library;
  const folder = library.build(screening.cache);
  const sites = sitesIn(folder).filter(({ file }) => library.files.test(file));
  const path = join(folder, `screening-${library.name}.json`);
  const progress: Progress = existsSync(path)
    ? JSON.parse(readFileSync(path, 'utf8'))
    : { nextSeed: 0, evidences: {}, firstFailures: {} };
  const { evidences, firstFailures } = progress;
  const save = (): void => writeFileSync(path, JSON.stringify(progress));
  const report = (stage: string, { length }: readonly unknown[]): void =>
    console.log(`${library.name}: ${length} ${stage}`);

  using scheduler = startScheduler(join(folder, 'server'), library.name);
  while (progress.nextSeed <= screening.schedules) {
    const seed = progress.nextSeed++;
    for (const server of servers.filter((_, i) => seed === 0 || seed % servers.length === i)) {
      await findHarm(scheduler, { server, seed }, sites, evidences);
    }
    save();
  }
  const reached = sites.flatMap(({ name }) => evidences[name] ?? []);
  const found = sites.flatMap((site) => harmful(site, evidences[site.name], servers));
  const ranked = distinct(
    found.toSorted((a, b) => rateOf(a) - rateOf(b)),
    evidences,
  );
  report('compile', sites);
  report('are reached', reached);
  report('fail without faults or run away', reached.filter(isTrivial));
  report('others do harm', found);
  report('are distinct', ranked);

  const candidates = ranked.slice(0, screening.candidates);
  const survivors: Mutant[] = [];
  for (const mutant of candidates) {
    const adapter = join(folder, adapterName(mutant.server, 'events'));
    const key = `${mutant.server} ${mutant.name}`;
    firstFailures[key] ??= await firstFailure(
      await loadRelease(screening.release),
      adapter,
      mutant.name,
    );
    save();
    if (firstFailures[key] === 0) survivors.push(mutant);
    writeMutants(servers, survivors);
  }
  report(`of ${candidates.length} survive ten tests`, survivors);
}
