/** Validates `events.messages`. */

import { shown } from '#packages/core/shape';
import { isMapping, type Path, type Problem, unknownField } from '../events/problems.ts';
import {
  compoundRoles,
  type FieldRole,
  indexRoles,
  type Mapped,
  mappedIn,
  messageKinds,
  rolesOf,
} from './mapping.ts';
import { messagePresets } from './presets.ts';
import { matchesOnlySuccess } from './rule-needs.ts';
import { addendsOf, descending, withoutOffset } from './values.ts';

const isPath = (value: unknown): boolean =>
  typeof value === 'string' &&
  /^[^.?]+(\.[^.?]+)*\??$/.test(value.replace(descending, '')) &&
  !/ [+-] ?\d+$/.test(value);

const unless = (isValid: unknown, path: Path, value: unknown, allowed: string): Problem[] =>
  isValid ? [] : [[path, `is ${shown(value)}; allowed: ${allowed}`]];

const isCondition = ([field, value]: [string, unknown]): boolean =>
  isPath(field) && ['string', 'number', 'boolean'].includes(typeof value);

function formProblems({ kind, path, mapping }: Mapped): Problem[] {
  if (!isMapping(mapping))
    return unless(
      false,
      path,
      mapping,
      'a type and fields, such as {type: RequestVote, term: term}',
    );
  return Object.entries(mapping).flatMap(([name, value]: [string, unknown]) => {
    const at = [...path, name];
    if (name === 'type')
      return unless(
        typeof value === 'string' && value,
        at,
        value,
        'a name; test a number with `when`',
      );
    if (name === 'when') {
      const isValid = isMapping(value) && Object.entries(value).every(isCondition);
      return unless(isValid, at, value, 'fields with values, such as {granted: true}');
    }
    const role = rolesOf(kind).find((one) => one === name);
    if (role === undefined) return unknownField(at, ['type', 'when', ...rolesOf(kind)]);
    const isList = compoundRoles.includes(role) && Array.isArray(value) && value.length > 0;
    const isIndex = indexRoles.includes(role) && typeof value === 'string';
    return unless(
      (isList
        ? value
        : isIndex
          ? addendsOf(value).map((one) => withoutOffset(one)[0])
          : [value]
      ).every(isPath),
      at,
      value,
      `the path of a field, such as ${isIndex ? 'body.index, body.next - 1 or body.prev + body.count' : 'body.term'}`,
    );
  });
}

/** Whether a value has the form of a mapping of some kind of message. */
export const isMappingForm = (mapping: unknown): boolean =>
  Object.keys(messageKinds).some((kind) => {
    const [mapped] = mappedIn({ messages: { [kind]: [mapping] } });
    return mapped !== undefined && formProblems(mapped).length === 0;
  });

/** A field is of no use without one of these others. */
const companions: readonly (readonly [FieldRole, ...FieldRole[]])[] = [
  ['prevTerm', 'prevIndex'],
  ['entries', 'entryTerm', 'entryBallot'],
  ['entryBallot', 'entries'],
  ['lastTerm', 'lastIndex'],
  ['entries', 'prevIndex', 'entryIndex'],
  ['entryIndex', 'entries'],
  ['entryTerm', 'entries'],
  ['entryValue', 'entries'],
  ['value', 'slot'],
];

/** What any of the mappings has. */
interface Overview {
  readonly kinds: ReadonlySet<string>;
  readonly hasGroups: boolean;
  readonly proposesValues: boolean;
  readonly all: readonly Mapped[];
}

/** A response may take the term of its request only if a higher term cannot be its cause. */
function needsTerm(mapped: Mapped, all: readonly Mapped[]): boolean {
  const { kind, mapping } = mapped;
  if (kind === 'appended') return !matchesOnlySuccess(mapped, all);
  const values = Object.values(mapping.when ?? {});
  return (
    kind === 'rejected' && (values.length === 0 || values.some((one) => typeof one === 'boolean'))
  );
}

function omissions(mapped: Mapped, { kinds, hasGroups, proposesValues, all }: Overview): Problem[] {
  const { kind, path, mapping } = mapped;
  const { required, respondsTo } = messageKinds[kind];
  return [
    ...required.map((role) => !mapping[role] && `lacks \`${role}\``),
    !mapping.term && needsTerm(mapped, all) && 'lacks `term`',
    ...companions.map(
      ([role, ...others]) =>
        mapping[role] &&
        !others.some((one) => mapping[one]) &&
        `has \`${role}\`, which needs \`${others.filter((one) => rolesOf(kind).includes(one)).join('` or `')}\`${role === 'value' && !hasGroups ? ', or `group` if each key decides one value' : ''}`,
    ),
    !respondsTo && !mapping.type && 'lacks `type`',
    !respondsTo && !mapping.group && hasGroups && 'lacks `group`, which other messages have',
    respondsTo && !kinds.has(respondsTo) && `needs its request, \`${respondsTo}\``,
    respondsTo &&
      !mapping.type &&
      !mapping.when &&
      !mapping.ballot &&
      kind !== 'rejected' &&
      (kind !== 'appended' || mapping.index) &&
      'would also match a refusal; add a condition, such as `when: {granted: true}`',
    kind === 'rejected' &&
      !mapping.type &&
      !mapping.when &&
      'would also match a success; add a condition, such as `when: {success: false}`',
    kind === 'requestVote' &&
      mapping.lastIndex &&
      !mapping.lastTerm &&
      'has `lastIndex`, which needs `lastTerm`',
    kind === 'preVote' && !kinds.has('requestVote') && 'needs the real request, `requestVote`',
    kind === 'prepare' && !kinds.has('promise') && 'needs its response, `promise`',
    kind === 'accept' &&
      !mapping.value &&
      (mapping.commit || !kinds.has('accepted')) &&
      'lacks `value`',
    kind === 'decide' &&
      !mapping.value &&
      !(mapping.ballot && proposesValues) &&
      'needs `value`, or else `ballot` and the `value` of `accept`',
  ].flatMap((text): Problem[] => (typeof text === 'string' ? [[path, text]] : []));
}

const isSelector = (given: unknown): boolean =>
  isMapping(given) &&
  Object.keys(given).length === 2 &&
  typeof given['type'] === 'string' &&
  isMapping(given['when']) &&
  Object.entries(given['when']).every(isCondition);

export const statelessProblems = (given: unknown): Problem[] =>
  unless(
    Array.isArray(given) && given.every((type) => typeof type === 'string' || isSelector(type)),
    ['stateless'],
    given,
    'a list of types, such as [ClientRequest] or [{type: message, when: {kind: 0}}]',
  );

export const batchProblems = (given: unknown): Problem[] =>
  unless(isPath(given), ['batch'], given, 'the path of a list of messages, such as body.items');

export const pairingProblems = (given: unknown): Problem[] =>
  unless(
    isMapping(given) &&
      Object.keys(given).length === 2 &&
      [given['request'], given['response']].every(isPath),
    ['pairing'],
    given,
    'the fields that hold the ID of a request, such as {request: id, response: reply_to}',
  );

export function messageProblems(messages: unknown): Problem[] {
  const kinds = Object.keys(messageKinds);
  const presets = [...Object.keys(messagePresets), 'none'];
  if (presets.some((name) => name === messages)) return [];
  if (!isMapping(messages) || Object.keys(messages).length === 0)
    return unless(
      false,
      ['messages'],
      messages,
      `mappings of ${kinds.join(', ')}, or one of ${presets.join(', ')}`,
    );
  const all = mappedIn({ messages });
  const problems = [
    ...Object.entries(messages).flatMap(([key, given]) =>
      kinds.includes(key)
        ? unless(
            all.some(({ kind }) => kind === key),
            ['messages', key],
            given,
            'a type and fields',
          )
        : unknownField(['messages', key], kinds),
    ),
    ...all.flatMap(formProblems),
  ];
  if (problems.length > 0) return problems;
  const overview = {
    all,
    kinds: new Set(all.map(({ kind }) => kind)),
    hasGroups: all.some(({ mapping }) => mapping.group),
    proposesValues: all.some(({ kind, mapping }) => kind === 'accept' && mapping.value),
  };
  return all.flatMap((one) => omissions(one, overview));
}
