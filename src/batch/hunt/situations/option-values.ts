/**
 * Names the options, limits and classes of files that a hunt can vary, and those that one test has.
 */

import { settingsOf } from '../../../adapter/settings.ts';
import type { Options } from '../../../adapter/system.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { declaredSpace, freeLimits } from '../generate/declared.ts';
import type { HuntSubject } from '../subject.ts';

/**
 * Returns what the hunt varies, as `option=value` and `damage to FILES`. Empty for a system without
 * swarm tests.
 */
export function knownVariations(subject: HuntSubject): readonly string[] {
  const space = declaredSpace(subject);
  if (space === undefined) return [];
  const options = Object.entries(space.options ?? {}).filter(
    ([name, values]) => values.length > 1 && subject.systemOptions?.[name] === undefined,
  );
  return [
    ...[...options, ...freeLimits(subject, space)].flatMap(([name, values]) =>
      [...new Set(values)].map((value) => `${name}=${value}`),
    ),
    ...(space.files ?? []).map((files) => `damage to ${files}`),
  ];
}

/** Returns the `knownVariations` that this test has. */
export function variationsIn(spec: TestSpec, subject: HuntSubject): readonly string[] {
  const options = spec.systemOptions as Options;
  const present = new Set([
    ...Object.entries({ ...options, ...settingsOf(options) }).map(
      ([name, value]) => `${name}=${value}`,
    ),
    ...spec.schedule.map(
      ({ fault }) => fault.kind === 'damage' && `damage to ${String(fault['files'])}`,
    ),
  ]);
  return knownVariations(subject).filter((name) => present.has(name));
}
