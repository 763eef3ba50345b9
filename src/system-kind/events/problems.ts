/** Mistakes in `events` and `logs`, with their places. */

import { existsSync } from 'node:fs';
import { types } from 'node:util';
import { readUserText } from '#packages/core/user-files/text';
import { lineOfField, parseUserYaml } from '#packages/core/user-files/yaml';

export type Path = readonly (string | number)[];

/** The text continues a sentence about the field. */
export type Problem = readonly [path: Path, text: string];

export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !types.isRegExp(value);

export const unknownField = (path: Path, known: readonly string[]): Problem[] => [
  [path, `is not known; there are: ${known.join(', ')}`],
];

/** Of the patterns, message mappings, operations or steps in one field. */
const maxEntries = 256;

/** Check it before the entries themselves. It looks `depth` levels below the field. */
export function sizeProblems(field: string, value: unknown, depth: number): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const entries = Object.entries(value);
  if (entries.length > maxEntries)
    return [`${field} has ${entries.length} entries, more than the limit of ${maxEntries}`];
  if (depth === 0) return [];
  return entries.flatMap(([key, one]) => sizeProblems(`${field}.${key}`, one, depth - 1));
}

/** One line per problem. If they are in the field `name` of a YAML file, each names its line. */
export function linesOf(name: string, problems: readonly Problem[], yamlFile: string): string[] {
  const yaml =
    problems.length > 0 &&
    !/\.[cm]?[jt]s$/.test(yamlFile) &&
    existsSync(yamlFile) &&
    parseUserYaml(readUserText(yamlFile, `the ${name}`), yamlFile);
  return problems.map(([path, text]) => {
    const place = yaml ? `${yamlFile}:${lineOfField(yaml, [name, ...path])}: ` : '';
    const field = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`));
    return `${place}${name}${field.join('')} ${text}`;
  });
}
