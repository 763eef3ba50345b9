/**
 * Combines the mappings of the two builds of an upgrade. A node reads the messages of both without
 * knowing their sender's build, so their fields tell which reading applies.
 */

import { isDeepStrictEqual } from 'node:util';
import { requestKinds } from '#checkers/protocol/step';
import {
  type MessageKey,
  type MessageMapping,
  type MessageMappings,
  messageKinds,
} from '../../../system-kind/messages/mapping.ts';
import { meets } from '../../../system-kind/messages/values.ts';
import { type Matched, matchesOf } from './matches.ts';
import type { Sample } from './samples.ts';

/** The messages of a run of one build, and their mapping. */
export interface Build {
  readonly mappings: MessageMappings;
  readonly samples: readonly Sample[];
}

const listOf = ({ mappings }: Build, kind: MessageKey): MessageMapping[] =>
  [mappings[kind] ?? []].flat();

function matchesIn(build: Build, kind: MessageKey, mapping: MessageMapping): Matched[] {
  const request = requestKinds[kind];
  const requests =
    request && listOf(build, request).flatMap((one) => matchesIn(build, request, one));
  return matchesOf(kind, mapping, build.samples, requests);
}

/** Whether a mapping reads a build's messages as that build's own mappings of its type do. */
function fits(mapping: MessageMapping, kind: MessageKey, build: Build): boolean {
  const readingOf = (all: readonly MessageMapping[]) =>
    all
      .flatMap((one) => matchesIn(build, kind, one))
      .map(({ sample, content }) => [sample.order, content]);
  const own = listOf(build, kind).filter(({ type }) => type === mapping.type);
  return isDeepStrictEqual(readingOf([mapping]), readingOf(own));
}

/**
 * Restricts a mapping to its own build, by a field that only one of the builds sends. Undefined if
 * no field tells them apart.
 */
function restricted(
  mapping: MessageMapping,
  kind: MessageKey,
  build: Build,
  other: Build,
): MessageMapping | undefined {
  const [own = [], foreign = []] = [build, other].map((one) =>
    matchesIn(one, kind, mapping).map(({ sample }) => sample),
  );
  if (foreign.length === 0) return mapping;
  const pathsOf = ([first]: readonly Sample[]): string[] => [...(first?.fields.keys() ?? [])];
  const when = [
    ...pathsOf(own).map((path) => ({ [path]: '*' })),
    ...pathsOf(foreign).map((path) => ({ [`${path}?`]: 0 })),
  ].find(
    (one) =>
      own.every(({ message }) => meets(message.fields, one)) &&
      !foreign.some(({ message }) => meets(message.fields, one)),
  );
  return when && { ...mapping, when: { ...mapping.when, ...when } };
}

/** Returns the fields on which two mappings of the same messages agree. */
function commonPartOf(one: MessageMapping, other: MessageMapping): MessageMapping[] {
  const fields = Object.entries(one).filter(([name, value]) =>
    isDeepStrictEqual(value, Object(other)[name]),
  );
  const common: MessageMapping = Object.fromEntries(fields);
  // The fields of a log mean nothing without each other.
  const isWhole = Object.keys(one).every((name) => name in common || name === 'index');
  const { type, when, group, term, ballot } = common;
  const kept = isWhole ? common : JSON.parse(JSON.stringify({ type, when, group, term, ballot }));
  return isDeepStrictEqual(one.when, other.when) ? [kept] : [];
}

function combinedKind(kind: MessageKey, first: Build, second: Build): MessageMapping[] {
  const types = new Set(
    [first, second].flatMap((one) => listOf(one, kind)).map(({ type }) => type),
  );
  return [...types].flatMap((type) => {
    const readings = (
      [
        [first, second],
        [second, first],
      ] as const
    ).flatMap(([build, other]) =>
      listOf(build, kind)
        .filter((one) => one.type === type)
        .map((mapping) => ({ mapping, build, other })),
    );
    const shared = readings.find(
      ({ mapping, build, other }) => fits(mapping, kind, build) && fits(mapping, kind, other),
    );
    if (shared) return shared.mapping;
    const separate = readings.map(({ mapping, build, other }) =>
      restricted(mapping, kind, build, other),
    );
    if (separate.every((one) => one !== undefined)) return separate;
    const [one, other, third] = readings;
    return one && other && !third ? commonPartOf(one.mapping, other.mapping) : [];
  });
}

/**
 * Returns a mapping that reads the messages of each build as its own mapping does, or else omits
 * them.
 */
export function combinedMappings(first: Build, second: Build): MessageMappings {
  const kinds = (Object.keys(messageKinds) as MessageKey[]).flatMap((kind) => {
    const all = combinedKind(kind, first, second);
    return all.length === 0 ? [] : [[kind, all.length === 1 ? all[0] : all] as const];
  });
  return Object.fromEntries(kinds);
}
