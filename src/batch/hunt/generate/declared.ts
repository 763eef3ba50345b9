/** What a hunt may do to a system with an adapter, according to that adapter and this machine. */

import { faults, isOffered, shippedKinds } from '#nemesis/index';
import { independentStream, pick } from '#packages/core/random/random';
import { defaultOptions } from '../../../adapter/groups.ts';
import { huntSpaceOf } from '../../../adapter/hunt-space.ts';
import { isSnapshotOption, lowestOf } from '../../../adapter/snapshot-options.ts';
import type { HuntSpace, Options } from '../../../adapter/system.ts';
import { known } from '../../../run/spec/known.ts';
import {
  isExcluded,
  lackHere,
  needsPeers,
  possibleKinds,
} from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { adapterOf, systems } from '../../../systems/index.ts';
import type { TestSettings } from '../situations/situation.ts';
import type { HuntSubject } from '../subject.ts';
import { stratified, upTo } from './sampling.ts';

type World = TestSpec['world'];

/**
 * Returns what a system declares that hunts may vary. Undefined unless Dissent starts the nodes
 * from an adapter, or they are durable Maelstrom nodes.
 */
export function declaredSpace({ system, systemOptions = {} }: HuntSubject): HuntSpace | undefined {
  const adapter = adapterOf(system);
  if (adapter === undefined) return systems.get(system)?.configured?.(systemOptions).huntSpace;
  const kind = known(systems, 'system', system);
  const options = kind.options.safeParse(systemOptions);
  // Building the test reports invalid options.
  if (!options.success || kind.running?.(options.data) !== undefined) return undefined;
  return huntSpaceOf(adapter, options.data as Options);
}

/** Whether the system declares 1 as its only cluster size. */
export const isSingleNode = (subject: HuntSubject): boolean =>
  declaredSpace(subject)?.nodes?.every((count) => count === 1) === true;

/** The fault kinds that need no privileges, and that every system must tolerate. */
export const usualKinds: readonly string[] = shippedKinds.filter(
  (kind) => faults.get(kind)?.isUsual,
);

/** Those of the usual kinds that this system can have. Throws BadInput for an unknown system. */
export function usualKindsOf({ system, systemOptions = {}, nodes }: HuntSubject) {
  const kind = known(systems, 'system', system);
  const options = kind.options.safeParse(systemOptions);
  const running = options.success ? kind.running?.(options.data) : undefined;
  const possible = (running?.faults ?? possibleKinds(kind)).filter(
    (one) => !isExcluded(one, [system]),
  );
  if (running !== undefined) return possible;
  return usualKinds.filter((one) => possible.includes(one) && !(nodes === 1 && needsPeers(one)));
}

/** To declare an operation is to say that it is safe. */
const operationKinds = ['maintenance', 'membership', 'transfer', 'upgrade'];

/** Why a default hunt does not use this kind; undefined if it does. */
function whyOmitted(
  kind: string,
  subject: HuntSubject,
  space: HuntSpace,
  world: World,
): string | undefined {
  const system = known(systems, 'system', subject.system);
  const fault = faults.get(kind);
  const isSupported =
    fault !== undefined &&
    possibleKinds(system, subject.systemOptions).includes(kind) &&
    isOffered(fault, system.offers ?? []);
  if (!isSupported) return 'the adapter does not support it';
  if (isExcluded(kind, [subject.system])) return 'the adapter excludes it';
  if (
    (needsPeers(kind) || kind === 'membership') &&
    (subject.nodes ?? Math.max(...(space.nodes ?? [3]))) === 1
  ) {
    return 'there is only one node';
  }
  if (kind === 'damage' && space.faults?.includes(kind) && (subject.nodes ?? 3) < 3) {
    return 'the cluster cannot spare a node';
  }
  if (![...usualKinds, ...operationKinds, ...(space.faults ?? [])].includes(kind)) {
    return 'the adapter does not declare that this configuration tolerates it';
  }
  return worldKindOf({ world }).hasHosts ? lackHere(kind, subject.system)?.reason : undefined;
}

/** The fault kinds of a hunt that names none. */
export function toleratedKinds(subject: HuntSubject, world: World = 'real'): readonly string[] {
  const space = declaredSpace(subject);
  if (space === undefined) return usualKindsOf(subject);
  return shippedKinds.filter((kind) => whyOmitted(kind, subject, space, world) === undefined);
}

/** The fault kinds of a hunt: those that the user has named, or else the tolerated ones. */
export const kindsOf = (subject: HuntSubject, world: World): readonly string[] =>
  subject.nemesis ?? toleratedKinds(subject, world);

const defaultNodes = [3, 3, 3, 5, 5];

/**
 * The sizes that a hunt draws from: the user's, or else the declared ones. A named fault that needs
 * peers excludes a single node.
 */
export function clusterSizes(subject: HuntSubject, { nodes = defaultNodes }: HuntSpace = {}) {
  if (subject.nodes !== undefined) return [subject.nodes];
  const isAboutLinks = subject.nemesis?.some(needsPeers) === true;
  const sizes = nodes.filter((count) => count > 1 || !isAboutLinks);
  return sizes.length > 0 ? sizes : defaultNodes;
}

/**
 * The other shipped kinds, each with the reason. Undefined for a hunt that names its kinds, or has
 * no adapter.
 */
export function omittedKinds(
  subject: HuntSubject,
  world: World = 'real',
): Readonly<Record<string, string>> | undefined {
  const space = declaredSpace(subject);
  if (space === undefined || subject.nemesis !== undefined) return undefined;
  return Object.fromEntries(
    shippedKinds.flatMap((kind) => {
      const reason = whyOmitted(kind, subject, space, world);
      return reason === undefined ? [] : [[kind, reason]];
    }),
  );
}

const isOption = ({ system }: HuntSubject, name: string): boolean =>
  Object.hasOwn(adapterOf(system)?.options ?? {}, name);

/**
 * The declared limits that the user has not fixed. The option `settings` fixes all that are server
 * settings.
 */
export const freeLimits = (subject: HuntSubject, { limits = {} }: HuntSpace) =>
  Object.entries(limits).filter(
    ([name]) => subject.systemOptions?.[isOption(subject, name) ? name : 'settings'] === undefined,
  );

/**
 * A number sets every limit to its value of that index. One limit can keep a test from reaching
 * another, so `some` leaves several or all at their defaults.
 */
function limitModes(subject: HuntSubject, space: HuntSpace): (number | 'lowest' | 'some')[] {
  const most = Math.max(0, ...freeLimits(subject, space).map(([, values]) => values.length));
  return most === 0 ? ['some'] : [...upTo(most), 'lowest', 'some'];
}

/** The turns from 0 within which `variedOptions` uses every declared value. */
export const optionTurns = (subject: HuntSubject, space: HuntSpace): number =>
  Math.max(
    limitModes(subject, space).length,
    ...Object.values(space.options ?? {}).map(({ length }) => length),
  );

/** `series` names an independent series of turns. */
interface Variation extends Pick<TestSettings, 'limits'> {
  readonly turn: number;
  readonly series?: number;
}

function drawLimits(subject: HuntSubject, space: HuntSpace, variation: Variation): Options {
  const { turn, series = 0, limits } = variation;
  const mode = limits ?? stratified(limitModes(subject, space), turn, `limits/${series}`);
  const random = independentStream(turn, `limits/${series}`);
  const quarters = mode === 'some' ? pick(random, [0, 0, 2, 2]) : 4;
  const drawn = freeLimits(subject, space)
    .filter(() => mode !== 'default' && random.below(4) < quarters)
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

/** The user's options, and a value for each other option that may vary. */
export function variedOptions(
  subject: HuntSubject,
  space: HuntSpace,
  variation: Variation,
): Options {
  const { turn, series = 0, limits } = variation;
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
  const lowered = drawLimits(subject, space, variation);
  return { ...Object.fromEntries(varied), ...lowered, ...subject.systemOptions };
}
