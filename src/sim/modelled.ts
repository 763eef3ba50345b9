/** The options that each simulator models. One schema serves them all. */

import { defaultSimOptions, type SimOptions } from './test-options.ts';

const sections = ['network', 'disk', 'clients'] as const;
type Section = (typeof sections)[number];

export type SimOptionName =
  | Exclude<keyof SimOptions, Section>
  | { [S in Section]: `${S}.${keyof SimOptions[S] & string}` }[Section];

const everywhere = [
  'disk.fsyncMs',
  'disk.bytesPerSecond',
  'disk.maxTransferMs',
  'shortFinalPhase',
  'workBudget',
] as const;

const withNetwork = [
  'network.latencyMs',
  'network.clientLatencyMs',
  'network.loss',
  'network.bytesPerSecond',
  'clients.retryPauseMs',
] as const;

const withDatagrams = [
  'network.transport',
  'network.duplicates',
  'network.reordered',
  'network.stragglers',
  'network.stragglerMs',
] as const;

const ofPrograms = [
  ...everywhere,
  'disk.cutWrites',
  'goroutines',
  'followsEvents',
  'stopsAtAnomaly',
  'continuesPast',
  'startDate',
] as const;

const ofSteppedNodes = [
  ...everywhere,
  ...withNetwork,
  ...withDatagrams,
  'followsEvents',
  'stopsAtAnomaly',
  'continuesPast',
  'startDate',
  'statusMs',
  'startMs',
  'stepMs',
  'stepLoop',
  'network.lateDuplicates',
] as const;

export const modelledOptions = {
  'built-in': [
    ...everywhere,
    ...withNetwork,
    ...withDatagrams,
    'disk.atlas',
    'disk.snapshotMs',
    'clients.attemptTimeoutMs',
    'healsBandwidth',
    'finalChecks',
    'auditsRecovery',
    'limits',
    'startMs',
  ],
  adapters: [
    ...ofPrograms,
    ...withNetwork,
    'network.segmentBytes',
    'network.stalledBufferBytes',
    'statusMs',
    'maxPollMs',
    'minimalFinalPhase',
    'skipsLeftoverCheck',
    'clientRestartMs',
  ],
  'stepped nodes': ofSteppedNodes,
  'async Go': [...ofSteppedNodes, 'goroutines'],
  // Its router has latency options of its own.
  Maelstrom: ofPrograms,
} as const satisfies Record<string, readonly SimOptionName[]>;

/** Each takes effect only if one of the listed options is changed too. */
const prerequisites: Partial<Record<SimOptionName, readonly SimOptionName[]>> = {
  'network.duplicates': ['network.transport'],
  'network.lateDuplicates': ['stepLoop'],
  'network.reordered': ['network.transport'],
  'network.stragglers': ['network.transport'],
  'network.stragglerMs': ['network.stragglers'],
  'disk.maxTransferMs': ['disk.bytesPerSecond'],
  healsBandwidth: ['network.bytesPerSecond', 'disk.bytesPerSecond'],
};

/** The values by dotted name. */
const flattened = (options: object) =>
  new Map(
    Object.entries(options).flatMap(([name, value]): [string, unknown][] =>
      sections.some((section) => section === name)
        ? Object.entries(Object(value)).map(([inner, one]) => [`${name}.${inner}`, one])
        : [[name, value]],
    ),
  ) as ReadonlyMap<SimOptionName, unknown>;

/**
 * Those of the `given` options that differ from their defaults to no effect, with what they lack.
 */
export function ignoredOptions(
  given: object,
  options: SimOptions,
  models: readonly SimOptionName[],
): { readonly name: SimOptionName; readonly needs?: readonly SimOptionName[] }[] {
  const [values, defaults] = [flattened(options), flattened(defaultSimOptions)];
  const isChanged = (name: SimOptionName): boolean =>
    JSON.stringify(values.get(name)) !== JSON.stringify(defaults.get(name));
  return [...flattened(given).keys()].filter(isChanged).flatMap((name) => {
    if (!models.includes(name)) return { name };
    const needs = prerequisites[name];
    return needs === undefined || needs.some(isChanged) ? [] : { name, needs };
  });
}
