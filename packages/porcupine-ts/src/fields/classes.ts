/**
 * Merges indistinguishable optional operations into classes, by treating all values that no
 * operation observes as one. The search counts uses per class, so fewer classes mean fewer
 * configurations.
 */

import { none } from '../search/effects.ts';
import { at, copied } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import type { Access, Field } from './layout.ts';

/** Maps each effect of the field to the first equivalent one. */
function representatives({ problem: { register, inputs } }: Field): readonly number[] {
  if (register === undefined) return [...inputs.keys()];
  const needed = new Set(register.from);
  const first = new Map<string, number>();
  return inputs.map((_, effect) => {
    const to = at(register.to, effect);
    const isNeeded = to === none || needed.has(to);
    const signature = `${at(register.from, effect)} ${isNeeded ? to : 'any'}`;
    const known = first.get(signature);
    if (known !== undefined) return known;
    first.set(signature, effect);
    return effect;
  });
}

/** Returns a function that replaces each access's effect with its representative. */
export function unified(fields: readonly Field[]): (way: readonly Access[]) => readonly Access[] {
  const same = fields.map(representatives);
  return (way) =>
    way.map((access) => ({
      ...access,
      effect: (same[access.field] as readonly number[])[access.effect] as number,
    }));
}

const keyOf = (way: readonly Access[]): string =>
  way
    .map(({ field, effect }) => `${field} ${effect}`)
    .sort()
    .join();

export type Classes = Pick<
  Problem<unknown, unknown, unknown>,
  'classEffect' | 'classStart' | 'optional' | 'optionalCall'
>;

/**
 * Regroups the optional operations by their accesses, which `wayOf` returns per old class. Drops
 * those without any.
 */
export function regrouped(
  p: Classes,
  wayOf: (k: number) => readonly Access[],
): { readonly classes: Classes; readonly ways: readonly (readonly Access[])[] } {
  const members = Array.from(p.classEffect, (effect, k) => {
    const way = wayOf(k);
    const name = keyOf(way);
    const indices = Array.from(
      { length: at(p.classStart, k + 1) - at(p.classStart, k) },
      (_, i) => at(p.classStart, k) + i,
    );
    return indices.map((index) => ({ name, way, effect, call: at(p.optionalCall, index), index }));
  }).flat();
  const byName = Map.groupBy(
    members.filter(({ way }) => way.length > 0).sort((a, b) => a.call - b.call),
    ({ name }) => name,
  );
  const groups = [...byName.values()];
  const sorted = groups.flat();
  const starts = [0];
  for (const group of groups) starts.push((starts.at(-1) as number) + group.length);
  return {
    classes: {
      classEffect: copied(groups.map(([one]) => one?.effect ?? none)),
      classStart: copied(starts),
      optional: copied(sorted.map(({ index }) => at(p.optional, index))),
      optionalCall: copied(sorted.map(({ call }) => call)),
    },
    ways: groups.map(([one]) => one?.way ?? []),
  };
}
