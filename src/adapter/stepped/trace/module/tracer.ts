/**
 * Traces a stepped module. A node's state is whatever is reachable from its roots: the objects and
 * closure variables that the tested code creates while the node starts.
 */

import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Place, StateChanges } from '#reports/source/types';
import type { Step } from '../../module.ts';
import { instrument, type Probes, probesName } from './instrument.ts';
import { type Getters, type Instances, isCurrent, type Reading, readState } from './state.ts';

const limits = { roots: 100, frames: 6 };

interface TracedNode {
  readonly roots: Map<string, () => unknown>;
  /** The node's state when it was last read, against which changes are found. */
  reading?: Reading;
}

/** The trace of one node while it handles one batch of inputs. */
interface Turn {
  readonly node: TracedNode;
  readonly isStart: boolean;
  /** Whether the node has read a message or a request. It is set only in the turn of a start. */
  isServing?: boolean;
  readonly blocks: Set<number>;
  /** The `state` effects since the node's last effect. */
  readonly changes: object[];
  /**
   * For each effect, what replaces it in the response: the preceding state changes, and the effect
   * with its stack.
   */
  readonly located: Map<unknown, readonly object[]>;
}

function changesBetween(
  before: Reading['state'],
  after: Reading['state'],
): StateChanges | undefined {
  const changes: [string, string | null][] = [];
  for (const [path, value] of after) if (before.get(path) !== value) changes.push([path, value]);
  for (const path of before.keys()) if (!after.has(path)) changes.push([path, null]);
  return changes.length > 0 ? Object.fromEntries(changes) : undefined;
}

/**
 * Wraps an input so that reading its body sets `turn.isServing`, which marks the end of the start.
 * Calling the module separately for the start would change the run.
 */
function watched<Input extends object>(input: Input, turn: Turn): Input {
  if (!('body' in input)) return input;
  let { body } = input;
  return {
    ...input,
    get body() {
      turn.isServing = true;
      return body;
    },
    set body(value) {
      body = value;
    },
  };
}

const ownFolders = ['sdk', 'dist', '.cache'].map((name) =>
  fileURLToPath(new URL(`${name}/`, import.meta.resolve('dissent/package.json'))),
);

const isTested = (file: string): boolean =>
  !file.includes('/node_modules/') &&
  !/^dissent(-\w+)?\.m?ts$/.test(basename(file)) &&
  !ownFolders.some((folder) => file.startsWith(folder));

const positionsOf = (_error: Error, frames: readonly NodeJS.CallSite[]): string =>
  frames.map((frame) => `${frame.getFileName()} ${frame.getPosition()}`).join();

export class ModuleTracer implements Probes {
  readonly #sites: Place[] = [];
  readonly #files = new Set<string>();
  readonly #instances: Instances = new WeakMap();
  /** The traced nodes, by cluster and name. */
  readonly #nodes = new Map<string, TracedNode>();
  /** The frames in the tested code, by the positions of all frames before source maps apply. */
  readonly #stacks = new Map<string, readonly Place[]>();
  #turn: Turn | undefined;

  /** Installs the tracer in `global`, where the instrumented code and the glue find it. */
  constructor(global: object) {
    Object.defineProperty(global, probesName, { value: this });
  }

  instrument(code: string, file: string, format?: string | null): string {
    if (!isTested(file)) return code;
    this.#files.add(file);
    return instrument(code, file, format === 'module' ? format : 'commonjs', this.#sites);
  }

  /** Adds the trace to the effects of `step`, which must get the inputs of one node at a time. */
  traced(step: Step): Step {
    return async (inputs) => {
      const { node: name = '', type } = inputs[0] ?? {};
      const isStart = type === 'start';
      const key = `${Object(inputs[0]).cluster ?? 0} ${name}`;
      const node = (!isStart && this.#nodes.get(key)) || { roots: new Map() };
      const turn: Turn = { node, isStart, blocks: new Set(), changes: [], located: new Map() };
      this.#nodes.set(key, node);
      this.#turn = turn;
      const effects = await step(isStart ? inputs.map((input) => watched(input, turn)) : inputs);
      this.#compare(undefined);
      if (!Array.isArray(effects)) return effects;
      return [
        ...effects.flatMap((effect) => turn.located.get(effect) ?? effect),
        ...turn.changes,
        { type: 'blocks', blocks: [...turn.blocks].map((site) => this.#sites[site]) },
      ].map((effect) => ({ node: name, ...effect }));
    };
  }

  block(site: number): void {
    this.#turn?.blocks.add(site);
  }

  point<T>(site: number, value: T): T {
    this.#compare(this.#sites[site]);
    return value;
  }

  created(object: object, privateFields?: Getters): void {
    const inherited = this.#instances.get(object);
    this.#instances.set(object, { ...inherited, ...privateFields });
    if (inherited === undefined) this.declared(object.constructor?.name || 'this', () => object);
  }

  declared(name: string, read: () => unknown): void {
    const roots = this.#turn?.isStart ? this.#turn.node.roots : undefined;
    if (roots && roots.size < limits.roots)
      roots.set(roots.has(name) ? `${name}#${roots.size}` : name, read);
  }

  /** Notes the stack of an effect. The glue calls this for each effect that a node emits. */
  emitted(effect: object): void {
    const turn = this.#turn;
    turn?.located.set(effect, [...turn.changes.splice(0), { ...effect, stack: this.#stack() }]);
  }

  #compare(place: Place | undefined): void {
    if (this.#turn === undefined) return;
    const { node, isStart, isServing } = this.#turn;
    const before = node.reading;
    if (before && isCurrent(before, node.roots, this.#instances)) return;
    node.reading = readState(node.roots, this.#instances);
    const changes = changesBetween(before?.state ?? new Map(), node.reading.state);
    if (changes === undefined) return;
    this.#turn.changes.push({
      type: 'state',
      changes,
      ...(isStart && !isServing && { starting: true }),
      stack: place ? [place, ...this.#stack().slice(1)] : [],
    });
  }

  /** Returns the current frames in the tested code. Source maps are slow, so they are cached. */
  #stack(): readonly Place[] {
    const prepare = Reflect.get(Error, 'prepareStackTrace');
    Error.prepareStackTrace = positionsOf;
    const { stack: positions = '' } = new Error();
    Error.prepareStackTrace = prepare;
    const places = this.#stacks.get(positions) ?? this.#placesIn(new Error().stack ?? '');
    this.#stacks.set(positions, places);
    return places;
  }

  /** Parses the text of a stack trace, because the source maps have been applied to that. */
  #placesIn(stack: string): Place[] {
    const frames = stack.matchAll(/^ +at (?:async )?(?:(.*?) \()?((?:file:)?\/.*):(\d+):\d+\)?$/gm);
    return [...frames]
      .map(([, name, path = '', line]) => ({
        file: path.startsWith('file:') ? fileURLToPath(path) : path,
        line: Number(line),
        ...(name && { function: name }),
      }))
      .filter(({ file }) => this.#files.has(file))
      .slice(0, limits.frames);
  }
}
