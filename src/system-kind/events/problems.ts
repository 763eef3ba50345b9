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
