/**
 * A simulated node process: a replica with the driver of a real node. Computation takes no virtual
 * time; disks, links and start-up do. It exits for the same reasons as a real node: a disk error, a
 * corrupt log or a broken invariant.
 */

import { describeDiscarded } from '#nemesis/world/discarded';
import type { Unsynced } from '#nemesis/world/world';
import { type ClientRequest, type ClientResponse, tooLarge } from '#packages/core/kv/command';
import type { NodeClock } from '../../sim/clock.ts';
import type { SimEvent } from '../../sim/events.ts';
import { countingRandom, draw, mix } from '../../sim/mix.ts';
import type { Network } from '../../sim/network.ts';
import {
  type EndCause,
  KilledWhileStarting,
  type NodeEnd,
  type SimProcess,
} from '../../sim/process.ts';
import type { Stamp } from '../../sim/protocol-event.ts';
import type { SimOptions } from '../../sim/test-options.ts';
import type { SimTimeline } from '../../sim/timeline.ts';
import type { TraceHash } from '../../sim/trace-hash.ts';
import { utf8Bytes } from '../../sim/utf8.ts';
import type { SimProgram } from '../../system-kind/sim-program.ts';
import type { Adversary } from '../consensus/adversary.ts';
import type { NodeId, TraceEvent } from '../consensus/algorithm.ts';
import { maxRequestBytes } from '../consensus/limits.ts';
import type { CreateReplica, PeerMessage, Replica, ReplicaSetup } from '../consensus/replica.ts';
import { plainSignatures } from '../consensus/signatures.ts';
import { defaultLogBounds } from '../node/compaction.ts';
import { Driver } from '../node/driver.ts';
import { errorMessage, fatalMarks } from '../node/error-message.ts';
import {
  batchHeaderBytes,
  makeLogFile,
  recordHeaderBytes,
  WalCorrupt,
  walFileName,
} from '../node/log-file.ts';
import { labelOf } from '../node/message-label.ts';
import type { NodeStatus } from '../node/protocol.ts';
import { start } from '../node/start.ts';
import { Wal, type WalPosition } from '../node/wal.ts';
import type { Algorithms } from './algorithms.ts';
import type { DiskSpeed } from './disk-speed.ts';
import type { Traced } from './events.ts';
import { Interrupted, interruptedAfter, SimFolder } from './folder.ts';
import type { NodeLimits } from './limits.ts';
import { LogFiles, SimLogFolder, simTimer } from './log-folder.ts';
import type { Disk } from './memory-disk.ts';
import { Ticker } from './ticker.ts';

export interface SimNodeParts {
  readonly id: NodeId;
  readonly index: number;
  readonly members: readonly NodeId[];
  readonly program: SimProgram;
  /** One of the two is given. */
  readonly algorithms: Algorithms | undefined;
  readonly createReplica: CreateReplica | undefined;
  readonly options: SimOptions;
  readonly limits: NodeLimits;
  readonly diskSpeed: DiskSpeed;
  /** 32 bits derived from the seed, unique to this node. */
  readonly key: number;
  readonly timeline: SimTimeline;
  readonly disk: Disk;
  readonly clock: NodeClock;
  readonly network: () => Network<PeerMessage>;
  /**
   * Delivers a response to the node's client. Returns false if the request is unknown or already
   * has a response.
   */
  readonly onReply: (node: SimNode, request: number, response: ClientResponse) => boolean;
  readonly onGone: (node: SimNode) => void;
  readonly onEnd: (end: NodeEnd) => void;
  readonly observe: ((event: Traced) => void) | undefined;
  readonly witness: ((event: SimEvent) => void) | undefined;
  readonly hash: TraceHash | undefined;
  /** Whether to count bytes. Slow. */
  readonly measure: boolean;
}

type State =
  | { readonly kind: 'down' }
  | { readonly kind: 'starting' }
  | { readonly kind: 'ended'; readonly end: NodeEnd }
  | {
      readonly kind: 'up';
      readonly driver: Driver;
      readonly wal: Wal<unknown>;
      readonly log: SimLogFolder;
      readonly ticker: Ticker;
    };

const salts = { folder: 21, interrupted: 22 } as const;

/** More than the number of file system calls in a start. */
const startCalls = 12;

/** The path of the folder's only directory. */
const directory = '';

const batchBytes = (records: readonly unknown[]): number =>
  records.reduce<number>(
    (sum, record) => sum + recordHeaderBytes + utf8Bytes(JSON.stringify(record)),
    batchHeaderBytes,
  );

/** The simulated disk, not the folder, holds the log's contents. */
const noBytes = new Uint8Array();

const oversized: ClientResponse = {
  kind: 'error',
  code: 'bad-command',
  detail: tooLarge,
};

export class SimNode implements SimProcess {
  readonly id: NodeId;
  readonly index: number;
  readonly clock: NodeClock;
  /** The program for its next start. */
  program: SimProgram;
  /** For inspection only: called with every message that it sends. */
  onSend: ((message: PeerMessage) => void) | undefined;
  readonly #folder: SimFolder;
  readonly #files: LogFiles;
  readonly #parts: SimNodeParts;
  #state: State = { kind: 'down' };
  #paused = false;
  /** The events that arrived while the process was paused. */
  #inbox: (() => void)[] = [];
  /** The number of starts. `#incarnation` identifies the latest one that completed recovery. */
  #starts = 0;
  #incarnation = 0;
  #lastRequest = 0;
  #lies: readonly string[] = [];
  /** The replica of the latest process. */
  #adversary: (Replica & Partial<Adversary>) | undefined;
  /** The Byzantine actions of earlier processes. */
  #earlierLieCounts: ReadonlyMap<string, number> = new Map();
  /** The peer's message that is being handled, to explain a crash. */
  #message: PeerMessage | undefined;
  #sender = '';
  #traced = 0;
  #messagesSent = 0;
  #bytesSent = 0;
  #bytesPersisted = 0;
  #earlierUsage = { peerBytes: 0, diskBytes: 0 };
  #fsyncsBefore = 0;
  #starting: PromiseWithResolvers<void> | undefined;

  constructor(parts: SimNodeParts) {
    this.#parts = parts;
    this.id = parts.id;
    this.index = parts.index;
    this.clock = parts.clock;
    this.program = parts.program;
    this.#folder = new SimFolder(mix(parts.key, salts.folder));
    this.#files = new LogFiles(this.#folder, parts.disk, noBytes);
  }

  /** Enables exactly these Byzantine behaviours. */
  async lie(lies: readonly string[]): Promise<void> {
    this.#lies = lies;
    this.#adversary?.lie?.(lies);
  }

  /** How often each Byzantine behaviour has occurred. */
  async told(): Promise<Readonly<Record<string, number>>> {
    return Object.fromEntries(this.#countLies());
  }

  #countLies(): ReadonlyMap<string, number> {
    const all = new Map(this.#earlierLieCounts);
    for (const [lie, count] of this.#adversary?.told ?? [])
      all.set(lie, (all.get(lie) ?? 0) + count);
    return all;
  }

  /** Its disk, through the current log file. */
  get disk(): Disk {
    return this.#files.log;
  }

  /** Whether the kernel accepts connections for it: it is running or paused. */
  get isListening(): boolean {
    return this.#state.kind === 'up';
  }

  get isDown(): boolean {
    return this.#state.kind === 'down' || this.#state.kind === 'ended';
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /** For inspection only. Undefined unless the node runs. */
  get replica(): Replica | undefined {
    return this.#state.kind === 'up' ? this.#adversary : undefined;
  }

  /** The peer whose message the running process handled last; empty before the first. */
  get lastSender(): string {
    return this.#sender;
  }

  get internalLimits(): NodeLimits {
    return this.#parts.limits;
  }

  /** Compacts the log now, whatever its size. */
  compact(): void {
    if (this.#state.kind === 'up' && !this.#paused) this.#state.driver.compact();
  }

  /** Its role and position, and what it is waiting for, as one sentence. */
  describeWaiting(): string {
    const { id, replica } = this;
    if (this.#state.kind !== 'up' || replica === undefined) return `${id} is down`;
    const { role, term, commitIndex } = replica.status();
    const { heldSends } = this.#state.driver;
    const waits = [
      ...(this.#paused ? ['its process to be resumed'] : []),
      ...(replica.waitingFor?.(this.clock.nowMs(this.#parts.timeline.nowNs())) ?? []),
      ...(heldSends > 0 ? [`an fsync that holds back ${heldSends} messages`] : []),
    ];
    const what = waits.length === 0 ? 'is idle' : `waits for ${waits.join(', and for ')}`;
    return `${id} (${role}, term ${term}, commit index ${commitIndex}) ${what}`;
  }

  /** Over all its starts. */
  get usage(): { readonly peerBytes: number; readonly diskBytes: number } {
    const { peerBytes, diskBytes } = this.#earlierUsage;
    return { peerBytes: peerBytes + this.#bytesSent, diskBytes: diskBytes + this.#bytesPersisted };
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  /** Its unexpected exit, until the node is killed or started again. */
  get end(): NodeEnd | undefined {
    return this.#state.kind === 'ended' ? this.#state.end : undefined;
  }

  /** Undefined if the node is down or paused. */
  status(): NodeStatus | undefined {
    if (this.#state.kind !== 'up' || this.#paused) return undefined;
    const counters = {
      messagesSent: this.#messagesSent,
      bytesSent: this.#bytesSent,
      fsyncs: this.disk.fsyncs - this.#fsyncsBefore,
      bytesPersisted: this.#bytesPersisted,
    };
    return { ...this.#state.driver.status(), node: this.id, pid: this.#incarnation, counters };
  }

  /**
   * Starts the node if it is down. Resolves when it is ready, and rejects if it exits first.
   * `afterMs` is the start-up time.
   */
  start(afterMs?: number): Promise<void> {
    if (this.#state.kind === 'up') return Promise.resolve();
    if (this.#starting !== undefined) return this.#starting.promise;
    const { timeline, options, key } = this.#parts;
    const starting = Promise.withResolvers<void>();
    this.#starts += 1;
    this.#starting = starting;
    this.#state = { kind: 'starting' };
    const ms = afterMs ?? draw(options.startMs, mix(key, this.#starts));
    const life = this.#starts;
    timeline.at(timeline.nowNs() + ms * 1e6, () => {
      if (this.#state.kind !== 'starting' || this.#starts !== life) return;
      this.#recover();
      this.#starting = undefined;
      const { end } = this;
      if (end === undefined) starting.resolve();
      else starting.reject(new Error(`node ${this.id} did not start: ${end.error}`));
    });
    // The caller may ignore the promise.
    starting.promise.catch(() => undefined);
    return starting.promise;
  }

  /**
   * SIGKILL or power loss; `unsynced` decides the fate of unsynced writes. Also applies to a node
   * that is already down.
   */
  kill(unsynced: Unsynced): void {
    const { witness, timeline, hash } = this.#parts;
    const was = this.#state.kind;
    if (was === 'starting') this.#startPartly();
    this.#leave();
    const loss = witness && unsynced !== 'kept' && { discarded: this.#describeLoss(unsynced) };
    if (unsynced !== 'kept') this.disk.recordPowerLoss();
    this.#folder.crash(unsynced);
    this.disk.crash(unsynced);
    if (!this.#folder.exists(walFileName)) this.disk.unlink();
    this.#state = { kind: 'down' };
    this.#starting?.reject(new KilledWhileStarting(`node ${this.id} was killed while it started`));
    this.#starting = undefined;
    if (was !== 'up' && was !== 'starting') return;
    hash?.number(timeline.nowNs());
    witness?.({ kind: 'crash', timeNs: timeline.nowNs(), node: this.id, unsynced, ...loss });
  }

  #describeLoss(how: 'lost' | 'torn'): string {
    const log = { path: walFileName, ...this.disk.unsyncedRecords };
    return describeDiscarded(log.changes === 0 ? [] : [log], this.#folder.unsynced, how);
  }

  /** Changes its clock, whether or not it is running. */
  setClock(set: (clock: NodeClock, trueNs: number) => void): void {
    const apply = (): void => set(this.clock, this.#parts.timeline.nowNs());
    if (this.#state.kind === 'up') this.#state.ticker.whileSetting(apply);
    else apply();
    // Ticks that are a user's only timer must go on after the clock was set back.
    if (this.#parts.createReplica === undefined || this.#state.kind !== 'up') return;
    if (this.#paused) this.#later((driver) => driver.tick());
    else this.#state.driver.tick();
  }

  pause(): void {
    if (this.#state.kind !== 'up' || this.#paused) return;
    this.#paused = true;
    this.#parts.witness?.({ kind: 'paused', timeNs: this.#parts.timeline.nowNs(), node: this.id });
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#parts.witness?.({ kind: 'resumed', timeNs: this.#parts.timeline.nowNs(), node: this.id });
    const inbox = this.#inbox;
    this.#inbox = [];
    // Timers run before pending input, as in the event loop of a resumed process.
    this.#tick();
    for (const act of inbox) act();
  }

  /** Delivers a peer's message. */
  peer(from: NodeId, message: PeerMessage): void {
    if (this.#state.kind !== 'up') return;
    if (this.#paused) return this.#later(() => this.peer(from, message));
    this.#sender = from;
    this.#message = message;
    this.#state.driver.peer(from, message);
    this.#message = undefined;
  }

  /** The next client request ID. It restarts with every process, as on a real node. */
  nextRequest(): number {
    this.#lastRequest += 1;
    return this.#lastRequest;
  }

  /** Delivers a client's request. The response goes to `onReply`. */
  client(request: number, body: ClientRequest): void {
    if (this.#state.kind !== 'up') return;
    if (this.#paused) this.#later(() => this.client(request, body));
    else if (this.#isOversized(body)) this.#parts.onReply(this, request, oversized);
    else this.#state.driver.client(request, body);
  }

  /**
   * As a real node's client port decides. Measuring is slow, so only tests that set the limit do
   * it.
   */
  #isOversized(body: ClientRequest): boolean {
    const { options, limits } = this.#parts;
    if (options.limits?.maxBatchBytes === undefined) return false;
    return utf8Bytes(JSON.stringify(body)) > maxRequestBytes(this.program.limits, limits);
  }

  #later(act: (driver: Driver) => void): void {
    const { state } = { state: this.#state };
    if (state.kind !== 'up') return;
    this.#inbox.push(() => {
      // An earlier event in the inbox may have stopped the node.
      if (this.#state === state) act(state.driver);
    });
  }

  /** Performs the part of the start-up's file operations that preceded the kill. */
  #startPartly(): void {
    const calls = mix(mix(this.#parts.key, salts.interrupted), this.#starts) % startCalls;
    const files = interruptedAfter(calls, this.#folder);
    try {
      start(directory, this.#starts, files, () => makeLogFile(directory, files, noBytes));
    } catch (error) {
      if (!(error instanceof Interrupted || error instanceof WalCorrupt)) throw error;
    }
  }

  #recover(): void {
    const { witness, timeline, hash } = this.#parts;
    try {
      // The number of starts stands for the wall clock, on which incarnations are based.
      const { incarnation, log } = start(directory, this.#starts, this.#folder, () => {
        makeLogFile(directory, this.#folder, noBytes);
        this.#files.forgetOlder();
        return this.disk.recover();
      });
      const { records } = log;
      this.#incarnation = incarnation;
      this.#fsyncsBefore = this.disk.fsyncs;
      this.#messagesSent = 0;
      this.#earlierUsage = this.usage;
      this.#bytesSent = 0;
      this.#bytesPersisted = 0;
      this.#traced = 0;
      this.#sender = '';
      this.#lastRequest = 0;
      const driver = this.#createDriver(records);
      const folder = this.#createLogFolder();
      const from = { batch: log.lastBatch, compactedBytes: log.compactedBytes };
      const wal = this.#createWal(folder, driver, from);
      const ticker = new Ticker({
        timeline,
        clock: this.clock,
        tick: () => this.#tick(),
        quietUntilMs: () => driver.quietUntilMs(),
      });
      this.#state = { kind: 'up', driver, wal, log: folder, ticker };
      hash?.number(timeline.nowNs());
      hash?.number(records.length);
      witness?.({
        kind: 'started',
        timeNs: timeline.nowNs(),
        node: this.id,
        incarnation,
        records: records.length,
      });
      this.#parts.network().started(this.index, incarnation);
      ticker.start();
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      const isDisk = error instanceof Error && error.name === 'DiskError';
      const isCorrupt = error instanceof WalCorrupt;
      // A log that is unreadable without injected corruption shows a bug in writing or reading it.
      const isDamaged = isCorrupt && this.disk.isDamaged;
      if (isDisk || isCorrupt) {
        this.#fatal(
          `${fatalMarks.disk}${message}`,
          isDisk || isDamaged ? 'injected' : 'system',
          isDamaged,
        );
      } else this.#fatal(`${fatalMarks.invariant}${message}`, 'system');
    }
  }

  #createWal(folder: SimLogFolder, driver: Driver, from: WalPosition): Wal<unknown> {
    const { timeline, limits } = this.#parts;
    return new Wal({
      folder,
      file: folder.open(),
      from,
      bounds: this.program.log ?? defaultLogBounds,
      limits,
      handlers: {
        onDurable: (sequence) => driver.durable(sequence),
        onFailure: (error) => this.#fatal(`${fatalMarks.disk}${error.message}`, 'injected'),
        onTooLong: () => driver.compact(),
        onNotCompacted: () => {},
      },
      createTimer: (run) => simTimer(timeline, limits.walSealDelayMs, run),
    });
  }

  #createLogFolder(): SimLogFolder {
    const { witness, timeline, key, options } = this.#parts;
    return new SimLogFolder({
      timeline,
      folder: this.#folder,
      files: this.#files,
      fsyncMs: options.disk.fsyncMs,
      speed: this.#parts.diskSpeed,
      shortWriteBytes: this.#parts.limits.shortWriteBytes,
      key: mix(key, this.#incarnation),
      interrupt: (report) => {
        if (this.#paused) this.#later(report);
        else report();
      },
      onWrite: this.#watchWrites(),
      onRename: () => witness?.({ kind: 'rename', timeNs: timeline.nowNs(), node: this.id }),
      onSync:
        witness &&
        ((batch) => witness({ kind: 'fsync', timeNs: timeline.nowNs(), node: this.id, batch })),
    });
  }

  #watchWrites(): ((batch: number, records: readonly unknown[]) => void) | undefined {
    const { witness, timeline, hash, measure } = this.#parts;
    if (witness === undefined && hash === undefined && !measure) return undefined;
    return (batch, records) => {
      const timeNs = timeline.nowNs();
      if (measure) this.#bytesPersisted += batchBytes(records);
      hash?.number(timeNs);
      hash?.json(records);
      witness?.({ kind: 'write', timeNs, node: this.id, batch, records: records.length });
    };
  }

  #createDriver(durable: readonly unknown[]): Driver {
    const { id, members, observe, key, timeline } = this.#parts;
    const { program } = this;
    const nowMs = (): number => this.clock.nowMs(timeline.nowNs());
    const setup: ReplicaSetup = {
      algorithm: program.algorithm,
      config: {
        self: id,
        members,
        timing: program.timing,
        limits: program.limits,
        internalLimits: this.#parts.limits,
        trace: observe !== undefined,
      },
      options: program.options,
      durable,
      random: countingRandom(mix(mix(key, 1), this.#incarnation), timeline),
      nowMs: nowMs(),
      incarnation: this.#incarnation,
      signatures: plainSignatures(id),
      ...(program.machine && { createMachine: program.machine.create }),
    };
    const { algorithms, options, createReplica = algorithms?.createReplica } = this.#parts;
    if (createReplica === undefined) throw new Error('the cluster was given no algorithm');
    const replica: Replica & Partial<Adversary> = createReplica(setup, () => this.#tick());
    const audit = options.auditsRecovery === true ? algorithms?.createAudit(setup) : undefined;
    this.#earlierLieCounts = this.#countLies();
    this.#adversary = replica;
    replica.lie?.(this.#lies);
    return new Driver(replica, {
      persist: (sequence, records, supersedes) => {
        audit?.persisted(records, supersedes);
        this.#wal()?.append(sequence, records, supersedes);
      },
      send: (to, message) => {
        this.#messagesSent += 1;
        this.onSend?.(message);
        this.#bytesSent += this.#parts.network().send(this.index, to, message);
      },
      reply: (request, response) => {
        if (this.#parts.onReply(this, request, response)) return;
        this.#fatal(
          `${fatalMarks.invariant}request ${request} was answered before or never made`,
          'system',
        );
      },
      trace: (event) => this.#trace(event),
      nowMs,
      stepped: () => {
        const problem = audit?.check(replica);
        if (problem !== undefined) this.#fatal(`${fatalMarks.invariant}${problem}`, 'system');
        this.#stepped();
      },
      broken: (error) => this.#fatal(`${fatalMarks.invariant}${errorMessage(error)}`, 'system'),
    });
  }

  #wal(): Wal<unknown> | undefined {
    return this.#state.kind === 'up' ? this.#state.wal : undefined;
  }

  #trace(event: TraceEvent): void {
    this.#traced += 1;
    const { observe, timeline } = this.#parts;
    // In place: the event is not shared, and copying each one would dominate the cost of tracing.
    const stamped = event as TraceEvent & { -readonly [Field in keyof Stamp]: Stamp[Field] };
    stamped.timeNs = timeline.nowNs();
    stamped.node = this.id;
    stamped.incarnation = this.#incarnation;
    stamped.seq = this.#traced;
    // The consensus code emits nothing but these events; the driver's type is the looser one of
    // other systems.
    observe?.(stamped as Traced);
  }

  #stepped(): void {
    if (this.#state.kind !== 'up') return;
    const { wal, ticker } = this.#state;
    // The flush may fail and stop the node.
    wal.flush();
    ticker.stepped();
  }

  /** Ticks do not accumulate while the process is paused. */
  #tick(): void {
    if (this.#state.kind === 'up' && !this.#paused) this.#state.driver.tickIfDue();
  }

  /** Cleans up after the process, however it ended. */
  #leave(): void {
    const { network, onGone } = this.#parts;
    this.#paused = false;
    this.#inbox = [];
    if (this.#state.kind !== 'up') return;
    this.#state.driver.stop();
    this.#state.log.cut();
    this.#state.wal.close();
    this.#state.ticker.stop();
    this.#state = { kind: 'down' };
    network().ended(this.index);
    onGone(this);
  }

  #fatal(error: string, cause: EndCause, isForGood = false): void {
    const { timeline, onEnd, witness, hash } = this.#parts;
    if (this.#state.kind === 'ended' || this.#state.kind === 'down') return;
    this.#leave();
    const during = this.#message && {
      during: `the message "${labelOf(this.#message).message}" from ${this.#sender}`,
    };
    const end = { node: this.id, timeNs: timeline.nowNs(), error, cause, isForGood, ...during };
    this.#state = { kind: 'ended', end };
    hash?.text(error);
    witness?.({ kind: 'ended', timeNs: end.timeNs, node: this.id, error });
    onEnd(end);
  }
}
