/**
 * Synthesizes the run folder of a long register test: rotating keys, failed preconditions,
 * failures, timeouts, a leader kill every ten seconds, and node counters. A million operations
 * represent 80 minutes.
 */

import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Operation } from '#packages/core/history/operation';
import { pick, type Random, stream } from '#packages/core/random/random';
import { writeTest } from '#src/run/folder/folder';
import { LineEncoder } from '#src/run/folder/line-encoder';
import { runFiles } from '#src/run/folder/run-files';
import { buildSpec, nodeNames } from '#src/run/spec/build-spec';

const clients = 10;
const activeKeys = 5;
const operationsPerKey = 150;
/** Between two lines of the history, ns: 200 operations a second. */
const stepNs = 2_500_000;
const faultEveryMs = 10_000;
const outageMs = 400;
/** The sampling interval of the node counters. */
const sampleEveryMs = 250;
/** One in this many updates times out. */
const timeoutOneIn = 1000;
const chunkBytes = 1 << 20;

interface Register {
  readonly key: string;
  operations: number;
  written: number;
  value: number | null;
}

type Line = Omit<Operation, 'index' | 'time'>;

/** Simulated register clients. Each operation takes effect at its completion. */
class Clients {
  readonly #random: Random;
  readonly #nodes = nodeNames(5);
  readonly #registers = Array.from({ length: activeKeys }, (_, i) => this.#fresh(i));
  readonly #open: (readonly [Line, Register] | undefined)[] = [];
  readonly #processes = Array.from({ length: clients }, (_, i) => i);
  #keys = activeKeys;
  invoked = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** The next line of the history. */
  next(isOutage: boolean): Line {
    const client = this.#random.below(clients);
    const open = this.#open[client];
    if (open !== undefined) {
      this.#open[client] = undefined;
      return this.#complete(client, ...open, isOutage);
    }
    const at = this.#random.below(activeKeys);
    const register = this.#registers[at] as Register;
    register.operations += 1;
    if (register.operations === operationsPerKey) {
      this.#registers[at] = this.#fresh(this.#keys);
      this.#keys += 1;
    }
    const node = this.#nodes[client % this.#nodes.length] as string;
    const process = this.#processes[client] as number;
    const request = client % 2 === 0 ? { f: 'read', value: null } : this.#update(register);
    const line: Line = { type: 'invoke', process, ...request, key: register.key, node };
    this.#open[client] = [line, register];
    this.invoked += 1;
    return line;
  }

  #fresh(number: number): Register {
    return { key: `k${number}`, operations: 0, written: 0, value: null };
  }

  #update(register: Register): { readonly f: string; readonly value: unknown } {
    const value = register.written;
    register.written += 1;
    if (this.#random.below(3) < 2) return { f: 'write', value };
    return { f: 'cas', value: [this.#random.below(8) === 0 ? -1 : register.value, value] };
  }

  #complete(client: number, line: Line, register: Register, isOutage: boolean): Line {
    if (isOutage) return { ...line, type: 'fail', error: 'no session: no-leader' };
    if (line.f === 'read') return { ...line, type: 'ok', value: register.value };
    const [from, to] = line.f === 'cas' ? (line.value as readonly [unknown, number]) : [];
    if (this.#random.below(timeoutOneIn) === 0) {
      // A process is retired after an indeterminate operation.
      this.#processes[client] = (this.#processes[client] as number) + clients;
      return { ...line, type: 'info', error: 'timeout' };
    }
    if (line.f === 'cas' && from !== register.value) {
      return { ...line, type: 'fail', error: 'precondition: another value was there' };
    }
    register.value = to ?? (line.value as number);
    return { ...line, type: 'ok' };
  }
}

/** A buffered history writer that assigns indices and times. */
class History {
  readonly #fd: number;
  readonly #lines = new LineEncoder(chunkBytes);
  #index = 0;
  timeNs = 0;

  constructor(path: string) {
    this.#fd = openSync(path, 'w');
  }

  add(line: Line): void {
    this.#lines.line({ index: this.#index, time: this.timeNs, ...line });
    this.#index += 1;
    this.timeNs += stepNs;
    if (this.#lines.length >= chunkBytes) writeSync(this.#fd, this.#lines.take());
  }

  nemesis(type: 'invoke' | 'info', f: string, value: unknown): void {
    this.add({ type, process: 'nemesis', f, value });
  }

  close(): void {
    writeSync(this.#fd, this.#lines.take());
    closeSync(this.#fd);
  }
}

/** Writes a deterministic run of this many operations into an empty folder. */
export function writeRecordedRun(folder: string, operations: number, seed = 1): void {
  const seconds = Math.ceil((2 * operations * stepNs) / 1e9);
  const schedule = Array.from({ length: Math.floor(seconds / (faultEveryMs / 1000)) }, (_, i) => ({
    at: (i + 0.5) * faultEveryMs,
    for: outageMs,
    fault: { kind: 'kill' },
    target: 'leader',
  }));
  const rate = 1e9 / stepNs / 2;
  const request = { system: 'raft', nodes: 5, clients, rate, time: seconds, trace: false };
  const spec = buildSpec({ ...request, schedule }, 1);
  const startedAt = new Date(0).toISOString();
  writeTest(folder, { spec, circumstances: { startedAt, originNs: 0 } });
  const random = stream(seed, 'bench');
  const history = new History(join(folder, runFiles.history));
  const working = new Clients(random);
  history.nemesis('info', 'phase', 'main');
  let faults = 0;
  let fault: { readonly index: number; readonly resolved: readonly string[] } | undefined;
  while (working.invoked < operations) {
    const next = schedule[faults];
    if (
      fault !== undefined &&
      history.timeNs >= ((schedule[fault.index]?.at ?? 0) + outageMs) * 1e6
    ) {
      history.nemesis('invoke', 'heal-kill', { ...fault, target: 'leader' });
      history.nemesis('info', 'heal-kill', { ...fault, target: 'leader' });
      fault = undefined;
    } else if (next !== undefined && history.timeNs >= next.at * 1e6) {
      const leader = pick(random, nodeNames(5));
      fault = { index: faults, resolved: [leader] };
      const value = { ...fault, target: 'leader', leader, parameters: { kind: 'kill' } };
      history.nemesis('invoke', 'kill', value);
      history.nemesis('info', 'kill', { ...value, outcome: { kind: 'installed' } });
      faults += 1;
    }
    history.add(working.next(fault !== undefined));
  }
  for (const phase of ['heal', 'final']) history.nemesis('info', 'phase', phase);
  for (let i = 0; i < 20 * clients; i += 1) history.add(working.next(false));
  history.nemesis('info', 'phase', 'end');
  history.close();
  writeSamples(join(folder, runFiles.samples), history.timeNs / 1e6);
}

/** Writes linearly growing node counters. */
function writeSamples(path: string, untilMs: number): void {
  const fd = openSync(path, 'w');
  for (let ms = sampleEveryMs; ms < untilMs; ms += sampleEveryMs) {
    const counters = { messagesSent: ms, bytesSent: 100 * ms, fsyncs: ms, bytesPersisted: 50 * ms };
    const lines = nodeNames(5).map((node, pid) => {
      const status = {
        role: 'follower',
        term: 1,
        commitIndex: ms,
        lastIndex: ms,
        node,
        pid,
        counters,
      };
      return `${JSON.stringify({ timeNs: ms * 1e6, status })}\n`;
    });
    writeSync(fd, lines.join(''));
  }
  closeSync(fd);
}
