/** Turns log lines into protocol events. */

import { stripVTControlCharacters } from 'node:util';
import { crc32 } from 'node:zlib';
import { rules } from '#checkers/invariants/facts';
import type { Matched } from '#checkers/invariants/log-event';
import type { InvariantId } from '#packages/core/invariant-catalogue';
import {
  type EventKey,
  type EventPattern,
  type Events,
  eventKinds,
  fieldOfGroup,
  type PresetName,
} from './events.ts';
import { presets } from './presets.ts';
import { groupNames, requiredText, toRegExp } from './regex-syntax.ts';

export interface Pattern {
  /** Its field below `events`, such as `vote` or `unique.log-matching`. */
  readonly key: string;
  readonly isPreset: boolean;
  /** Whether a sound test may have no such line. */
  readonly isOptional: boolean;
  /** What all its events have in common. */
  readonly event: Matched;
  /** Looking for `text` first spares most lines a search that may be quadratic, as after `.*`. */
  readonly alternatives: readonly { readonly regex: RegExp; readonly text: string }[];
}

/** Matches a line that Dissent prints for an effect of a stepped node. */
export class EffectPattern extends RegExp {}

/** A longer line gives no event: matching only its start could capture part of a value. */
export const maxLineLength = 64 * 1024;
const keptLength = { line: 400, capture: 120 };

function patternOf(
  key: string,
  own: EventPattern | undefined,
  preset: EventPattern | undefined,
  usual: Matched,
): Omit<Pattern, 'isOptional'>[] {
  const given = own ?? preset;
  if (given === undefined || given === false) return [];
  const { pattern, durable, per, ordered } =
    typeof given === 'object' && 'pattern' in given ? given : { pattern: given };
  const event = {
    ...usual,
    ...(pattern instanceof EffectPattern && { isEffect: true as const }),
    ...(ordered === false && { isOrdered: false }),
    ...(per && { per }),
    ...(durable !== undefined && { isDurable: durable }),
  };
  const alternatives = [pattern]
    .flat()
    .map(toRegExp)
    .map((regex) => ({ regex, text: requiredText(regex) }));
  return [{ key, isPreset: own === undefined, event, alternatives }];
}

function isPaxos({ promise, accept, decide, messages, candidate }: Events): boolean {
  const groups = patternOf('candidate', candidate, undefined, { ev: '' })
    .flatMap(({ alternatives }) => alternatives)
    .flatMap(({ regex }) => groupNames(regex));
  return (
    [promise, accept, decide, typeof messages === 'object' && messages.prepare].some(Boolean) ||
    groups.includes('ballot')
  );
}

/** `declared` must be valid. */
export function patternsOf(declared: Events | PresetName = {}): readonly Pattern[] {
  const own: Events = typeof declared === 'string' ? { preset: declared } : declared;
  const preset = own.preset === undefined ? {} : presets[own.preset];
  const standard = (Object.keys(eventKinds) as EventKey[]).flatMap((key) =>
    patternOf(key, own[key], preset[key], {
      ev: eventKinds[key].ev,
      ...(key === 'candidate' && isPaxos(own) && { isPaxos: true }),
    }),
  );
  const custom = (['unique', 'monotonic'] as const).flatMap((rule) =>
    Object.keys({ ...preset[rule], ...own[rule] }).flatMap((ev) => {
      const per = rule === 'unique' ? 'cluster' : 'node';
      return patternOf(`${rule}.${ev}`, own[rule]?.[ev], preset[rule]?.[ev], {
        ev,
        rule,
        per,
        isDurable: true,
      });
    }),
  );
  const optional = ['snapshot', ...(own.optional ?? [])];
  return [...standard, ...custom].map((one) => ({
    ...one,
    isOptional: optional.includes(one.key),
  }));
}

/** The invariants that a pattern's groups allow to check. */
export function invariantsOf(
  { event, alternatives }: Pattern,
  nameOf: (id: InvariantId) => string,
): string[] {
  if (event.rule !== undefined) return [event.ev];
  const fields = alternatives.flatMap(({ regex }) => groupNames(regex)).map(fieldOfGroup);
  const names = (rules.get(event.ev) ?? [])
    .filter((rule) => rule.appliesTo?.(event) ?? true)
    .flatMap(({ invariant, needs }) =>
      invariant && needs.every((field) => fields.includes(field)) ? nameOf(invariant) : [],
    );
  return [...new Set(names)];
}

export const hasPattern = (patterns: readonly Pattern[], key: EventKey): boolean =>
  patterns.some((pattern) => pattern.key === key);

/** Equal texts stay equal. The checksum has no digits, so that it is never ordered as a number. */
export function abridged(text: string): string {
  if (text.length <= keptLength.capture) return text;
  const checksum = String(crc32(text)).replace(/\d/g, (digit) =>
    'abcdefghij'.charAt(Number(digit)),
  );
  return `${text.slice(0, keptLength.capture)}…${checksum}`;
}

function excerpt({ input, index, 0: matched }: RegExpExecArray): string {
  const from = Math.max(0, Math.min(index, index + matched.length - keptLength.line));
  const to = from + keptLength.line;
  return `${from > 0 ? '…' : ''}${input.slice(from, to)}${to < input.length ? '…' : ''}`;
}

function eventOf(common: Matched, match: RegExpExecArray): Matched {
  const event = { ...common, line: excerpt(match) };
  for (const [name, text] of Object.entries(match.groups ?? {})) {
    if (text !== undefined) event[fieldOfGroup(name)] = abridged(text);
  }
  return event;
}

/** Whether a match ends with its line, or else with a captured value or with fixed text. */
export type Ending = 'line' | 'value' | 'text';

function endingOf({ input, index, 0: matched, groups = {} }: RegExpExecArray): Ending {
  if (index + matched.length === input.length) return 'line';
  return Object.values(groups).some((value) => value && matched.endsWith(value)) ? 'value' : 'text';
}

export function eventsIn(
  patterns: readonly Pattern[],
  printed: string,
  mayBeSpliced?: (ev: string, ending: Ending) => boolean,
): Matched[] {
  if (printed.length > maxLineLength) return [];
  const plain = printed.includes('\x1b') ? stripVTControlCharacters(printed) : printed;
  const line = plain.endsWith('\r') ? plain.slice(0, -1) : plain;
  const events: Matched[] = [];
  for (const { event, alternatives } of patterns) {
    for (const { regex, text } of alternatives) {
      const match = line.includes(text) ? regex.exec(line) : null;
      if (match === null) continue;
      const isSuspect = mayBeSpliced?.(event.ev, endingOf(match));
      events.push(eventOf(isSuspect ? { ...event, mayBeSpliced: true } : event, match));
      break;
    }
  }
  return events;
}
