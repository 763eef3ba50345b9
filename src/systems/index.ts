/** The registry of systems under test. */

import { byName } from '#packages/core/by-name';
import { setForCommand } from '#packages/core/command-scope';
import { BadInput } from '#packages/core/errors';
import { adapterKind } from '../adapter/kind.ts';
import { checkedSystem } from '../adapter/problems.ts';
import { steppedKind, steppedSystem } from '../adapter/stepped/system.ts';
import type { System } from '../adapter/system.ts';
import { kindOfStage } from '../adapter/unfinished/kind.ts';
import type { AlgorithmKind } from '../builtin/consensus/algorithm-kind.ts';
import { algorithms } from '../builtin/consensus/algorithms.ts';
import { checkedMachine, isMachine } from '../builtin/machine/machine.ts';
import { ownSystem } from '../builtin/own.ts';
import type { ProgramSimulator } from '../system-kind/simulator.ts';
import type { SystemKind } from '../system-kind/system.ts';
import { simulatedAdapterFile } from './adapter-files.ts';
import * as all from './all.ts';
import { maelstromAdapter } from './maelstrom/adapter.ts';

// These need no registered system: they read the traces of any run folder, also after a state
// machine's file is gone.
export { checkInvariants, invariants } from '../builtin/checkers/invariants.ts';
export { describeCorner } from '../builtin/corner-figures.ts';
export type { BuiltinObservers } from '../builtin/harness/simulator.ts';
export type { RunningSystem, StartContext, SystemFlag, SystemKind } from '../system-kind/system.ts';

const shipped = Object.values(all) as readonly (System | SystemKind)[];

const adapters = new Map(shipped.flatMap((one) => ('start' in one ? [] : [[one.name, one]])));

/** The adapter behind a system; undefined for a built-in one. */
export const adapterOf = (name: string): System | undefined => adapters.get(name);

const known = byName(
  [
    ...[...algorithms.values()].map((algorithm) => ownSystem(algorithm)),
    ...shipped.map(
      (one): SystemKind =>
        'start' in one ? one : adapterKind(one, undefined, simulatedAdapterFile(one.name)),
    ),
  ],
  ({ name }) => name,
);

/** The shipped and registered systems, by name. */
export const systems: ReadonlyMap<string, SystemKind> = known;

/**
 * Registers a user's adapter, replacing an earlier one of the same name. Throws BadInput if the
 * value is no adapter, or has the name of a shipped system.
 */
export function addSystem(value: unknown, file: string): SystemKind {
  const adapter = checkedSystem(value, file);
  const kind = add(adapterKind(adapter, file), file);
  setForCommand(adapters, adapter.name, adapter);
  return kind;
}

/** The same for the YAML adapter of a stepped node. `source` names the file in messages. */
export function addStepped(value: unknown, source: string, file: string): SystemKind {
  const stepped = steppedSystem(value, source);
  const adapter = checkedSystem(stepped.system, file);
  const kind = add(steppedKind(stepped, file), file);
  setForCommand(adapters, adapter.name, adapter);
  return kind;
}

/** The same for a Maelstrom node. */
export function addMaelstrom(value: unknown, source: string, file: string): SystemKind {
  const { system, kind } = maelstromAdapter(value, source, file);
  add(kind, file);
  setForCommand(adapters, system.name, system);
  return kind;
}

/**
 * Registers one system for each algorithm that replicates a log, such as `raft-bank` and
 * `paxos-bank`. The default comes first: the algorithm with the most operations and options. Throws
 * BadInput if the value is no state machine.
 */
export function addMachine(value: unknown, file: string): readonly SystemKind[] {
  const machine = checkedMachine(value, file);
  return [...algorithms.values()]
    .filter(({ log }) => log !== undefined)
    .toSorted((a, b) => operationsOf(b) - operationsOf(a) || optionsOf(b) - optionsOf(a))
    .map((algorithm) => add(ownSystem(algorithm, { machine, file }), file));
}

/**
 * Registers the default export of a file, an adapter or a state machine. Returns its default
 * system.
 */
export const addExported = (value: unknown, file: string): SystemKind =>
  isMachine(value) ? (addMachine(value, file)[0] as SystemKind) : addSystem(value, file);

/** Returns whether the system is a built-in algorithm, whose invariants check its stored data. */
export const isBuiltIn = (name: string): boolean => systems.get(name)?.algorithm !== undefined;

const operationsOf = ({ offers = [] }: AlgorithmKind): number => offers.length;
const optionsOf = ({ options }: AlgorithmKind): number => Object.keys(options).length;

function add(given: SystemKind, file: string): SystemKind {
  const system = kindOfStage(given);
  const there = known.get(system.name);
  if (there !== undefined && there.file === undefined) {
    throw new BadInput(
      `${file} calls its system "${system.name}", which is the name of a built-in system.\nnext: choose another name`,
    );
  }
  setForCommand(known, system.name, system);
  return system;
}

/** The administrative faults that all these systems support. */
export function offeredByAll(names: readonly string[]): readonly string[] {
  const [first = [], ...others] = names.map((name) => systems.get(name)?.offers ?? []);
  return first.filter((kind) => others.every((offers) => offers.includes(kind)));
}

/** False if Dissent provides the network, disk and clock of a user's algorithm. */
export const hasOwnIo = (system: string): boolean => systems.get(system)?.hasOwnIo !== false;

/** Undefined unless it is a program that can be simulated. */
export function programSimulatorOf(system: string): ProgramSimulator | undefined {
  const simulator = systems.get(system)?.simulation;
  return simulator?.runs === 'in-worker' ? simulator : undefined;
}

/** The built-in algorithm that a system's nodes run, if any. */
export const algorithmOf = (system: string): AlgorithmKind | undefined =>
  algorithms.get(systems.get(system)?.algorithm ?? '');
