/**
 * Chooses the values of the options and limits that an adapter lets a hunt vary, and lists them for
 * the hunt's coverage. A limit is a threshold of the server, such as the log size at which it takes
 * a snapshot.
 *
 * Values rotate, so that each is used before any repeats. A test's `turn` is its position in that
 * rotation.
 */

import { independentStream, pick } from '#packages/core/random/random';
import { defaultOptions } from '../../../adapter/groups.ts';
import { settingsOf } from '../../../adapter/settings.ts';
import { isSnapshotOption, lowestOf } from '../../../adapter/snapshot-options.ts';
import type { HuntSpace, Options } from '../../../adapter/system.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { adapterOf } from '../../../systems/index.ts';
import type { TestSettings } from '../situations/situation.ts';
import type { HuntSubject } from '../subject.ts';
import { declaredSpace } from './declared.ts';
import { stratified, upTo } from './sampling.ts';

const isOption = ({ system }: HuntSubject, name: string): boolean =>
  Object.hasOwn(adapterOf(system)?.options ?? {}, name);

/**
 * Returns the declared limits that the user has not fixed. The option `settings` fixes all limits
 * that are server settings.
 */
const unfixedLimits = (subject: HuntSubject, { limits = {} }: HuntSpace) =>
  Object.entries(limits).filter(
    ([name]) => subject.systemOptions?.[isOption(subject, name) ? name : 'settings'] === undefined,
  );

/**
 * Returns the ways of setting limits, among which tests rotate. A number sets every limit to its
 * value at that index, and `lowest` to its lowest value. One limit can keep a test from reaching
 * another, so `some` leaves several or all at their defaults.
 */
function limitModes(subject: HuntSubject, space: HuntSpace): (number | 'lowest' | 'some')[] {
  const valueCountMax = Math.max(
    0,
    ...unfixedLimits(subject, space).map(([, values]) => values.length),
  );
  return valueCountMax === 0 ? ['some'] : [...upTo(valueCountMax), 'lowest', 'some'];
}

/** Returns the number of turns within which `variedOptions` uses every declared value. */
export const optionTurns = (subject: HuntSubject, space: HuntSpace): number =>
  Math.max(
    limitModes(subject, space).length,
    ...Object.values(space.options ?? {}).map(({ length }) => length),
  );

/** Whether tests can lower any of the server's thresholds. */
export const hasLowerLimits = (subject: HuntSubject, space: HuntSpace): boolean =>
  unfixedLimits(subject, space).length > 0 ||
  Object.keys(space.options ?? {}).some(isSnapshotOption);

/** A test's place in the rotation of option values. Each `series` is an independent rotation. */
interface OptionDraw extends Pick<TestSettings, 'limits'> {
  readonly turn: number;
  readonly series?: number;
}

function drawLimits(subject: HuntSubject, space: HuntSpace, draw: OptionDraw): Options {
  const { turn, series = 0, limits } = draw;
  const mode = limits ?? stratified(limitModes(subject, space), turn, `limits/${series}`);
  const random = independentStream(turn, `limits/${series}`);
  // Each limit is lowered with a probability of this many quarters.
  const loweredQuarters = mode === 'some' ? pick(random, [0, 0, 2, 2]) : 4;
  const drawn = unfixedLimits(subject, space)
    .filter(() => mode !== 'default' && random.below(4) < loweredQuarters)
    .map(([name, values]) => {
      const wanted = mode === 'lowest' ? lowestOf(values) : values[Number(mode)];
      return [name, wanted ?? pick(random, values)] as const;
    });
  const settings = drawn.filter(([name]) => !isOption(subject, name)).map((one) => one.join('='));
  return {
    ...Object.fromEntries(drawn.filter(([name]) => isOption(subject, name))),
    ...(settings.length > 0 && { settings: settings.join(';') }),
  };
}

/** Returns the user's options, and a value for each other option that may vary. */
export function variedOptions(subject: HuntSubject, space: HuntSpace, draw: OptionDraw): Options {
  const { turn, series = 0, limits } = draw;
  const adapter = adapterOf(subject.system);
  const defaults = limits === 'default' && adapter ? defaultOptions(adapter) : {};
  const preferred = (name: string, values: readonly Options[string][]) =>
    limits === 'lowest' && isSnapshotOption(name)
      ? lowestOf(values)
      : values.find((value) => value === defaults[name]);
  const varied = Object.entries(space.options ?? {}).map(([name, values]) => [
    name,
    preferred(name, values) ?? stratified(values, turn, `${name}/${series}`),
  ]);
  const lowered = drawLimits(subject, space, draw);
  return { ...Object.fromEntries(varied), ...lowered, ...subject.systemOptions };
}

/** Returns what the tests of a hunt vary, as `option=value` and `damage to FILES`. */
export function knownVariations(subject: HuntSubject): readonly string[] {
  const space = declaredSpace(subject);
  if (space === undefined) return [];
  const options = Object.entries(space.options ?? {}).filter(
    ([name, values]) => values.length > 1 && subject.systemOptions?.[name] === undefined,
  );
  return [
    ...[...options, ...unfixedLimits(subject, space)].flatMap(([name, values]) =>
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
