/**
 * Loads a bug of the catalogue, whose node must be a module, to run its episodes in this process.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runBatch } from '#src/adapter/stepped/explorer/in-module';
import { drawProfile } from '#src/adapter/stepped/explorer/profile';
import { leadOnly } from '#src/adapter/stepped/explorer/quick-episode';
import { setupOf } from '#src/adapter/stepped/explorer/setup-of';
import { type Step, stepOf, withSeededRandom } from '#src/adapter/stepped/module';
import { steppedSystem } from '#src/adapter/stepped/system';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { named } from '#src/run/loop/run-stepped';
import { loadSystemFile } from '#src/run/spec/system-files';
import type { Found } from '#src/system-kind/step-loop';
import { systems } from '#src/systems/index';
import { writeProject } from '../catalogue/all.ts';
import type { Variant } from '../catalogue/bug.ts';

/** The fields with which a test repeats a failing episode. */
export type Suspect = Partial<Found>;

/** The generated test of one seed. */
export interface Test {
  /** Whether the episode's profile enables this move or probe. */
  enables(episodeSeed: number, move: string): boolean;
  /** Runs an episode with the quick checks, and returns its failure. A lead is no failure. */
  search(episodeSeed: number): Promise<Suspect | undefined>;
  /** Whether the episode fails as a recorded test, which passes with the bug's twin. */
  confirms(suspect: Suspect): Promise<boolean>;
}

export interface Subject {
  readonly bug: string;
  /** Returns the test of a hunt with these kinds of fault, or undefined if it has no episode. */
  testOf(seed: number, nemesis?: readonly string[]): Test | undefined;
}

async function loadVariant(bug: string, folder: string, variant: Variant) {
  const name = `${bug}-${variant}`;
  const { adapter } = writeProject(bug, join(folder, name), variant);
  const text = readFileSync(adapter, 'utf8').replace(/^name: .*/m, `name: ${name}`);
  writeFileSync(adapter, text);
  const system = await loadSystemFile(adapter);
  const subject = { system, systemFile: systems.get(system)?.file };
  return { subject, stepped: steppedSystem(parse(text), adapter) };
}

export async function loadBug(bug: string, folder: string): Promise<Subject> {
  const { subject, stepped } = await loadVariant(bug, folder, 'bug');
  const twin = await loadVariant(bug, folder, 'twin');
  if (!('module' in stepped.program)) throw new RangeError(`the node of ${bug} is no module`);
  const step: Step & { readonly sync?: Step } = stepOf(await import(stepped.program.module));
  const module = { step: withSeededRandom(step.sync ?? step), copiesPayloads: 'sync' in step };

  function testOf(seed: number, nemesis?: readonly string[]): Test | undefined {
    const spec = drawTest(nemesis ? { ...subject, nemesis } : subject, seed);
    if (spec.episode === undefined) return undefined;
    const { search: _, ...episode } = spec.episode;
    const shared = { setup: setupOf(stepped, named(spec)), events: stepped.events };
    async function verdictOf(found: Suspect, variant = subject): Promise<string> {
      const test = {
        ...spec,
        ...variant,
        time: episode.ms / 1000,
        episode: { ...episode, ...found },
      };
      const { verdict } = await runSimulated(test, { endsEarly: true });
      return verdict.kind;
    }
    return {
      enables(episodeSeed, move) {
        const { moves, probes, depositions, leftovers } = drawProfile(shared.setup, episodeSeed);
        const enabled = [...Object.keys({ ...moves, ...probes }), ...depositions, ...leftovers];
        return enabled.includes(move);
      },
      async search(episodeSeed) {
        const task = { seed: episodeSeed, profile: episodeSeed };
        // A search runs one build, so an episode with an upgrade runs as a test, as in a hunt.
        if (episode.faults.includes('upgrade'))
          return (await verdictOf(task)) === 'failed' ? task : undefined;
        const results = runBatch(module, { ...shared, continuesPast: [], tasks: [task] });
        const [{ suspect } = {}] = await Array.fromAsync(results);
        if (suspect === undefined || suspect.name.startsWith(leadOnly)) return undefined;
        const { name: suspicion, ...found } = suspect;
        return { ...found, suspicion };
      },
      confirms: async (suspect) =>
        (await verdictOf(suspect)) === 'failed' &&
        (await verdictOf(suspect, twin.subject)) === 'passed',
    };
  }
  return { bug, testOf };
}
