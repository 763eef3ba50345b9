/** An interactive simulation that runs in the browser. */

import { getHashParam, setHashParam } from '../../../reports/kit/viewer/address.ts';
import { traceKindOf } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { algorithmNamed, algorithms, rolesIn } from '../../../src/builtin/consensus/algorithms.ts';
import { safeSizes } from '../../../src/builtin/consensus/flexible-quorums.ts';
import type { Recording } from '../recording.ts';
import {
  type Action,
  type ActionKind,
  cutsAt,
  encodeActions,
  linkName,
  parseActions,
} from './acts.ts';
import { button, choice, type Time } from './controls.ts';
import { requestsTo } from './requests.ts';
import type { Scene } from './show-scene.ts';
import { namesOf, optionsOf, type Setup, World } from './world.ts';

/** The latest start time that a URL may request. Simulating this far takes a few seconds. */
const latestMs = 120_000;

/** The algorithms that emit trace events. */
const shown: readonly string[] = [...algorithms.values()]
  .filter((algorithm) => traceKindOf(algorithm) !== undefined)
  .map(({ name }) => name);

/**
 * Majorities, and flexible quorums with a smaller replication quorum. Empty if the algorithm
 * supports only majorities.
 */
const quorumsFor = (algorithm: string, nodes: number): readonly string[] =>
  'quorums' in algorithmNamed(algorithm).options
    ? ['majority', ...safeSizes(nodes).toReversed().slice(1)]
    : [];

/** The setup from the URL, with defaults. */
function setupOf(): Setup {
  const requested = getHashParam('algorithm') ?? 'raft';
  const algorithm = shown.includes(requested) ? requested : 'raft';
  const { fewestNodes = 1 } = algorithmNamed(algorithm);
  const count = Number(getHashParam('nodes'));
  const nodes = Number.isInteger(count) && count >= fewestNodes && count <= 9 ? count : 5;
  const seed = Number(getHashParam('seed'));
  const quorums = getHashParam('quorums') ?? '';
  return {
    algorithm,
    nodes,
    quorums: quorumsFor(algorithm, nodes).includes(quorums) ? quorums : 'majority',
    seed: Number.isInteger(seed) && seed > 0 && seed < 2 ** 31 ? seed : 1,
  };
}

/** Reloads the page with a new setup. */
function restart(next: Setup): void {
  const { algorithm, nodes, seed, quorums } = next;
  location.hash = new URLSearchParams({
    algorithm,
    nodes: String(nodes),
    seed: String(seed),
    ...(quorums === 'majority' ? {} : { quorums }),
  }).toString();
  location.reload();
}

const choicesOf = (setup: Setup): readonly HTMLElement[] => {
  const sizes = quorumsFor(setup.algorithm, setup.nodes);
  const { fewestNodes = 1 } = algorithmNamed(setup.algorithm);
  const counts = [3, 4, 5, 7].filter((count) => count >= fewestNodes);
  return [
    choice('algorithm', shown, setup.algorithm, (algorithm) => restart({ ...setup, algorithm })),
    choice('nodes', counts.map(String), String(setup.nodes), (count) =>
      restart({ ...setup, nodes: Number(count) }),
    ),
    ...(sizes.length > 1
      ? [choice('elect/decide', sizes, setup.quorums, (quorums) => restart({ ...setup, quorums }))]
      : []),
    button('New seed', 'The same cluster with different message delays', () =>
      restart({ ...setup, seed: setup.seed + 1 }),
    ),
  ];
};

export class Live implements Scene {
  readonly title = 'Playground';
  readonly intro =
    'A simulated cluster that runs the real algorithm. Click a link to disconnect it, crash a node, write a value, or rewind and try something else. The URL of this page records your actions.';
  readonly nodes: readonly string[];
  readonly servers: readonly string[];
  readonly requests: ReturnType<typeof requestsTo>;
  readonly time: Time = { ms: 0, speed: 0.05, isPlaying: false };
  readonly choices: readonly HTMLElement[];
  readonly #setup = setupOf();
  #acts: readonly Action[];
  #world: World;

  constructor() {
    this.nodes = namesOf(this.#setup.nodes);
    this.servers = rolesIn(
      { algorithm: this.#setup.algorithm, options: optionsOf(this.#setup) },
      this.nodes,
    ).servers;
    this.requests = requestsTo(this.#setup.algorithm);
    this.choices = choicesOf(this.#setup);
    this.#acts = parseActions(getHashParam('do') ?? '', this.nodes);
    this.#world = new World(this.#setup, this.#acts);
  }

  /** Seeks to the time in the URL, or else plays from the first election. */
  async begin(): Promise<void> {
    const at = Math.min(Number(getHashParam('at')) || 0, latestMs);
    if (at > 0) {
      this.time.ms = at;
      return;
    }
    await this.#world.reach(1500);
    const first = this.recording().moments.find(({ kind }) => kind === 'role');
    this.time.ms = Math.max(0, (first?.ms ?? 50) - 10);
    this.time.isPlaying = true;
  }

  recording(): Recording {
    return this.#world.recorder;
  }

  reachedMs(): number {
    return this.#world.reachedMs;
  }

  reach(ms: number): Promise<void> {
    return this.#world.reach(ms);
  }

  cuts(): ReadonlySet<string> {
    return cutsAt(this.#acts, this.time.ms);
  }

  keep(): void {
    setHashParam('at', String(Number(this.time.ms.toFixed(3))));
    setHashParam('do', this.#acts.length === 0 ? undefined : encodeActions(this.#acts));
  }

  readonly onLink = (a: string, b: string): void =>
    this.onDeed(this.cuts().has(linkName(a, b)) ? 'join' : 'cut', a, b);

  /** Acting after a rewind starts a different execution, so later actions are discarded. */
  readonly onDeed = (deed: ActionKind, node: string, other?: string): void => {
    const ms = Math.ceil(this.time.ms);
    const done: Action = { ms, deed, node, ...(other === undefined ? {} : { other }) };
    this.#acts = [...this.#acts.filter((one) => one.ms <= ms), done];
    this.time.ms = ms;
    this.#world = new World(this.#setup, this.#acts);
    this.keep();
  };
}
