/** `dissent compare --nemesis standard`: the flags of a scorecard. */

import { randomInt } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { BadInput } from '#packages/core/errors';
import { shortPath } from '#packages/core/short-path';
import { scorecardSummary } from '#reports/scorecard/render';
import { subjectsOf } from '../batch/scorecard/plan.ts';
import { scenariosNamed, standard } from '../batch/scorecard/scenarios.ts';
import { scorecard } from '../batch/scorecard/scorecard.ts';
import { storedScorecard } from '../batch/scorecard/stored.ts';
import { systemsGiven } from '../batch/system-argument.ts';
import { systems as known } from '../systems/index.ts';
import { enterProject, findProjectFile } from './project.ts';
import { resumeOptions, runOptions } from './shared-options.ts';
import type { Outcome, Shell } from './shell.ts';
import { type TestFlags, testRequest } from './test-options.ts';

export interface ScorecardFlags extends TestFlags {
  readonly rounds: number;
  readonly machine?: string;
  readonly scenario?: readonly string[];
}

/** The real path of each stored scorecard among the arguments, since `latest` moves on. */
function storedAmong(given: readonly string[], { out }: ScorecardFlags): Map<string, string> {
  return new Map(
    given.flatMap((one) => {
      const path = known.has(one) ? undefined : [one, join(out, one)].find(storedScorecard);
      return path === undefined ? [] : [[one, shortPath(realpathSync(path))]];
    }),
  );
}

export const isScorecard = (given: readonly string[], flags: ScorecardFlags): boolean =>
  flags.nemesis?.includes(standard) === true ||
  flags.scenario !== undefined ||
  storedAmong(given, flags).size > 0;

const otherFlags = [
  'capacity',
  'max-p99',
  'vary',
  'intensity',
  'interval',
  'require',
  'closed-loop',
];

/** Throws BadInput for the flags of generated schedules and of other comparisons. */
function refuseOtherFlags({ nemesis = [] }: ScorecardFlags, command: Command): void {
  const other = command.options.find(
    (option) =>
      otherFlags.includes(option.name()) &&
      command.getOptionValueSource(option.attributeName()) === 'cli',
  );
  const kind = nemesis.find((one) => one !== standard);
  const flag = other ? `--${other.name()}` : kind && `--nemesis ${kind}`;
  if (flag === undefined) return;
  throw new BadInput(
    `${flag} does not apply to a scorecard, whose scenarios say what happens.\nnext: omit it; --scenario chooses and adds scenarios`,
  );
}

export async function runScorecard(
  shell: Shell,
  given: readonly string[],
  flags: ScorecardFlags,
  command: Command,
): Promise<Outcome> {
  refuseOtherFlags(flags, command);
  const paths = storedAmong(given, flags);
  const stored = [...paths.values()];
  const named = given.filter((one) => !paths.has(one));
  const isProject =
    named.length === 0 && (stored.length === 0 || (stored.length === 1 && findProjectFile()));
  const systems = await systemsGiven(isProject ? [enterProject(command)] : named, flags.machine);
  const { nemesis: _, schedule: own, scenario: chosen = [standard], ...others } = flags;
  const { nemesis: __, schedule: ___, ...test } = await testRequest(others);
  // A file is added to the standard scenarios, whereas names select among them.
  const isAdded = flags.nemesis !== undefined && chosen.every((one) => /[./]/.test(one));
  const scenarios = scenariosNamed([
    ...(isAdded ? [standard] : []),
    ...chosen,
    ...(own ? [own] : []),
  ]);
  const { seed = randomInt(2 ** 31) } = flags;
  const hasRounds = command.getOptionValueSource('rounds') !== 'default';
  const request = {
    ...test,
    systems,
    stored,
    scenarios,
    seed,
    ...(hasRounds && { rounds: flags.rounds }),
  };
  if (flags.dryRun) {
    const subjects = subjectsOf({ ...request, rounds: 1 });
    for (const scenario of scenarios) {
      shell.line(`${scenario.name}: ${scenario.title}`);
      for (const subject of subjects) {
        const why = subject.whyNotTested(scenario);
        if (why !== undefined) shell.line(`  ${subject.name} is not tested: ${why}`);
      }
    }
    shell.line(`seed ${seed}; nothing was run`);
    return { result: scenarios };
  }
  const fixed = flags.seed === undefined ? ['--seed', `${seed}`] : [];
  const resume = resumeOptions(flags, fixed);
  const commandLine =
    'commandLine' in resume && resume.commandLine.map((word) => paths.get(word) ?? word);
  const options = { ...runOptions(flags, shell), ...(commandLine ? { commandLine } : resume) };
  const { result, exitCode, folder } = await scorecard(request, options);
  shell.line(scorecardSummary(result));
  return { result, exitCode, resumable: folder };
}
