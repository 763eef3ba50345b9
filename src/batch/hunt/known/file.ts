/**
 * Reads the files of `--known`: one signature per line, each optionally followed by conditions.
 *
 * A signature is the text that identifies a failure across runs, such as
 * `checker linearizable: stale-read`. A hunt continues past the failures that such a file lists.
 */

import { faults } from '#nemesis/index';
import { perCommand } from '#packages/core/command-scope';
import { BadInput } from '#packages/core/errors';
import { warn } from '#packages/core/invocation';
import { readUserText } from '#packages/core/user-files/text';
import { plain, shorten } from '#reports/kit/text';
import { besideAdapter } from '../../../run/spec/system-files.ts';
import { adapterOf } from '../../../systems/index.ts';
import {
  type ConditionName,
  conditionNames,
  fits,
  type KnownFailure,
  versionBound,
} from './match.ts';
import { publishedFailures } from './published.ts';
import { whyUnmatchable } from './unmatchable.ts';

const signatureStart = /^(?:(?:crash|invariant|assertion|liveness|checker .+?): \S|checker .*\*)/;
const condition = new RegExp(`^(${conditionNames.join('|')}) ?: ?(.*)$`);

/**
 * Matches the "|" before a condition. An unknown name counts as a misspelled condition only with
 * the usual spaces around it, because a crash message may also contain "|".
 */
const beforeCondition = new RegExp(
  String.raw`\s\|\s+(?=\w+:(?:\s|$))|\|\s*(?=(?:${conditionNames.join('|')}) ?:(?!:))`,
);

const allowed =
  'allowed: a signature as a hunt prints it, such as "checker linearizable: stale-read"; ' +
  `after "|" or below it conditions (${conditionNames.join(', ')}), such as "fault: kill"; comments after "#"`;

/** Matches a condition with a quoted value, in which "#" and "|" are ordinary characters. */
const quotedCondition = /^\w+: *(?:"[^"]*"|'[^']*')(?=\s*$|\s+#|\s*\|)/;

/**
 * Returns the pattern at which a comment starts. It is stricter in `log:` and `disk:`, because logs
 * number things as in `segment #0`, and cutting that off would mute more than was meant.
 */
const commentIn = (text: string): RegExp =>
  /^(?:log|disk):/.test(text) ? /\s#+(?:\s|$)|(?:\t|\s\s)#/ : /(?:^|\s)#/;

/**
 * Splits a line into its signature and conditions, without its comment. It tolerates the label that
 * a hunt prints, and the dash and quotes of a YAML list.
 */
function partsOfLine(line: string): readonly string[] {
  const content = line.trim().replace(/^(?:- +)?(?:(?:New )?signature: +)?/, '');
  const [, , quoted] = /^(["'])(.*?)\1(?:\s+#.*)?$/.exec(content) ?? [];
  if (quoted !== undefined) return quoted.split(beforeCondition);
  const parts: string[] = [];
  for (let rest = content; ;) {
    const [head = ''] = quotedCondition.exec(rest) ?? [];
    const tail = rest.slice(head.length);
    const separator = beforeCondition.exec(tail);
    const part = tail.slice(0, separator?.index);
    const comment = commentIn(part).exec(part);
    parts.push(head + part.slice(0, comment?.index));
    if (comment !== null || separator === null) return parts;
    rest = tail.slice(separator.index + separator[0].length);
  }
}

function problemOf(name: string, pattern: string): string | undefined {
  if (pattern === '') return 'has no value';
  if (name === 'version' && /^[<>]/.test(pattern) && !versionBound.test(pattern)) {
    return 'is no version; allowed: 1.2.3, 1.2.* or <=1.2.3';
  }
  const kinds = [...faults.keys()];
  if (name !== 'fault' || kinds.some((kind) => fits(pattern, kind))) return undefined;
  return `names no fault kind; allowed: ${kinds.join(', ')}`;
}

/** Returns each signature and condition in a file, with its path and line number. */
const partsOf = (path: string) =>
  readUserText(path, 'the known failures')
    .split('\n')
    .flatMap((line, index) =>
      partsOfLine(line).map((text) => ({ source: `${path}:${index + 1}`, text: text.trim() })),
    );

const warned = perCommand(() => new Set<string>());

function warnIfUnmatchable(entry: KnownFailure): void {
  const { source, signature } = entry;
  const why = whyUnmatchable(entry);
  if (why === undefined || warned().has(source)) return;
  warned().add(source);
  warn(plain(`${source}: "${signature}" ${why}`));
}

function readFile(path: string): readonly KnownFailure[] {
  const entries: KnownFailure[] = [];
  let conditions: [ConditionName, string][] | undefined;
  for (const { source, text } of partsOf(path)) {
    const refusal = (why: string) =>
      new BadInput(`${source}: "${shorten(plain(text), 100)}" ${why}`);
    const [, name, value = ''] = condition.exec(text) ?? [];
    if (name !== undefined) {
      const whole = value.trim().replace(/^"([^"]*)"$|^'([^']*)'$/, '$1$2');
      for (const pattern of name === 'fault' ? whole.split(/ *, */) : [whole]) {
        const problem = conditions ? problemOf(name, pattern) : 'must follow a signature';
        if (problem !== undefined) throw refusal(problem);
        conditions?.push([name as ConditionName, pattern]);
      }
    } else if (signatureStart.test(text)) {
      conditions = [];
      entries.push({ source, signature: text, conditions });
    } else if (text !== '') throw refusal(`is neither a signature nor a condition; ${allowed}`);
  }
  for (const entry of entries) warnIfUnmatchable(entry);
  return entries;
}

/**
 * Reads known failures from files, or the shipped ones for the source `published`. Custom faults
 * must be loaded. Throws BadInput.
 */
export const readKnown = (sources: string | readonly string[] = []): readonly KnownFailure[] =>
  [sources].flat().flatMap((one) => (one === 'published' ? publishedFailures : readFile(one)));

/**
 * Reads the known failures of `sources`, and those that each system's adapter declares. The latter
 * apply only to that system.
 */
export const knownFailuresOf = (
  systems: readonly string[],
  sources?: string | readonly string[],
): readonly KnownFailure[] => [
  ...readKnown(sources),
  ...systems.flatMap((system) =>
    [adapterOf(system)?.known ?? []]
      .flat()
      .flatMap((one) => readKnown(one === 'published' ? one : besideAdapter(system, one)))
      .map(
        (one): KnownFailure => ({ ...one, conditions: [['system', system], ...one.conditions] }),
      ),
  ),
];
