/** Parsers of flag values. */

import { InvalidArgumentError } from 'commander';
import { type DurationUnit, parseDuration } from '#packages/core/duration';
import { BadInput } from '#packages/core/errors';
import { parseExactJson } from '#packages/core/large-integers';
import type { Shard } from '../batch/run-batch.ts';

/** Any finite number. The spec validates ranges. */
export function number(text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value)) {
    throw new InvalidArgumentError(`a number is needed, got "${text}"`);
  }
  return value;
}

const durationIn =
  (unit: DurationUnit, name: string) =>
  (text: string): number => {
    const value = parseDuration(text, unit) ?? Number(text);
    if (text.trim() !== '' && Number.isFinite(value)) return value;
    throw new InvalidArgumentError(
      `a number of ${name} is needed, or a duration such as 500ms, 90s, 5m, 1h30m or 7d`,
    );
  };

export const milliseconds = durationIn('ms', 'milliseconds');
export const seconds = durationIn('s', 'seconds');
export const minutes = durationIn('m', 'minutes');
export const days = durationIn('d', 'days');

/**
 * `a,b,c`; empty parts are dropped. An empty list is refused: `--nemesis ''` would run without any
 * fault.
 */
export function list(text: string): string[] {
  const parts = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  if (parts.length === 0) {
    throw new InvalidArgumentError(`"${text}" names nothing; allowed: names with commas between`);
  }
  return parts;
}

/** A JSON object, for options of workloads and systems. */
export function jsonObject(text: string): Record<string, unknown> {
  try {
    const value: unknown = parseExactJson(text);
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return value as Record<string, unknown>;
    }
  } catch {
    // Falls through to the same message: not JSON and not an object are the same mistake here.
  }
  throw new InvalidArgumentError(`a JSON object is needed, such as '{"activeKeys": 3}'`);
}

/** `from-to`, both ends included. Throws BadInput. */
export function portRange(text: string): { from: number; to: number } {
  const match = /^(\d+)-(\d+)$/.exec(text);
  const from = Number(match?.[1]);
  const to = Number(match?.[2]);
  if (match === null || from < 1 || to > 65_535 || from > to) {
    throw new BadInput(
      `--ports ${text} is not a range of ports; allowed: FROM-TO within 1-65535, such as 20000-20100`,
    );
  }
  return { from, to };
}

/** Of commands that test an algorithm. */
export const consistencyModelOption = [
  '--consistency-model <models>',
  'the guarantee to check, such as sequential, eventual, snapshot-isolation or serializable (default: what the system declares, else linearizable and strict-serializable)',
  list,
] as const;

export const machineOption = [
  '--machine <file>',
  'a custom state machine for a built-in algorithm with a log; see docs/state-machine.md',
] as const;

/** `2/8`: the second of eight. Throws BadInput. */
export function shard(text: string): Shard {
  const [, index = 0, of = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (index >= 1 && index <= of) return { index, of };
  throw new BadInput(`--shard ${text}: allowed are 1/n to n/n, such as 2/8`);
}

const powers: Readonly<Record<string, number>> = { '': 0, K: 1, M: 2, G: 3, T: 4 };

/** `500M`, `20GB`, `1.5 TB`, or bytes. Throws BadInput. */
export function size(text: string): number {
  const [, value, unit = ''] = /^(\d+(?:\.\d+)?) ?([KMGT]?)B?$/i.exec(text.trim()) ?? [];
  if (value !== undefined) return Number(value) * 1000 ** (powers[unit.toUpperCase()] ?? 0);
  throw new BadInput(`--max-size ${text}: allowed are sizes such as 500MB or 20GB`);
}

/** JSON, or else the text itself: `--init 0` is a number, `--init nil` is null. */
export function jsonOrText(text: string): unknown {
  try {
    return text === 'nil' ? null : parseExactJson(text);
  } catch {
    return text;
  }
}
