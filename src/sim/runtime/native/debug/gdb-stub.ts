/**
 * Serves gdb's requests while a guest is stopped ("Remote Serial Protocol" in gdb's manual). It
 * blocks the worker, so virtual time stands still. Writes are refused: they would change the run.
 */

import type { Guest } from '../guest.ts';
import { signalName } from '../processes/signals.ts';
import { words } from '../words.ts';
import { fromHex, type GdbConnection, packetBytes, toHex } from './gdb-connection.ts';
import { readMemory } from './memory.ts';
import { currentTid, registersOf } from './registers.ts';

export interface StopReport {
  /** Linux's number, or 0. */
  readonly signal: number;
  /** By default the thread that ran last. */
  readonly tid?: number;
  readonly reason?: 'swbreak:' | 'replaylog:begin' | 'replaylog:end';
  /**
   * gdb steps off a breakpoint before it resumes, and needs to see the thread move. Where that step
   * is impossible, the thread appears this many of the shortest instructions from its place.
   */
  readonly displacement?: number;
}

export type Resumption =
  /** With `isExclusive`, gdb expects no event of another thread. */
  | { readonly kind: 'forward'; readonly steppedTid: number; readonly isExclusive: boolean }
  /** With `isInternal`, gdb has not shown the stop to the user. */
  | { readonly kind: 'reverse-step'; readonly isInternal: boolean }
  | { readonly kind: 'reverse-continue' }
  | { readonly kind: 'detach' };

// biome-ignore format: a table
const gdbSignals: Readonly<Record<string, number>> = {
  SIGHUP: 1, SIGINT: 2, SIGQUIT: 3, SIGILL: 4, SIGTRAP: 5, SIGABRT: 6, SIGFPE: 8, SIGBUS: 10,
  SIGSEGV: 11, SIGSYS: 12, SIGPIPE: 13, SIGTERM: 15, SIGUSR1: 30, SIGUSR2: 31,
};

const features = [
  `PacketSize=${packetBytes.toString(16)}`,
  'QStartNoAckMode+;swbreak+;ReverseContinue+;ReverseStep+',
  'qXfer:auxv:read+;qXfer:threads:read+;qXfer:exec-file:read+',
].join(';');

const fixedReplies = new Map([
  ['qSupported', features],
  ['QStartNoAckMode', 'OK'],
  ['qAttached', '1'],
  ['vCont?', 'vCont;c;C;s;S'],
  ['vKill', 'OK'],
  ['D', 'OK'],
]);

const error = 'E01';

function objectOf({ program, threads }: Guest, name: string | undefined): Buffer | undefined {
  if (name === 'auxv') return program && words(...program.auxiliary);
  if (name === 'exec-file') return program && Buffer.from(program.file.path);
  if (name !== 'threads') return undefined;
  const elements = [...threads.values()].map(
    (one) =>
      `<thread id="${one.tid.toString(16)}" name="${one.name.replace(/["&<>\p{C}]/gu, '?')}"/>`,
  );
  return Buffer.from(`<threads>${elements.join('')}</threads>`);
}

function transfer(guest: Guest, packet: string): string {
  const [, name, , , range = ''] = packet.split(':');
  const [from = 0, size = 0] = range.split(',').map(fromHex);
  const bytes = objectOf(guest, name);
  if (bytes === undefined) return '';
  return (from + size < bytes.length ? 'm' : 'l') + bytes.toString('latin1', from, from + size);
}

interface Stopped extends StopReport {
  readonly guest: Guest;
  readonly tid: number;
  readonly time: string;
}

function stopReply({ signal, tid, reason }: Stopped): string {
  const number = (gdbSignals[signalName(signal)] ?? 0).toString(16).padStart(2, '0');
  return `T${number}thread:${tid.toString(16)};${reason === undefined ? '' : `${reason};`}`;
}

export class GdbStub {
  /** They outlive a process: after a restart, the program has the same addresses. */
  readonly breakpoints: Set<number>;
  readonly #connection: GdbConnection;
  #isAttached: boolean;
  #selectedTid = 0;

  /** `breakpoints`: those of a session that an earlier run has begun. */
  constructor(connection: GdbConnection, breakpoints?: ReadonlySet<number>) {
    this.breakpoints = new Set(breakpoints);
    this.#isAttached = breakpoints !== undefined;
    this.#connection = connection;
  }

  /** Reports a stop, and returns when gdb resumes. `time` is the response to `monitor time`. */
  serve(guest: Guest, report: StopReport, time: string): Resumption {
    const stopped = { ...report, guest, time, tid: report.tid ?? currentTid(guest) };
    const connection = this.#connection;
    if (this.#isAttached) connection.send(stopReply(stopped));
    else connection.announce();
    this.#isAttached = true;
    this.#selectedTid = stopped.tid;
    // gdb updates its list of threads before each prompt.
    for (let isInternal = true; ;) {
      const packet = connection.receive();
      if (packet === undefined || packet === 'k') return { kind: 'detach' };
      if (packet === 'bc') return { kind: 'reverse-continue' };
      if (packet === 'bs') return { kind: 'reverse-step', isInternal };
      if (packet.startsWith('vCont;')) {
        const step = /;(?:s|S..)(?::(\w+))?/.exec(packet);
        const steppedTid = step === null ? 0 : fromHex(step[1]) || stopped.tid;
        return { kind: 'forward', steppedTid, isExclusive: step !== null && !/;c/i.test(packet) };
      }
      if (packet.startsWith('qXfer:threads')) isInternal = false;
      connection.send(this.#reply(stopped, packet));
      if (/^(?:D|vKill)/.test(packet)) return { kind: 'detach' };
    }
  }

  /** Empty for a request that is not supported. */
  #reply(stopped: Stopped, packet: string): string {
    const { guest } = stopped;
    const [, name = '', rest = ''] = /^([qQv][\w?]+|[HZz].|.),?(.*)/s.exec(packet) ?? [];
    const [first = 0, second = 0] = rest.split(',').map(fromHex);
    switch (name) {
      case '?':
        return stopReply(stopped);
      case 'g':
        return this.#registers(stopped);
      case 'm':
        return readMemory(guest, first, second).toString('hex') || error;
      case 'Hg':
        this.#selectedTid = first > 0 ? first : stopped.tid;
        return 'OK';
      case 'Hc':
        return 'OK';
      case 'T':
        return guest.threads.has(first) ? 'OK' : error;
      case 'Z0':
        this.breakpoints.add(first);
        return 'OK';
      case 'z0':
        this.breakpoints.delete(first);
        return 'OK';
      case 'qXfer':
        return transfer(guest, packet);
      case 'qRcmd':
        return toHex(`${rest === toHex('time') ? stopped.time : 'Usage: monitor time'}\n`);
      default:
        return fixedReplies.get(name) ?? (/^[MGP]$/.test(name) ? error : '');
    }
  }

  #registers({ guest, tid, displacement = 0 }: Stopped): string {
    if (!guest.threads.has(this.#selectedTid)) return error;
    const registers = registersOf(guest, this.#selectedTid);
    return registers.forGdb(this.#selectedTid === tid ? displacement : 0).toString('hex');
  }
}
