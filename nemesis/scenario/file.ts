/**
 * Scenario files: schedules that name roles in place of nodes, and election timeouts (`"3T"`) in
 * place of milliseconds. docs/scorecard.md describes them.
 */

import { basename } from 'node:path';
import { z } from 'zod';
import { BadInput } from '#packages/core/errors';
import { readUserJson } from '#packages/core/user-files/json';
import type { Schedule } from '../schedule/schedule.ts';
import { entriesOf, validateSchedule } from '../schedule/validate.ts';
import type { PlannedScenario } from './record.ts';

const rolePattern = /^(leader|follower([2-9]|[1-9]\d)?)$/;
const timeoutsPattern = /^\d*\.?\d+T$/;

const entries = z.array(z.record(z.string(), z.unknown()));

const fileSchema = z.strictObject({
  title: z.string().min(1).optional(),
  group: z.string().min(1).default('custom'),
  /** The cluster size that its network is defined for. */
  nodes: z.int().min(1).optional(),
  /** Faults that make a follower lag, and last until it has missed this many writes. */
  lag: z
    .strictObject({
      node: z.string().regex(/^follower\d*$/, 'allowed: follower, follower2, and so on'),
      writes: z.int().min(1).max(1_000_000),
      schedule: entries.min(1),
    })
    .optional(),
  /** The latency that its faults add to a system that withstands them. */
  slowdown: z.union([z.number().min(0), z.string().regex(timeoutsPattern)]).optional(),
  schedule: entries,
});

export interface Scenario extends z.infer<typeof fileSchema> {
  readonly name: string;
  readonly title: string;
  /** It is an ordinary schedule, whose targets are resolved anew for each entry. */
  readonly isPlain?: true;
}

/** An ordinary schedule as a scenario. */
export const plainScenario = (name: string, schedule: Schedule): Scenario => ({
  name,
  title: name,
  group: 'custom',
  schedule: [...schedule],
  isPlain: true,
});

export const scenarioName = (file: string): string => basename(file).replace(/\.jsonc?$/, '');

/** Reads a scenario or an ordinary schedule. Throws BadInput if it is neither. */
export function loadScenario(file: string): Scenario {
  const value = readUserJson(file, 'the scenario');
  const name = scenarioName(file);
  if (Array.isArray(value))
    return plainScenario(name, entriesOf(validateSchedule(value, {}, file)));
  const { data, error } = fileSchema.safeParse(value);
  if (data === undefined) {
    const problems = error.issues.map(({ path, message }) => `  ${path.join('.')}: ${message}`);
    throw new BadInput(
      `${file} is not a scenario:\n${problems.join('\n')}\nnext: see docs/scorecard.md`,
    );
  }
  const scenario = { ...data, name, title: data.title ?? name };
  // Planning it once shows the mistakes of its entries before any cluster starts.
  planScenario(scenario, { electionTimeoutMs: 1000, holdMs: 1000 }, file);
  return scenario;
}

/** Returns a copy of a JSON value in which every string has been replaced. */
export function withStrings(value: unknown, replace: (text: string) => unknown): unknown {
  if (typeof value === 'string') return replace(value);
  if (Array.isArray(value)) return value.map((one) => withStrings(one, replace));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, one]) => [name, withStrings(one, replace)]),
  );
}

const wordsOf = (text: string): string[] => text.split(',').map((word) => word.trim());

/** The roles that a scenario names. The leader is first, because the others are defined by it. */
function rolesIn({ schedule, lag, isPlain }: Scenario, source: string): string[] {
  const words = new Set<string>();
  withStrings([lag, schedule], (text) => wordsOf(text).map((word) => words.add(word)));
  const roles = isPlain ? [] : [...words].filter((word) => rolePattern.test(word));
  const node = [...words].find((word) => /^n\d+$/.test(word));
  if (roles.length > 0 && node !== undefined)
    throw new BadInput(`${source} names both roles and the node ${node}; allowed: one of the two`);
  return roles.length === 0 ? [] : [...new Set(['leader', ...roles.sort()])];
}

export interface Scale {
  readonly electionTimeoutMs: number;
  /** The longest time for which faults are held. */
  readonly holdMs: number;
}

/** These periods are in election timeouts. A randomized timer fires within two. */
const periods = { calm: 6, settle: 4, threshold: 0.5 } as const;

/** A longer wait is an outage to a client, whatever the system's timeout is. */
const thresholdMsMax = 250;

/** An entry with this duration lasts until the nemesis ends it. */
export const untilHealedMs = 86_400_000;

/** Returns a scenario and its entries as a test has them. Throws BadInput for an invalid entry. */
export function planScenario(
  scenario: Scenario,
  { electionTimeoutMs, holdMs }: Scale,
  source = scenario.name,
): { readonly planned: PlannedScenario; readonly schedule: Schedule } {
  const { name, lag, slowdown = 0 } = scenario;
  const roles = rolesIn(scenario, source);
  const resolved = (text: string): unknown => {
    if (timeoutsPattern.test(text)) return Math.ceil(Number.parseFloat(text) * electionTimeoutMs);
    const places = wordsOf(text).map((word) => roles.indexOf(word) + 1);
    return places.includes(0) ? text : places.map((place) => `n${place}`).join(',');
  };
  const written = [...(lag?.schedule ?? []), ...scenario.schedule].map((entry) => ({
    at: 0,
    for: untilHealedMs,
    ...Object(withStrings(entry, resolved)),
    sequence: name,
  }));
  const planned = {
    name,
    roles,
    ...(lag && { lag: { entries: lag.schedule.length, role: lag.node, writes: lag.writes } }),
    calmMs: periods.calm * electionTimeoutMs,
    holdMs,
    settleMs: periods.settle * electionTimeoutMs,
    thresholdMs: Math.min(thresholdMsMax, periods.threshold * electionTimeoutMs),
    slowdownMs: Number(withStrings(slowdown, resolved)),
  };
  return { planned, schedule: entriesOf(validateSchedule(written, {}, source)) };
}
