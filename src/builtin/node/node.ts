/**
 * Connects a replica and its driver to the disk, peers and clients. main.ts wraps it in a process.
 */

import type { Server, Socket } from 'node:net';
import { join } from 'node:path';
import type { Address } from '#packages/core/address';
import { stream } from '#packages/core/random/random';
import { noTrace, openTrace, type TraceWriter } from '#packages/core/trace-writer';
import type { Adversary } from '../consensus/adversary.ts';
import type { Status } from '../consensus/algorithm.ts';
import { maxRequestBytes } from '../consensus/limits.ts';
import type { CreateReplica, PeerMessage, Replica, ReplicaSetup } from '../consensus/replica.ts';
import type { Signatures } from '../consensus/signatures.ts';
import { ClientPort } from './client-port.ts';
import { SettableClock } from './clock.ts';
import { trueClock } from './clock-line.ts';
import type { NodeConfig } from './config.ts';
import { Driver } from './driver.ts';
import { errorMessage, fatalMarks } from './error-message.ts';
import type { ControlRequest, ControlResponse } from './fault-hooks.ts';
import { FaultyDisk } from './faulty-disk.ts';
import { signaturesWith } from './keys.ts';
import { tickMs, tickMsMax } from './limits.ts';
import { listen } from './listen.ts';
import { hello } from './peer-hello.ts';
import { PeerLink } from './peer-link.ts';
import { PeerPort } from './peer-port.ts';
import type { NodeStatus } from './protocol.ts';
import { realFiles } from './real-files.ts';
import { SentCounters } from './sent-counters.ts';
import { start } from './start.ts';
import { Turn } from './turn.ts';
import type { Wal, WalHandlers } from './wal.ts';
import { type RecoveredWal, recoverWal, type WalCounters, walFileName } from './wal-files.ts';
import { WalCorrupt } from './wal-format.ts';

/** An error after which the node must stop. */
export class Fatal extends Error {
  override readonly name = 'Fatal';
}

export interface NodeParts {
  readonly config: NodeConfig;
  /** Creates an empty state machine. Defaults to the key-value store. */
  readonly createMachine?: ReplicaSetup['createMachine'];
  /** The algorithm. Byzantine faults need an `Adversary`. */
  readonly createReplica: CreateReplica;
  /** Names a message for the counters. Defaults to the names of the built-in algorithms. */
  readonly typeOf?: (message: PeerMessage) => string;
  readonly log: (line: string) => void;
  /**
   * Called at most once, and the process must then exit. Nothing is acknowledged after the error.
   */
  readonly onFatal: (error: Fatal) => void;
}

/** Throws Fatal when what is on disk cannot be relied on. */
function recover(
  { config, log }: NodeParts,
  disk: FaultyDisk | undefined,
): {
  readonly incarnation: number;
  readonly wal: RecoveredWal;
} {
  const file = join(config.dataDir, walFileName);
  try {
    const { dataDir } = config;
    const recoverLog = (): RecoveredWal => recoverWal(dataDir, disk);
    const { incarnation, log: wal } = start(
      dataDir,
      Date.now(),
      realFiles,
      recoverLog,
      config.hasRun,
    );
    log(`recovered ${wal.records.length} records from ${wal.lastBatch} batches`);
    if (wal.torn !== undefined) {
      const { bytes, offset, reason } = wal.torn;
      log(`cut off a torn tail of ${bytes} bytes at offset ${offset} of ${wal.path}: ${reason}`);
    }
    return { incarnation, wal };
  } catch (error) {
    if (error instanceof WalCorrupt) {
      const where = `${file} at offset ${error.offset}`;
      throw new Fatal(`${fatalMarks.corruptWal}${where}: ${error.message}`, { cause: error });
    }
    throw new Fatal(`${fatalMarks.disk}${config.dataDir}: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

function logChanges(log: (line: string) => void, before: Status, now: Status): void {
  if (now.role !== before.role) log(`${now.role} in term ${now.term} (was ${before.role})`);
  if (now.leader !== before.leader) {
    log(`${now.leader ?? 'nobody'} leads in term ${now.term}, as far as this node knows`);
  }
}

export class RunningNode {
  readonly #parts: NodeParts;
  readonly #incarnation: number;
  readonly #clock: SettableClock;
  /** Present only if fault injection is enabled. */
  readonly #disk: FaultyDisk | undefined;
  /** The replica's Byzantine controls, if it has any. */
  #adversary: Partial<Adversary> = {};
  #lies: readonly string[] = [];
  readonly #signatures: Signatures | undefined;
  readonly #wal: Wal<string>;
  readonly #walFile: string;
  readonly #walCounters: WalCounters;
  readonly #trace: TraceWriter;
  readonly #driver: Driver;
  readonly #turn = new Turn();
  readonly #links = new Map<string, PeerLink>();
  readonly #sent: SentCounters;
  readonly #clients: ClientPort;
  readonly #peers: PeerPort;
  readonly #servers: Server[] = [];
  readonly #accepted = new Set<Socket>();
  #lastStatus: Status;
  #ticking: NodeJS.Timeout | undefined;
  #stopped = false;

  /** Recovers, and throws Fatal when it cannot. Does nothing visible to others before `start`. */
  constructor(parts: NodeParts) {
    this.#parts = parts;
    this.#sent = new SentCounters(parts.typeOf);
    const { config, log } = parts;
    const { self, peers, traceFile, faults, keys } = config;
    this.#signatures = keys && signaturesWith(keys);
    this.#clock = new SettableClock(faults?.clock ?? trueClock);
    this.#disk = faults && new FaultyDisk(faults.troubles);
    const { incarnation, wal } = recover(parts, this.#disk);
    this.#incarnation = incarnation;
    this.#walFile = wal.path;
    this.#walCounters = wal.counters;
    this.#trace = traceFile === undefined ? noTrace : openTrace(traceFile, self, incarnation);
    const handlers: WalHandlers = {
      onDurable: (sequence) => this.#driver.durable(sequence),
      onFailure: (error) => this.#fatal(`${fatalMarks.disk}${wal.path}: ${error.message}`, error),
      onTooLong: () => this.#driver.compact(),
      onNotCompacted: ({ message }) => log(`the log stays as long as it is for now: ${message}`),
    };
    this.#wal = wal.open(handlers, config.log);
    this.#driver = this.#createDriver(wal.records);
    this.#lastStatus = this.#driver.status();
    this.#clients = new ClientPort({
      maxRequestBytes: maxRequestBytes(config.limits),
      onRequest: (request, body) => this.#driver.client(request, body),
      status: () => this.status(),
      ...(this.#disk && { control: (request: ControlRequest) => this.#control(request) }),
      queued: () => this.#turn.schedule(),
      log,
    });
    const onMessage: Driver['peer'] = (from, m) => this.#driver.peer(from, m);
    this.#peers = new PeerPort({
      self,
      members: Object.keys(peers),
      ...(this.#signatures && { signatures: this.#signatures }),
      onMessage,
      log,
    });
    // Tick first, to batch this turn's client requests into one message per peer.
    this.#turn.add(() => this.#driver.tickIfDue());
    // Flush to peers before the local WAL: their writes also need a round trip, and run in
    // parallel.
    this.#turn.add(() => {
      for (const link of this.#links.values()) link.flush();
    });
    this.#turn.add(() => this.#wal.flush());
    this.#turn.add(() => this.#clients.flush());
  }

  /** Listens, dials the peers and starts ticking. Rejects if an address cannot be bound. */
  async start(): Promise<void> {
    const { peerListen, clientListen, self, members } = this.#parts.config;
    await this.#listen(peerListen, this.#peers);
    await this.#listen(clientListen, this.#clients);
    for (const member of members) if (member !== self) this.#linkTo(member);
    this.#keepTicking();
  }

  /** Dials on first use, since spares may never join. Returns undefined for an unknown node. */
  #linkTo(peer: string): PeerLink | undefined {
    const { self, peers } = this.#parts.config;
    const known = this.#links.get(peer);
    const address = peers[peer];
    if (known !== undefined || address === undefined || this.#stopped) return known;
    const greet = (n: number) => hello(self, peer, this.#incarnation, n, this.#signatures);
    const { log } = this.#parts;
    const link = new PeerLink({ peer, address, hello: greet, counters: this.#sent, log });
    this.#links.set(peer, link);
    return link;
  }

  status(): NodeStatus {
    return {
      ...this.#driver.status(),
      node: this.#parts.config.self,
      pid: process.pid,
      counters: { ...this.#sent.read(), ...this.#walCounters },
    };
  }

  /** Stops processing and responding, and flushes the trace. */
  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#driver.stop();
    this.#wal.close();
    this.#trace.close();
  }

  /** Stops the node and releases its sockets and timers, for a process that keeps running. */
  close(): void {
    this.stop();
    clearInterval(this.#ticking);
    for (const link of this.#links.values()) link.close();
    for (const server of this.#servers) server.close();
    for (const socket of this.#accepted) socket.destroy();
  }

  async #listen(address: Address, port: PeerPort | ClientPort): Promise<void> {
    const server = await listen(address, (socket) => {
      this.#accepted.add(socket);
      socket.once('close', () => this.#accepted.delete(socket));
      port.accept(socket);
    });
    this.#servers.push(server);
  }

  #createDriver(durable: readonly unknown[]): Driver {
    const { self, members, timing, limits, algorithm, options, seed, traceFile, faults } =
      this.#parts.config;
    const { createMachine, createReplica: create } = this.#parts;
    const nowMs = (): number => this.#clock.nowMs();
    let replica: Replica & Partial<Adversary>;
    try {
      const setup = {
        algorithm,
        config: {
          self,
          members,
          timing,
          limits,
          trace: traceFile !== undefined,
          gathersCommands: true,
        },
        options,
        durable,
        random: stream(seed, `timers/${self}`),
        nowMs: nowMs(),
        incarnation: this.#incarnation,
        ...(this.#signatures && { signatures: this.#signatures }),
        ...(createMachine && { createMachine }),
      };
      replica = create(setup, () => this.#driver.tickIfDue());
    } catch (error) {
      // A RangeError is a configuration error, whereas invalid records are fatal.
      if (error instanceof RangeError) throw error;
      throw new Fatal(`${fatalMarks.invariant}${errorMessage(error)}`, { cause: error });
    }
    this.#adversary = replica;
    this.#lies = faults?.lies ?? [];
    replica.lie?.(this.#lies);
    return new Driver(replica, {
      persist: (sequence, records, supersedes) => this.#wal.append(sequence, records, supersedes),
      send: (to, m) => this.#linkTo(to)?.send(m),
      reply: (request, response) => this.#clients.reply(request, response),
      trace: (event) => this.#trace.event(event),
      nowMs,
      stepped: () => this.#turn.schedule(),
      broken: (error) => this.#fatal(`${fatalMarks.invariant}${errorMessage(error)}`, error),
    });
  }

  /** Scales the tick interval by the rate of the node's clock. */
  #keepTicking(): void {
    clearInterval(this.#ticking);
    const ms = Math.min(tickMsMax, Math.max(1, tickMs / this.#clock.line.rate));
    this.#ticking = setInterval(() => this.#tick(), ms);
  }

  /** Handles a fault injection request. */
  #control(request: ControlRequest): ControlResponse {
    const disk = this.#disk as FaultyDisk;
    if (request.kind === 'power-off') {
      const left = disk.turnOff();
      this.stop();
      return { kind: 'power-off', file: this.#walFile, ...left };
    }
    const { set } = request;
    if (set !== undefined) {
      this.#clock.set(set.clock);
      disk.set(set.troubles);
      this.#lies = set.lies ?? [];
      this.#adversary.lie?.(this.#lies);
      this.#keepTicking();
    }
    const faults = { clock: this.#clock.line, troubles: disk.troubles, lies: this.#lies };
    const told = Object.fromEntries(this.#adversary.told ?? []);
    return {
      kind: 'faults',
      clockMs: this.#clock.nowMs(),
      faults,
      spent: disk.spent,
      delayed: disk.takeDelayed(),
      told,
    };
  }

  #tick(): void {
    if (this.#stopped) return;
    this.#driver.tick();
    const status = this.#driver.status();
    logChanges(this.#parts.log, this.#lastStatus, status);
    this.#lastStatus = status;
  }

  #fatal(what: string, cause: unknown): void {
    if (this.#stopped) return;
    this.stop();
    this.#parts.onFatal(new Fatal(what, { cause }));
  }
}
