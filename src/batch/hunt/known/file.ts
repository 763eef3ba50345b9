/** Reads the files of `--known`: one signature per line, each optionally followed by conditions. */

import { faults } from '#nemesis/index';
import { BadInput } from '#packages/core/errors';
import { readUserText } from '#packages/core/user-files/text';
import { plain, shorten } from '#reports/kit/text';
import { type ConditionName, conditionNames, fits, type KnownFailure } from './match.ts';
import { publishedFailures } from './published.ts';

const signatureStart = /^(?:(?:crash|invariant|assertion|liveness|checker .+?): \S|checker .*\*)/;
const condition = new RegExp(`^(${conditionNames.join('|')}): ?(.*)$`);

const beforeCondition = /\s\|\s+(?=\w+:(?:\s|$))/;

const allowed =
  'allowed: a signature as a hunt prints it, such as "checker linearizable: stale-read"; ' +
  `after "|" or below it conditions (${conditionNames.join(', ')}), such as "fault: kill"; comments after "#"`;

/** Tolerates the label that a hunt prints, and the dash and quotes of a YAML list. */
const contentOf = (line: string): string =>
  line
    .replace(/(?:^|\s)#.*/, '')
    .trim()
    .replace(/^(?:- +)?(?:(?:New )?signature: +)?/, '')
    .replace(/^(["'])(.*)\1$/, '$2');

function problemOf(name: string, pattern: string): string | undefined {
  if (pattern === '') return 'has no value';
  const kinds = [...faults.keys()];
  if (name !== 'fault' || kinds.some((kind) => fits(pattern, kind))) return undefined;
  return `names no fault kind; allowed: ${kinds.join(', ')}`;
}

/** Each signature and condition, with its file and line. */
const partsOf = (path: string) =>
  readUserText(path, 'the known failures')
    .split('\n')
    .flatMap((line, index) =>
      contentOf(line)
        .split(beforeCondition)
        .map((text) => ({ source: `${path}:${index + 1}`, text: text.trim() })),
    );

function readFile(path: string): readonly KnownFailure[] {
  const entries: KnownFailure[] = [];
  let conditions: [ConditionName, string][] | undefined;
  for (const { source, text } of partsOf(path)) {
    const refusal = (why: string) =>
      new BadInput(`${source}: "${shorten(plain(text), 100)}" ${why}`);
    const [, name, value = ''] = condition.exec(text) ?? [];
    if (name !== undefined) {
      const whole = value.trim().replace(/^(["'])([^"']*)\1$/, '$2');
      for (const pattern of name === 'fault' ? whole.split(/, */) : [whole]) {
        const problem = conditions ? problemOf(name, pattern) : 'must follow a signature';
        if (problem !== undefined) throw refusal(problem);
        conditions?.push([name as ConditionName, pattern]);
      }
    } else if (signatureStart.test(text)) {
      conditions = [];
      entries.push({ source, signature: text, conditions });
    } else if (text !== '') throw refusal(`is neither a signature nor a condition; ${allowed}`);
  }
  return entries;
}

/** `sources`: files, or `published`. Custom faults must be loaded. Throws BadInput. */
export const readKnown = (sources: string | readonly string[] = []): readonly KnownFailure[] =>
  [sources].flat().flatMap((one) => (one === 'published' ? publishedFailures : readFile(one)));
