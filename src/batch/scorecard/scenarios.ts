/** Chooses the scenarios of a scorecard. */

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { loadScenario, type Scenario } from '#nemesis/scenario/file';
import { BadInput } from '#packages/core/errors';
import { exampleFile } from '../example-file.ts';

/** The value of `--nemesis` that asks for a scorecard. */
export const standard = 'standard';

const standardNames: readonly string[] = [
  'no-fault',
  'leader-killed',
  'follower-killed',
  'leader-paused',
  'all-restarted',
  'leader-isolated',
  'follower-isolated',
  'leader-inbound-cut',
  'follower-inbound-cut',
  'chained',
  'quorum-loss',
  'constrained-election',
  'slow-leader-disk',
  'slow-follower-link',
  'long-catch-up',
  'fast-follower-clock',
  'slow-leader-clock',
  'slow-clock-then-isolated',
];

export function standardScenario(name: string): Scenario {
  const file = `examples/schedules/standard/${name}.json`;
  return loadScenario(fileURLToPath(new URL(file, import.meta.resolve('dissent/package.json'))));
}

/** Loads scenarios by their names or files; `standard` stands for all of ours. Throws BadInput. */
export function scenariosNamed(given: readonly string[]): Scenario[] {
  const names = new Set(given.flatMap((one) => (one === standard ? standardNames : one)));
  const scenarios = [...names].map((name) => {
    if (standardNames.includes(name)) return standardScenario(name);
    if (existsSync(exampleFile(name))) return loadScenario(exampleFile(name));
    throw new BadInput(
      `"${name}" is neither a scenario nor a file; there are: ${standardNames.join(', ')}.\nnext: see docs/scorecard.md`,
    );
  });
  const twice = scenarios.find(
    (one, at) => scenarios.findIndex(({ name }) => name === one.name) < at,
  );
  if (twice === undefined) return scenarios;
  throw new BadInput(`two scenarios are called ${twice.name}.\nnext: rename the file of one`);
}
