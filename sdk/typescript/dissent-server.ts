/**
 * Makes a key-value server of a library that has its own sockets, files and timers. It needs no
 * edits; see docs/own-sockets.md.
 */

import * as fs from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';

/**
 * The library did not take the command, and will never commit it. Any other error leaves the
 * outcome of a proposal indeterminate.
 */
export class Refused extends Error {
  constructor(message = 'not the leader') {
    super(message);
  }
}

export interface Member {
  /** From 1. */
  readonly number: number;
  readonly host: string;
  readonly port: number;
  /** HOST:PORT */
  readonly address: string;
}

type Propose = (command: string) => unknown;

const probeIntervalMs = 100;
/** F/CLIENT.REQUEST/KEY/VALUE/TO, with percent-encoded keys and JSON values. */
const commandForm =
  /^(read|delete|probe|write|add|cas)\/(\d+)\.(\d+)\/([^/]*)(?:\/([^/]*))?(?:\/([^/]*))?$/;
/** The count comes last, so that a truncated snapshot is unreadable. */
const snapshotForm = /^(?:(?:v\/[^/,]*\/[^/,]*,|c\/\d+\/\d+,)*\d+\.)?$/;

function memberOf(number = '', address = ''): Member {
  const [host = '', port] = address.split(/:(?=\d+$)/);
  return { number: Number(number), host, port: Number(port), address };
}

/** Bytes may have passed through JSON, which turns a Buffer into `{ type, data }`. */
function textOf(data: unknown): string {
  if (typeof data === 'string') return data;
  if (data instanceof Uint8Array || Object(data).type === 'Buffer')
    return Buffer.from(data as Uint8Array).toString();
  return data ? JSON.stringify(data) : '';
}

const log = (event: string): unknown => process.stderr.write(`event: ${event}\n`);

const oneLine = (error: unknown): string =>
  (error instanceof Error ? error.message : textOf(error)).replace(/\s+/g, ' ');

function flush(path: string): void {
  const file = fs.openSync(path, 'r');
  fs.fsyncSync(file);
  fs.closeSync(file);
}

class Store {
  /** The number of commands. */
  applied: number;
  /** The last request of each client. */
  readonly requests = new Map<string, number>();
  readonly #values = new Map<string, string>();

  constructor(snapshot = '') {
    if (!snapshotForm.test(snapshot)) {
      // The library might catch an exception, and go on with its old state.
      process.stderr.write('fatal: the snapshot is damaged\n');
      process.exit(1);
    }
    const fields = snapshot.split(',');
    this.applied = Number(fields.pop());
    for (const [kind, key = '', value = ''] of fields.map((field) => field.split('/'))) {
      if (kind === 'v') this.#values.set(key, value);
      else this.requests.set(key, Number(value));
    }
  }

  execute(f: string, key: string, value = '', to = ''): string {
    const old = this.#values.get(key);
    if (f === 'read') return this.read(key);
    if (f === 'cas' && (old ?? 'null') !== value) return ':0';
    if (f === 'delete') this.#values.delete(key);
    else if (f === 'add') this.#values.set(key, String(Number(old ?? 0) + Number(value)));
    else this.#values.set(key, f === 'cas' ? to : value);
    return ':1';
  }

  read(key: string): string {
    const encoded = this.#values.get(key);
    if (encoded === undefined) return '$-1';
    const value = decodeURIComponent(encoded);
    return `$${Buffer.byteLength(value)}\r\n${value}`;
  }

  snapshot(): string {
    const values = [...this.#values].map(([key, value]) => `v/${key}/${value},`);
    const requests = [...this.requests].map(([client, last]) => `c/${client}/${last},`);
    return `${[...values, ...requests].join('')}${this.applied}.`;
  }
}

/** This process's state machine, and the endpoint of its clients. Create only one. */
export class Replica implements Member {
  readonly number: number;
  readonly host: string;
  readonly port: number;
  /** Where the library must listen. */
  readonly address: string;
  /** The data directory, which is also the working directory. */
  readonly dir: string;
  /** The other nodes, in order. */
  readonly peers: readonly Member[];
  /** All nodes, in order. */
  readonly cluster: readonly Member[];
  readonly #endpoint: Member;
  readonly #file: string;
  /** The connections of the clients, by their command. */
  readonly #waiting = new Map<string, Socket>();
  #store = new Store();
  /** The store's requests at the start, if it is persistent. */
  #recovered: ReadonlyMap<string, number> | undefined;
  /** Whether the library has refused a proposal, so that it will not drop one silently. */
  #canRefuse = false;
  /** Whether a probe was applied since the last proposal that failed. */
  #isServing = false;
  #lastProbeMs = -Infinity;
  #probeError = '';
  #role = '';

  constructor() {
    const [number, dir = '', client, peer, ...others] = process.argv.slice(2);
    const own = memberOf(number, peer);
    ({ number: this.number, host: this.host, port: this.port, address: this.address } = own);
    this.dir = dir;
    this.peers = others.map((other) => memberOf(...other.split('=')));
    this.cluster = [own, ...this.peers].sort((a, b) => a.number - b.number);
    this.#endpoint = memberOf(number, client);
    this.#file = join(dir, 'dissent-state');
  }

  /**
   * Executes a committed command, as text or bytes, and responds to its client. Call it on every
   * node, in the order of the log. It ignores other entries, such as no-ops.
   */
  apply(command: unknown): void {
    const text = textOf(command).replace(/\0+$/, '');
    const [, f, client = '', request, key = '', value, to] = commandForm.exec(text) ?? [];
    const store = this.#store;
    if (f === undefined) {
      if (text) log(`ignored ${JSON.stringify(text).slice(0, 200)}`);
    } else if (f === 'probe') {
      this.#isServing ||= key === String(this.number);
    } else if (Number(request) > (store.requests.get(client) ?? 0)) {
      store.requests.set(client, Number(request));
      const reply = store.execute(f, key, value, to);
      log(`applied ${++store.applied} ${text.slice(0, 200)}`);
      this.#save();
      this.#respond(text, reply);
    } else if (Number(request) > (this.#recovered?.get(client) ?? 0)) {
      log(`applied twice or out of order: ${text.slice(0, 200)}`);
    }
  }

  /** Responds to a command that begins with `read/` from this node's state, outside the log. */
  read(command: string): void {
    const [f, , key = ''] = command.split('/');
    if (f !== 'read') throw new Error(`${command} is no read`);
    this.#respond(command, this.#store.read(key));
  }

  /** The whole state, as a line of ASCII. */
  snapshot(): string {
    return this.#store.snapshot();
  }

  /** Replaces the state by a snapshot. An empty one is the initial state. */
  restore(snapshot?: string | Uint8Array | null): void {
    this.#store = new Store(textOf(snapshot));
    log(`installed snapshot ${this.#store.applied}`);
    this.#save();
  }

  /**
   * Keeps the state on disk, for a library that does not apply its log again after a restart. Call
   * it before the library starts.
   */
  persist(): void {
    if (fs.existsSync(this.#file)) this.restore(fs.readFileSync(this.#file));
    this.#recovered = new Map(this.#store.requests);
  }

  /** Reports "leader", "candidate" or "follower", whether or not the role has changed. */
  role(role: string, term: number): void {
    const line = `${role.toLowerCase()} in term ${term}`;
    if (line !== this.#role) log(line);
    this.#role = line;
  }

  /**
   * Serves clients in the Redis protocol. `propose` may return a promise. A client gets its
   * response once this node applies its command.
   */
  serve(propose: Propose): void {
    const { port, host } = this.#endpoint;
    createServer({ noDelay: true }, (client) => {
      let [received, command] = ['', ''];
      client.setEncoding('utf8').on('data', (text: string) => {
        received += text;
        // Each request is an array of one word, which is its third line.
        const lines = received.split('\r\n');
        if (lines.length < 4) return;
        [received, command] = ['', lines[2] ?? ''];
        this.#waiting.set(command, client);
        if (command === 'PING') this.#respond(command, '+PONG');
        else if (this.#canRefuse || this.#isServing) void this.#propose(command, propose);
        else void this.#probe(command, propose);
      });
      client.on('error', () => client.destroy());
      client.on('close', () => {
        if (this.#waiting.delete(command)) this.#isServing = false;
      });
    }).listen(port, host);
  }

  /** A follower may drop proposals silently, so it refuses clients until it has applied a probe. */
  async #probe(command: string, propose: Propose): Promise<void> {
    const cause = this.#probeError || "this node's last proposal was not applied";
    this.#respond(command, `-REFUSED ${cause}`);
    if (performance.now() - this.#lastProbeMs < probeIntervalMs) return;
    this.#lastProbeMs = performance.now();
    try {
      await propose(`probe/${command.split('/')[1]}/${this.number}`);
      this.#probeError = '';
    } catch (error) {
      this.#canRefuse ||= error instanceof Refused;
      this.#probeError = oneLine(error);
    }
  }

  async #propose(command: string, propose: Propose): Promise<void> {
    try {
      await propose(command);
    } catch (error) {
      this.#canRefuse ||= error instanceof Refused;
      if (error instanceof Refused) return this.#respond(command, `-REFUSED ${oneLine(error)}`);
      this.#isServing = false;
      // The client's next command could overtake this one.
      this.#waiting.get(command)?.end(`-UNKNOWN ${oneLine(error)}\r\n`);
      this.#waiting.delete(command);
    }
  }

  #respond(command: string, reply: string): void {
    this.#waiting.get(command)?.write(`${reply}\r\n`);
    this.#waiting.delete(command);
  }

  #save(): void {
    if (this.#recovered === undefined) return;
    const temporary = `${this.#file}.tmp`;
    fs.writeFileSync(temporary, this.snapshot());
    flush(temporary);
    fs.renameSync(temporary, this.#file);
    flush(this.dir);
  }
}
