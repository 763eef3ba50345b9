/**
 * The in-browser simulation. It is deterministic, so changing the past rebuilds it and replays the
 * actions.
 */

import type { Node } from '../../../nemesis/world/world.ts';
import { defaultLimits } from '../../../src/builtin/consensus/algorithm.ts';
import { algorithmNamed } from '../../../src/builtin/consensus/algorithms.ts';
import { defaultsOf } from '../../../src/builtin/consensus/options.ts';
import { builtinAlgorithms } from '../../../src/builtin/sim/algorithms.ts';
import { PortableCluster } from '../../../src/builtin/sim/cluster.ts';
import { MemoryDisk } from '../../../src/builtin/sim/memory-disk.ts';
import type { SimParts } from '../../../src/builtin/sim/parts.ts';
import type { SimOptions } from '../../../src/sim/test-options.ts';
import { Recorder } from '../recording.ts';
import { type Action, linkName } from './acts.ts';
import { type RequestKind, refusals, requestOf } from './requests.ts';

export interface Setup {
  readonly algorithm: string;
  readonly nodes: number;
  readonly seed: number;
  /** The `quorums` option, if the algorithm has one. */
  readonly quorums: string;
}

/** The algorithm's options, including defaults. */
export function optionsOf({ algorithm, quorums }: Pick<Setup, 'algorithm' | 'quorums'>) {
  const defaults = defaultsOf(algorithmNamed(algorithm).options);
  return 'quorums' in defaults ? { ...defaults, quorums } : defaults;
}

export const namesOf = (count: number): Node[] =>
  Array.from({ length: count }, (_, i) => `n${i + 1}`);

/** Slow enough that messages can be followed with the eye. */
const timing = { heartbeatMs: 100, electionTimeoutMs: 500 };
/** Spelled out, because the schema that applies defaults would be two thirds of the bundle. */
const options: SimOptions = {
  network: {
    transport: 'stream',
    latencyMs: { min: 10, mean: 14 },
    loss: 0,
    duplicates: 0,
    reordered: 0,
    stragglers: 0,
    stragglerMs: { min: 0, mean: 0 },
    clientLatencyMs: { min: 5, mean: 6 },
  },
  disk: { fsyncMs: { min: 2, mean: 4 }, atlas: 'bounded' },
  clients: { attemptTimeoutMs: 750, retryPauseMs: 30 },
  startMs: { min: 20, mean: 60 },
};

/** Browsers lack `setImmediate`, so a MessageChannel schedules work after the microtasks. */
function pageParts(): SimParts {
  const { port1, port2 } = new MessageChannel();
  const waiting: (() => void)[] = [];
  port1.addEventListener('message', () => waiting.shift()?.());
  port1.start();
  const later = (act: () => void): void => {
    waiting.push(act);
    port2.postMessage(undefined);
  };
  return {
    createDisk: (key) => new MemoryDisk(key),
    turns: { afterPromises: later, next: later },
  };
}

const parts = pageParts();

export class World {
  readonly recorder: Recorder;
  readonly #cluster: PortableCluster;
  readonly #signal = new AbortController().signal;
  readonly #algorithm: string;
  #written = 0;
  #running: Promise<void> = Promise.resolve();
  #reachedMs = 0;

  constructor(setup: Setup, acts: readonly Action[]) {
    const { algorithm, nodes, seed } = setup;
    const names = namesOf(nodes);
    this.#algorithm = algorithm;
    this.recorder = new Recorder(algorithm, names, (node) => this.#cluster.node(node).status());
    this.#cluster = new PortableCluster(
      {
        nodes: names,
        program: { algorithm, options: optionsOf(setup), timing, limits: defaultLimits },
        seed,
        options,
        observe: (event) => this.recorder.observe(event),
        witness: (event) => this.recorder.witness(event),
      },
      parts,
      builtinAlgorithms,
    );
    for (const act of acts) {
      this.#cluster.timeline.at(act.ms * 1e6, () => {
        void this.#perform(act);
      });
    }
  }

  /** Everything up to here is recorded. */
  get reachedMs(): number {
    return this.#reachedMs;
  }

  /** Advances the simulation to this time. */
  reach(ms: number): Promise<void> {
    this.#running = this.#running.then(async () => {
      if (ms <= this.#reachedMs) return;
      const { timeline } = this.#cluster;
      await timeline.until(timeline.sleepUntil(ms * 1e6, this.#signal));
      this.#reachedMs = ms;
    });
    return this.#running;
  }

  async #perform({ deed, node, other = '', ms }: Action): Promise<void> {
    const { links, processes } = this.#cluster.world;
    const both = [
      { from: node, to: other },
      { from: other, to: node },
    ];
    switch (deed) {
      case 'cut':
        this.recorder.tell('fault', ms, `the link between ${node} and ${other} is cut`);
        await links.cut(linkName(node, other), both, 'drop');
        return;
      case 'join':
        this.recorder.tell('fault', ms, `the link between ${node} and ${other} is restored`);
        return links.heal(linkName(node, other));
      case 'kill':
        await processes.kill(node, node);
        return;
      case 'pause':
        await processes.pause(node, node);
        return;
      case 'start':
      case 'resume':
        return processes.release(node);
      case 'write':
      case 'read':
        return this.#request(deed, node, ms);
    }
  }

  async #request(deed: RequestKind, node: Node, ms: number): Promise<void> {
    if (deed === 'write') this.#written += 1;
    const { call, words, answer } = requestOf(this.#algorithm, deed, this.#written);
    this.recorder.tell('client', ms, `a client asks ${node} to ${words}`);
    const connection = this.#cluster.connect(node);
    const outcome = await connection.call(call, 2000);
    connection.close();
    const result = outcome.kind === 'ok' ? answer(outcome.result) : refusals[outcome.kind];
    const endMs = this.#cluster.timeline.nowNs() / 1e6;
    this.recorder.tell('client', endMs, `the request to ${node} to ${words} returns: ${result}`);
  }
}
