/** Reads the argument of `--regions`. */

import { BadInput } from '#packages/core/errors';
import type { Regions } from '#packages/core/regions';
import { regionsSchema } from '#packages/core/regions-schema';
import { parseUserYaml, readUserYaml } from '#packages/core/user-files/yaml';
import { describeIssues } from './spec.ts';

/** `given` is a YAML or JSON file, or its contents in braces. Throws BadInput. */
export function readRegions(given: string): Regions {
  const isInline = given.startsWith('{');
  const source = isInline ? '--regions' : given;
  const value = isInline
    ? parseUserYaml(given, source).value
    : readUserYaml(given, 'the region file');
  const { data, error } = regionsSchema.safeParse(value);
  if (error === undefined) return data;
  const issues = describeIssues(error, value, source).split('\n', 11).join('\n');
  throw new BadInput(`${issues}\nnext: see docs/regions.md`);
}
