/**
 * The prerequisites of situations: what they need of the system and of the hunt's options. An unmet
 * need comes with a remedy for the summary.
 *
 * A situation is a circumstance that a hunt tries to reach, such as a crash during maintenance. A
 * swarm test enables a random subset of faults and features, and an episode is a test of stepped
 * nodes in which an adversary chooses each action.
 */

import { valueSizeWithin } from '#workloads/value-size';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { offerIn } from '../../../run/triggers/offer.ts';
import { eventKinds } from '../../../system-kind/events/events.ts';
import { adapterOf, hasOwnIo, systems } from '../../../systems/index.ts';
import { evenSize } from '../generate/build.ts';
import { isSingleDecree, workloadChoices } from '../generate/workload.ts';
import { type ProbedSubject, takesStrings } from '../subject.ts';

/** The facts about a hunt that decide which situations it can reach. */
export interface Setting {
  readonly subject: ProbedSubject;
  readonly world: TestSpec['world'];
  /**
   * The search space that the system declares. It is undefined for a system without swarm tests.
   */
  readonly space: HuntSpace | undefined;
  readonly kinds: readonly string[];
  readonly sizes: readonly number[];
  /** Whether every test is an episode of the explorer. */
  readonly isExplored: boolean;
}

/** A prerequisite of a situation. It is `irrelevant` if the situation does not concern the hunt. */
export type Need = (
  setting: Setting,
) => { readonly kind: 'met' | 'irrelevant' } | { readonly kind: 'unmet'; readonly remedy: string };

/**
 * Returns a need that is met if `holds` is true. Otherwise it is unmet if there is a remedy, and
 * irrelevant if there is none.
 */
export function when(
  holds: (setting: Setting) => boolean,
  remedyOf?: (setting: Setting) => string | undefined,
): Need {
  return (setting) => {
    if (holds(setting)) return { kind: 'met' };
    const remedy = remedyOf?.(setting);
    return remedy === undefined ? { kind: 'irrelevant' } : { kind: 'unmet', remedy };
  };
}

/** Examples of the YAML that declares each operation in an adapter, for remedies. */
export const linesToAdd = {
  membership: [
    'members: { GET: /members }',
    "add: { POST: '/members/{node}', body: '{peer}' }",
    "remove: { DELETE: '/members/{node}' }",
  ],
  transfer: ["transfer: { POST: '/transfer/{node}' }"],
  snapshot: ['maintenance: { snapshot: { POST: /snapshot } }'],
};

/** Returns the remedy that asks the user to add these lines. */
export const adding = (lines: readonly string[]): string =>
  `add ${lines.map((line) => `\`${line}\``).join(', ')}`;

/** Whether the adapter is the user's, so that a remedy may ask to edit it. */
export const hasOwnAdapter = ({ subject: { system } }: Setting): boolean =>
  adapterOf(system) !== undefined && systems.get(system)?.file !== undefined;

/** Needs a hunt that may inject any of these fault kinds. */
export const fault = (...wanted: readonly string[]): Need =>
  when(({ kinds }) => wanted.some((kind) => kinds.includes(kind)));

export const crash = fault('kill', 'power-loss');
/**
 * Needs disk faults outside episodes. An episode only delays single writes, and injects no errors.
 */
export const faultyDisks = when(({ kinds, isExplored }) => kinds.includes('disk') && !isExplored);
/** Needs a system that gets swarm tests, in which a hunt varies its faults and features. */
export const swarm = when(({ space }) => space !== undefined);
export const simulation = when(({ world }) => world === 'sim');
/** Needs a cluster of at least three nodes. */
export const replicas = when(({ sizes }) => Math.max(...sizes) > 2);
/** Needs partitions in a cluster of at least three nodes. */
export const isolation = when(
  ({ sizes, kinds }) => Math.max(...sizes) > 2 && kinds.includes('partition'),
);
export const ownAdapter = when(hasOwnAdapter);
/** Needs a system that does its own network and disk I/O, instead of leaving it to Dissent. */
export const ownIo = when(({ subject }) => hasOwnIo(subject.system));
/** Needs a hunt whose request rate the user has not fixed. */
export const freeRate = when(({ subject }) => (subject.rate ?? subject.closedLoop) === undefined);

/**
 * Needs values that can be overwritten. A value that is decided once cannot be, so no read of it is
 * stale.
 */
export const overwrites = when(({ subject }) => !isSingleDecree(subject));

export const evenCluster = when(
  ({ subject }) => evenSize(subject) !== undefined,
  (setting) =>
    hasOwnAdapter(setting) &&
    (setting.subject.nodes ?? systems.get(setting.subject.system)?.fixedNodes) === undefined
      ? 'add 4 to `hunt.nodes`, if the system supports it'
      : undefined,
);

/** Needs a hunt that may run this workload. */
export const workload = (name: string): Need =>
  when(
    ({ subject }) => (subject.workload ?? name) === name && workloadChoices(subject).includes(name),
  );

/** Needs an adapter that takes strings of more than `bytes`, in the workload `name` or in any. */
export const strings = (bytes: number, name?: string): Need =>
  when(({ subject }) => {
    const names = [name ?? subject.workload ?? workloadChoices(subject)].flat();
    const maxBytes = valueSizeWithin(systems.get(subject.system)?.maxValueSize ?? Infinity);
    const hasValues = !isSingleDecree(subject) && adapterOf(subject.system) !== undefined;
    return hasValues && maxBytes > bytes && names.some((one) => takesStrings(subject, one));
  });

/**
 * Needs a client with this operation. An emulated operation does not count, because it never
 * reaches the server's code for it.
 */
export const operation = (name: string): Need =>
  when(
    ({ subject }) => !isSingleDecree(subject) && subject.ownOperations?.includes(name) === true,
    ({ subject }) => {
      if (!subject.ownOperations || subject.workload || isSingleDecree(subject)) return undefined;
      const own = systems.get(subject.system)?.remedies?.operation;
      return own ?? 'declare the operation in the client, if the server has it';
    },
  );

/** Whether the nodes report this protocol event. */
function reportsEvent({ subject, world }: Setting, event: string): boolean {
  const { data } =
    systems.get(subject.system)?.options.safeParse(subject.systemOptions ?? {}) ?? {};
  const offer =
    data === undefined ? undefined : offerIn({ ...subject, systemOptions: data, world });
  return offer?.names.includes(event) === true;
}

/** Needs several nodes that report when they become leader. */
export const leader = when(
  (one) => Math.max(...one.sizes) > 1 && reportsEvent(one, 'becomeLeader'),
);

/** Needs nodes that report when they install a snapshot. */
export const snapshotEvent = when(
  (setting) => reportsEvent(setting, eventKinds.snapshot.ev),
  (setting) =>
    hasOwnAdapter(setting)
      ? `add \`snapshot: '${eventKinds.snapshot.example}'\` to \`events\``
      : undefined,
);

/** Needs an adapter that lets a removed node return under its name with an empty disk. */
export const replace = when(
  ({ subject }) => adapterOf(subject.system)?.replace === true,
  (setting) =>
    hasOwnAdapter(setting)
      ? `add ${hasOwnIo(setting.subject.system) ? '`replace: true`' : 'the operation `replace`'}, if a removed node may return with an empty disk`
      : undefined,
);

/** Needs this fault kind. The remedy is to select it, or to declare it in the adapter. */
export const declared = (kind: 'membership' | 'transfer' | 'upgrade'): Need =>
  when(
    ({ kinds }) => kinds.includes(kind),
    (setting) => {
      const { faults, remedies } = systems.get(setting.subject.system) ?? {};
      if (faults?.includes(kind) === false) return undefined;
      const adapter = adapterOf(setting.subject.system);
      const methods = kind === 'membership' ? (['add', 'remove'] as const) : [kind];
      if (methods.some((name) => adapter?.[name] !== undefined)) return `use --nemesis ${kind}`;
      const remedy =
        kind === 'upgrade'
          ? 'add `upgrade`, with the options of a second build'
          : adding(linesToAdd[kind]);
      return remedies?.operation ?? (hasOwnAdapter(setting) ? remedy : undefined);
    },
  );
