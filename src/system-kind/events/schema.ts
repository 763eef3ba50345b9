/** Validates `events` and `logs`. */

import { types } from 'node:util';
import { ruleNames } from '#checkers/invariants/leads';
import { messageOf } from '#packages/core/errors';
import { aName, shown } from '#packages/core/shape';
import { mappedIn } from '../messages/mapping.ts';
import {
  batchProblems,
  messageProblems,
  pairingProblems,
  statelessProblems,
} from '../messages/schema.ts';
import { backtrackingProblem } from './backtracking.ts';
import { customKinds, eventKinds, fieldOfGroup, type Groups } from './events.ts';
import { patternsOf } from './patterns.ts';
import { presets } from './presets.ts';
import {
  isMapping,
  linesOf,
  type Path,
  type Problem,
  sizeProblems,
  unknownField,
} from './problems.ts';
import { foreignSyntax, groupNames, toRegExp } from './regex-syntax.ts';

const maxPatternLength = 1000;

const oneOf = (path: Path, value: unknown, allowed: readonly unknown[]): Problem[] =>
  allowed.includes(value) ? [] : [[path, `is ${shown(value)}; allowed: ${allowed.join(', ')}`]];

/** The groups of a pattern in `logs` have no meaning. */
const anyLine: Groups = { required: [], optional: [], example: 'checksum mismatch' };

function groupProblem(pattern: RegExp, groups: Groups): string | undefined {
  if (groups === anyLine) return pattern.test('') ? 'matches even an empty line' : undefined;
  const { required, optional, example } = groups;
  const names = groupNames(pattern);
  const allowed = [...required, ...optional, 'group'];
  const notIn = (list: readonly string[]) => (name: string) =>
    !list.map(fieldOfGroup).includes(fieldOfGroup(name));
  const [unknown, missing] = [names.find(notIn(allowed)), required.find(notIn(names))];
  if (unknown !== undefined)
    return `has the unknown group (?<${unknown}>…); allowed: ${allowed.join(', ')}`;
  if (missing !== undefined) return `lacks the group (?<${missing}>…), as in '${example}'`;
  if (new Set(names.map(fieldOfGroup)).size < names.length)
    return 'has two groups of the same meaning: term is ballot, and index is slot';
  return undefined;
}

function dialectProblem(pattern: RegExp): string | undefined {
  const foreign = foreignSyntax(pattern);
  if (foreign === undefined) return undefined;
  return `uses ${foreign}, which JavaScript's regular expressions lack; use ^, $ or a class such as [0-9a-f]`;
}

/** Simulations validate an adapter in code before every test. */
const analyzed = new Map<string, string | undefined>();

function patternProblem(given: unknown, groups: Groups): string | undefined {
  if (given === '' || (typeof given !== 'string' && !types.isRegExp(given))) {
    return `is ${shown(given)}; allowed: a regular expression in single quotes, such as '${groups.example}'`;
  }
  if (String(given).length > maxPatternLength)
    return `is longer than the limit of ${maxPatternLength} characters`;
  try {
    const pattern = toRegExp(given);
    if (!analyzed.has(String(pattern))) analyzed.set(String(pattern), backtrackingProblem(pattern));
    return (
      dialectProblem(pattern) ?? groupProblem(pattern, groups) ?? analyzed.get(String(pattern))
    );
  } catch (error) {
    return `is not a regular expression: ${messageOf(error).replace(/^Invalid regular expression: /, '')}`;
  }
}

function patternProblems(path: Path, given: unknown, groups: Groups): Problem[] {
  const isList = Array.isArray(given) && given.length > 0;
  return (isList ? given : [given]).flatMap((one, i): Problem[] => {
    const problem = patternProblem(one, groups);
    return problem === undefined ? [] : [[isList ? [...path, i] : path, problem]];
  });
}

type Settings = Readonly<Record<string, readonly unknown[]>>;

function entryProblems(path: Path, given: unknown, groups: Groups, settings: Settings): Problem[] {
  if (given === false) return [];
  if (!isMapping(given)) return patternProblems(path, given, groups);
  const { pattern, ...rest } = given;
  return [
    ...patternProblems([...path, 'pattern'], pattern, groups),
    ...Object.entries(rest).flatMap(([name, value]) =>
      Object.hasOwn(settings, name)
        ? oneOf([...path, name], value, settings[name] ?? [])
        : unknownField([...path, name], ['pattern', ...Object.keys(settings)]),
    ),
  ];
}

const durable = [true, false];

function customProblems(
  form: keyof typeof customKinds,
  given: unknown,
  taken: Set<string>,
): Problem[] {
  const groups = customKinds[form];
  if (!isMapping(given)) {
    return [
      [
        [form],
        `is ${shown(given)}; allowed: names with patterns, such as {my-rule: '${groups.example}'}`,
      ],
    ];
  }
  return Object.entries(given).flatMap(([name, entry]): Problem[] => {
    const path = [form, name];
    if (!aName.safeParse(name).success)
      return [[path, 'has an invalid name; allowed: lower case letters, digits and dashes']];
    if (taken.has(name)) return [[path, 'has the name of another event; choose another']];
    taken.add(name);
    const { per = form === 'unique' ? 'cluster' : 'node' } = isMapping(entry) ? entry : {};
    const settings = {
      per: ['cluster', 'node', 'process'],
      durable: per === 'cluster' ? [true] : durable,
    };
    return entryProblems(path, entry, groups, settings);
  });
}

const ruleListProblems = (key: string, given: unknown): Problem[] =>
  Array.isArray(given)
    ? given.flatMap((name, i) => oneOf([key, i], name, ruleNames))
    : [[[key], `is ${shown(given)}; allowed: a list of rules, such as [commit-own-term]`]];

function problemsOf(events: unknown): Problem[] {
  const names = Object.keys(presets);
  if (typeof events === 'string') return oneOf([], events, names);
  if (!isMapping(events))
    return [[[], `is ${shown(events)}; allowed: events with patterns, or ${names.join(', ')}`]];
  const kinds = new Map(Object.entries(eventKinds));
  const taken = new Set(['started', ...kinds.values().map(({ ev }) => ev)]);
  const { optional = [], ...declared } = events;
  const problems = Object.entries(declared).flatMap(([key, given]) => {
    if (given === undefined) return [];
    if (key === 'preset') return oneOf([key], given, names);
    if (key === 'messages') return messageProblems(given);
    if (key === 'unconfirmed') return oneOf([key], given, [true, false]);
    if (key === 'batch') return batchProblems(given);
    if (key === 'skipRules' || key === 'confirmedRules') return ruleListProblems(key, given);
    if (key === 'pairing') return pairingProblems(given);
    if (key === 'stateless') return statelessProblems(given);
    if (key === 'unique' || key === 'monotonic') return customProblems(key, given, taken);
    const kind = kinds.get(key);
    const settings = { durable, ...(key === 'apply' && { ordered: [true, false] }) };
    if (kind !== undefined) return entryProblems([key], given, kind, settings);
    return unknownField(
      [key],
      [
        'preset',
        ...kinds.keys(),
        ...Object.keys(customKinds),
        'optional',
        'messages',
        'unconfirmed',
        'batch',
        'pairing',
        'stateless',
        'skipRules',
        'confirmedRules',
      ],
    );
  });
  if (problems.length > 0) return problems;
  if (!Array.isArray(optional))
    return [[['optional'], `is ${shown(optional)}; allowed: a list of keys, such as [vote]`]];
  const keys = [...patternsOf(declared), ...mappedIn(declared)].map(({ key }) => key);
  return optional.flatMap((key, i) => oneOf(['optional', i], key, keys));
}

export function eventProblems(events: unknown, yamlFile = ''): string[] {
  const excess = sizeProblems('events', events, 4);
  if (excess.length > 0 || events === undefined) return excess;
  return linesOf('events', problemsOf(events), yamlFile);
}

/** Only of the patterns: the form of the other fields is for a schema to check. */
export function logProblems(logs: unknown, yamlFile = ''): string[] {
  const excess = sizeProblems('logs', logs, 1);
  if (excess.length > 0) return excess;
  const problems = ['fatal', 'ignore'].flatMap((key) => {
    const given: unknown = Object(logs)[key];
    const isEmpty = given === undefined || (Array.isArray(given) && given.length === 0);
    return isEmpty ? [] : patternProblems([key], given, anyLine);
  });
  return linesOf('logs', problems, yamlFile);
}
