/**
 * Scenario support shared by the log-based algorithms, which run the same code as on real nodes.
 */

import type { LogCommand } from '#packages/core/kv/command';
import { type Configuration, defaultLimits, defaultTiming } from '../algorithm.ts';
import type { CreateLog } from '../algorithm-kind.ts';
import { isObject, parseWrite, valueText } from './detail.ts';
import type { Machine, MachineSetup } from './terms.ts';

/** A node of an algorithm with a log. */
export function createLogged(make: CreateLog, setup: MachineSetup): Machine {
  const { self, members, options, disk, random, nowMs, maxBatchEntries } = setup;
  // Keep no entries behind a snapshot, so that lagging followers need it.
  const limits = { ...defaultLimits, maxBatchEntries, keptEntries: 0 };
  const algorithm = make(
    { self, members, timing: defaultTiming, limits },
    options,
    disk,
    random,
    nowMs,
  );
  return {
    step: (input) => {
      if (input.kind === 'propose') {
        throw new RangeError('proposing a value is for single-decree; say: client A writes x=1');
      }
      if (input.kind !== 'write') return algorithm.step(input);
      const { request, key, value } = input;
      return algorithm.step({
        kind: 'propose',
        nowMs: input.nowMs,
        request,
        command: writeCommand(request, key, value),
      });
    },
    status: () => {
      const { role, term, leader, commitIndex } = algorithm.status();
      return { role, term, leader, commit: commitIndex };
    },
  };
}

/** The log command for a write. */
export const writeCommand = (sequence: number, key: string, value: unknown): LogCommand => ({
  kind: 'command',
  session: 1,
  sequence,
  command: { f: 'write', key, value },
});

/**
 * Parses `[x=1@3, y=2@4]`: each write with the ballot or view in which it was proposed first.
 * Throws RangeError if malformed.
 */
export function entriesOf(
  log: unknown,
  era: string,
): readonly { readonly term: number; readonly command: LogCommand }[] {
  if (!Array.isArray(log)) {
    throw new RangeError(`log is ${JSON.stringify(log)}; a list such as [x=1@3, y=2@4] is needed`);
  }
  return log.map((entry: unknown, i) => {
    const match = /^(\S+)@(\d+)$/.exec(valueText(entry));
    const write = match?.[1] === undefined ? undefined : parseWrite(match[1]);
    if (match === null || write === undefined) {
      throw new RangeError(
        `entry ${i + 1} of the log is ${JSON.stringify(entry)}; a write with its ${era} such as x=1@3 is needed`,
      );
    }
    return { term: Number(match[2]), command: writeCommand(i + 1, write.key, write.value) };
  });
}

/** The key of entries that a scenario gives by their term alone. */
export const unnamedKey = '_';
export const unnamedLabel = (term: number): string => `entry of term ${term}`;

/** `x=1`; `no-op` where there is no command. */
export function commandLabel(command: unknown): string {
  const write = writeOf(command);
  if (write === undefined) return 'no-op';
  if (write.key === unnamedKey) return unnamedLabel(Number(write.value));
  return `${write.key}=${valueText(write.value)}`;
}

/** `{A,B,C}`; `{A,B,C}+{A,B}` in joint consensus. */
export const membersLabel = ({ members, next }: Configuration): string =>
  next === undefined ? `{${members.join(',')}}` : `{${members.join(',')}}+{${next.join(',')}}`;

/** Extracts the write from a log command. */
export function writeOf(
  command: unknown,
): { readonly key: string; readonly value: unknown } | undefined {
  if (!isObject(command) || !isObject(command['command'])) return undefined;
  const { key, value } = command['command'];
  return { key: valueText(key), value };
}
