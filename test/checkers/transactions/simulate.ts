/**
 * Long concurrent histories of a strictly serializable store, with failed and indeterminate
 * transactions, and anomaly injection.
 */

import type { History, Operation, OperationType } from '#packages/core/history/operation';
import type { Random } from '#packages/core/random/random';
import { steps as listSteps, registerSteps, type Step } from './histories.ts';

export interface Simulation {
  readonly kind: 'list' | 'register';
  readonly transactions: number;
  readonly clients: number;
  /** The number of active keys, and the writes after which a key is retired. */
  readonly activeKeys: number;
  readonly writesPerKey: number;
  readonly stepsMax: number;
  /** One in this many transactions fails, and as many are indeterminate; 0 for none. */
  readonly troubleOneIn: number;
}

export const simulation: Simulation = {
  kind: 'list',
  transactions: 1000,
  clients: 10,
  activeKeys: 5,
  writesPerKey: 20,
  stepsMax: 4,
  troubleOneIn: 20,
};

type AnyStep = readonly [f: string, key: string | number, value: unknown];

interface Client {
  process: number;
  steps: readonly AnyStep[] | undefined;
  /** Results, once the transaction has taken effect. */
  done: readonly AnyStep[] | undefined;
}

class Store {
  readonly #kind: Simulation['kind'];
  readonly #values = new Map<string | number, readonly unknown[]>();

  constructor(kind: Simulation['kind']) {
    this.#kind = kind;
  }

  /** Executes a transaction atomically. */
  execute(all: readonly AnyStep[]): AnyStep[] {
    return all.map(([f, key, value]) => {
      const before = this.#values.get(key) ?? [];
      if (f === 'r') return [f, key, this.#kind === 'list' ? before : (before[0] ?? null)];
      this.#values.set(key, this.#kind === 'list' ? [...before, value] : [value]);
      return [f, key, value];
    });
  }

  forget(key: string | number): void {
    this.#values.delete(key);
  }
}

class Keys {
  readonly #settings: Simulation;
  readonly #writes: number[];
  readonly #keys: number[];
  #next: number;

  constructor(settings: Simulation) {
    this.#settings = settings;
    this.#keys = Array.from({ length: settings.activeKeys }, (_, i) => i);
    this.#writes = this.#keys.map(() => 0);
    this.#next = settings.activeKeys;
  }

  draw(random: Random): AnyStep[] {
    return Array.from({ length: 1 + random.below(this.#settings.stepsMax) }, (): AnyStep => {
      const at = random.below(this.#keys.length);
      const key = this.#keys[at] as number;
      if (random.below(2) === 0) return ['r', key, null];
      const value = (this.#writes[at] as number) + 1;
      this.#writes[at] = value;
      if (value >= this.#settings.writesPerKey) {
        this.#keys[at] = this.#next;
        this.#writes[at] = 0;
        this.#next += 1;
      }
      return [this.#settings.kind === 'list' ? 'append' : 'w', key, value];
    });
  }
}

/** Generates a history that is valid under every model. */
export function simulate(random: Random, settings: Simulation): History {
  const history: Operation[] = [];
  const store = new Store(settings.kind);
  const keys = new Keys(settings);
  const clients: Client[] = Array.from({ length: settings.clients }, (_, process) => ({
    process,
    steps: undefined,
    done: undefined,
  }));
  /** Indeterminate transactions, some of which take effect later. */
  const indeterminate: (readonly AnyStep[])[] = [];
  let nextProcess = settings.clients;
  let left = settings.transactions;
  let busy = 0;
  const line = (client: Client, type: OperationType, value: readonly AnyStep[]): void => {
    const index = history.length;
    history.push({ index, time: index * 1000, type, process: client.process, f: 'txn', value });
  };
  const trouble = (): number =>
    settings.troubleOneIn === 0 ? 2 : random.below(2 * settings.troubleOneIn);

  const finish = (client: Client, request: readonly AnyStep[], done: readonly AnyStep[]): void => {
    busy -= 1;
    client.steps = undefined;
    client.done = undefined;
    line(client, 'ok', done);
    if (request.length === 0) throw new Error('a transaction without steps');
  };
  const act = (client: Client, request: readonly AnyStep[]): void => {
    const fate = trouble();
    if (fate > 1) {
      client.done = store.execute(request);
      return;
    }
    busy -= 1;
    client.steps = undefined;
    line(client, fate === 0 ? 'fail' : 'info', request);
    if (fate === 0) return;
    indeterminate.push(request);
    client.process = nextProcess;
    nextProcess += 1;
  };

  while (left > 0 || busy > 0) {
    const client = clients[random.below(clients.length)] as Client;
    if (client.done !== undefined) finish(client, client.steps ?? [], client.done);
    else if (client.steps !== undefined) act(client, client.steps);
    else if (left > 0) {
      left -= 1;
      busy += 1;
      client.steps = keys.draw(random);
      line(client, 'invoke', client.steps);
    }
    if (indeterminate.length > 0 && random.below(10) === 0) {
      const late = indeterminate.splice(random.below(indeterminate.length), 1)[0] ?? [];
      if (random.below(2) === 0) store.execute(late);
    }
  }
  return history;
}

/** One transaction of an injected anomaly. */
export interface Planted {
  /** In the notation of `histories.ts`. */
  readonly text: string;
  /** Invocation and completion times, relative to the anomaly's other transactions. */
  readonly from: number;
  readonly to: number;
  /** Transactions with the same name share a process. */
  readonly process?: string;
}

const outcome = (text: string): OperationType =>
  text.endsWith('!') ? 'fail' : text.endsWith('?') ? 'info' : 'ok';

/** Inserts an anomaly at index `at`. `number` makes its keys and processes unique. */
export function plant(
  history: History,
  planted: readonly Planted[],
  kind: Simulation['kind'],
  at: number,
  number: number,
): History {
  const parse = kind === 'list' ? listSteps : registerSteps;
  const processes = new Map<string, number>();
  const events = planted.flatMap((one, i) => {
    const name = one.process ?? `own ${i}`;
    const process = processes.get(name) ?? 1_000_000 + number * 100 + processes.size;
    processes.set(name, process);
    const own = parse(one.text).map(([f, key, value]): Step => [f, `${key}-${number}`, value]);
    const request = own.map(([f, key, value]): Step => [f, key, f === 'r' ? null : value]);
    const type = outcome(one.text);
    return [
      { when: one.from, type: 'invoke' as const, process, value: request },
      { when: one.to, type, process, value: type === 'ok' ? own : request },
    ];
  });
  const lines = events
    .sort((a, b) => a.when - b.when)
    .map(({ type, process, value }) => ({ index: 0, time: 0, type, process, f: 'txn', value }));
  return [...history.slice(0, at), ...lines, ...history.slice(at)].map((op, index) => ({
    ...op,
    index,
    time: index * 1000,
  }));
}
