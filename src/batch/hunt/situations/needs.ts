/** What a situation needs of the system and of the hunt's options. */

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
  /** Undefined for a system without swarm tests. */
  readonly space: HuntSpace | undefined;
  readonly kinds: readonly string[];
  readonly sizes: readonly number[];
}

/**
 * A prerequisite of a situation. It returns true if the hunt meets it, a string that says how to
 * meet it, or false if the situation does not concern this hunt.
 */
export type Need = (setting: Setting) => boolean | string;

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

/** Needs a hunt that may inject any of these fault kinds. */
export const fault =
  (...wanted: readonly string[]): Need =>
  ({ kinds }) =>
    wanted.some((kind) => kinds.includes(kind));

/** Needs kills or power losses. */
export const crash = fault('kill', 'power-loss');
/** Needs a system with swarm tests. */
export const swarm: Need = ({ space }) => space !== undefined;
/** Needs a simulated hunt. */
export const simulation: Need = ({ world }) => world === 'sim';
/** Needs tests with at least three nodes. */
export const replicas: Need = ({ sizes }) => Math.max(...sizes) > 2;
/** Needs partitions and at least three nodes. */
export const isolation: Need = (setting) => replicas(setting) && fault('partition')(setting);

/** Whether the adapter is the user's, so that a remedy may ask to edit it. */
export const ownAdapter = ({ subject: { system } }: Setting): boolean =>
  adapterOf(system) !== undefined && systems.get(system)?.file !== undefined;

/** Needs nodes that do their own I/O. */
export const ownIo: Need = ({ subject }) => hasOwnIo(subject.system);

/**
 * Needs a system that is not single-decree. A value that is decided once cannot be overwritten, so
 * no read of it is stale.
 */
export const overwrites: Need = ({ subject }) => !isSingleDecree(subject);

/** Needs tests with an even number of nodes. */
export const evenCluster: Need = (setting) =>
  evenSize(setting.subject) !== undefined ||
  (ownAdapter(setting) &&
    setting.subject.nodes === undefined &&
    'add 4 to `hunt.nodes`, if the system supports it');

/** Needs a hunt that may run this workload. */
export const workload =
  (name: string): Need =>
  ({ subject }) =>
    (subject.workload ?? name) === name && workloadChoices(subject).includes(name);

/**
 * Needs an adapter that takes strings of more than `bytes`, in the workload `name` or else in any.
 */
export const strings =
  (bytes: number, name?: string): Need =>
  ({ subject }) =>
    !isSingleDecree(subject) &&
    adapterOf(subject.system) !== undefined &&
    valueSizeWithin(systems.get(subject.system)?.maxValueSize ?? Infinity) > bytes &&
    [name ?? subject.workload ?? workloadChoices(subject)]
      .flat()
      .some((one) => takesStrings(subject, one));

/** Needs a request rate that the user has not fixed. */
export const freeRate: Need = ({ subject }) => (subject.rate ?? subject.closedLoop) === undefined;

/**
 * Needs a client that implements this operation itself. An emulated operation never reaches the
 * server's own code for it.
 */
export const operation =
  (name: string): Need =>
  ({ subject: { system, ownOperations, workload } }) =>
    ownOperations !== undefined &&
    !isSingleDecree({ system }) &&
    (ownOperations.includes(name) ||
      (workload === undefined &&
        (systems.get(system)?.remedies?.operation ??
          'declare the operation in the client, if the server has it')));

function shows({ subject, world }: Setting, event: string): boolean {
  const { data } =
    systems.get(subject.system)?.options.safeParse(subject.systemOptions ?? {}) ?? {};
  const offer =
    data === undefined ? undefined : offerIn({ ...subject, systemOptions: data, world });
  return offer?.names.includes(event) === true;
}

/** Needs several nodes that report when they become leader. */
export const leader: Need = (setting) =>
  Math.max(...setting.sizes) > 1 && shows(setting, 'becomeLeader');

/** Needs nodes that report when they install a snapshot. */
export const snapshotEvent: Need = (setting) =>
  shows(setting, eventKinds.snapshot.ev) ||
  (ownAdapter(setting) && `add \`snapshot: '${eventKinds.snapshot.example}'\` to \`events\``);

/**
 * Needs this fault kind. The remedy is to select it, or to declare its operations in the adapter.
 */
export const declared =
  (kind: 'membership' | 'transfer'): Need =>
  (setting) => {
    if (setting.kinds.includes(kind)) return true;
    if (systems.get(setting.subject.system)?.faults?.includes(kind) === false) return false;
    const adapter = adapterOf(setting.subject.system);
    const methods = kind === 'transfer' ? [kind] : (['add', 'remove'] as const);
    if (methods.some((name) => adapter?.[name] !== undefined)) return `use --nemesis ${kind}`;
    const own = systems.get(setting.subject.system)?.remedies?.operation;
    return own ?? (ownAdapter(setting) && adding(linesToAdd[kind]));
  };
