/**
 * The host's side of Go's scheduler: the process's clocks, and the seeded choice of goroutines,
 * yields and stalls.
 */

import { draw } from '../../mix.ts';
import { allSites, defaultGoroutines, type Goroutines, type StallSites } from '../../options.ts';
import type { VirtualProcess } from '../kernel/process.ts';
import { epochMs } from '../kernel/start-date.ts';
import { ClockPolling, pollingSleepNs } from './clock-polling.ts';
import type { Memory } from './memory.ts';
import { sigtermActions } from './overlay/signals.ts';

/** The offsets in `simState` of `overlay/runtime.ts`. */
const field = {
  running: 16,
  random: 24,
  yieldBelow: 28,
  stallBelow: 32,
  interrupted: 36,
  firstSite: 40,
  siteCount: 44,
  sigtermAction: 48,
  sigtermPending: 52,
} as const;

/** A process logs where its goroutines stall if the test's range of sites is at most this wide. */
const loggedSitesMax = 1 / 256;

/**
 * The offset of the stack limit in a goroutine, which Go's ABI fixes, and a value that fails every
 * stack check.
 */
const stackGuard = { offset: 16, failing: -1314n } as const;

/**
 * A loop that polls the clock must end: beyond this many reads in one turn, each takes time. Go's
 * runtime reads it often itself.
 */
const freeClockReads = 20_000;
const clockReadNs = 10_000;

/**
 * A write with O_SYNC blocks the whole process. If timers expire faster than their writes complete,
 * a turn would never end, and the slow disk would never heal. After this much virtual time in one
 * turn, every goroutine sleeps at its next lock or channel operation.
 */
const turnNsMax = 10e9;

const realTime = 0;

const threshold = (share: number): number => Math.min(2 ** 32 - 1, Math.round(share * 2 ** 32));

/** `attach`, `stall`, `is_new_site` and `clock_time_get` are the imports of that name. */
export class GoScheduler {
  isInterrupted = false;
  readonly #process: VirtualProcess;
  readonly #memory: Memory;
  readonly #loggedSites = new Set<number>();
  readonly #polling = new ClockPolling();
  /**
   * The next lock or channel operation stalls, because the program polls the clock or its turn is
   * too long.
   */
  #isSleepDue = false;
  #state: number | undefined;
  #clockReads = 0;
  #lastNs = 0;
  #turnStartNs = 0;

  constructor(process: VirtualProcess, memory: Memory) {
    this.#process = process;
    this.#memory = memory;
  }

  get #goroutines(): Goroutines {
    return this.#process.simulation.environment.goroutines ?? defaultGoroutines;
  }

  get #sites(): StallSites {
    return this.#goroutines.sites ?? allSites;
  }

  attach(state: number): void {
    this.#state = state;
    this.beforeTurn();
    // Stalls begin with the second turn: they would stretch the initialization of packages to
    // seconds.
    this.#memory.set32(state + field.stallBelow, 0);
  }

  /**
   * The choices of a turn depend on its time and not on earlier ones, which keeps a failure alive
   * while its test is shrunk.
   */
  beforeTurn(): void {
    this.#polling.beforeTurn(this.#clockReads, this.#lastNs, this.#machineNs());
    this.#clockReads = 0;
    this.#turnStartNs = this.#process.nowNs();
    if (this.#state === undefined) return;
    this.#setStalls(false);
    this.#memory.set32(this.#state + field.yieldBelow, threshold(this.#goroutines.yields));
    this.#memory.set32(this.#state + field.random, this.#process.bits('goroutines'));
  }

  #setStalls(isSleepDue: boolean): void {
    if (this.#state === undefined) return;
    this.#isSleepDue = isSleepDue;
    const canStall = this.#process.nowNs() < this.#process.simulation.stallsUntilNs;
    const stalls = canStall ? this.#goroutines.stalls : 0;
    const { from, to } = isSleepDue ? allSites : this.#sites;
    this.#memory.set32(this.#state + field.stallBelow, threshold(isSleepDue ? 1 : stalls));
    this.#memory.set32(this.#state + field.firstSite, threshold(from));
    this.#memory.set32(this.#state + field.siteCount, threshold(to - from));
  }

  stall(): bigint {
    if (this.#isSleepDue) {
      this.#setStalls(this.#overdueNs > 0);
      // The sleeps grow until they outlast the writes of the other goroutines.
      return pollingSleepNs + BigInt(this.#overdueNs);
    }
    return BigInt(Math.ceil(draw(this.#goroutines.stallMs, this.#process.bits('stall')) * 1e6));
  }

  is_new_site(site: number): number {
    const { from, to } = this.#sites;
    if (this.#isSleepDue || to - from > loggedSitesMax || this.#loggedSites.has(site)) return 0;
    this.#loggedSites.add(site);
    return 1;
  }

  /** How far reading it has put the clock ahead of the machine's. */
  get leadNs(): number {
    return Math.max(0, this.#lastNs - this.#machineNs());
  }

  clock_time_get(id: number, _precision: bigint, out: number): number {
    if (++this.#clockReads > freeClockReads) this.#process.block(clockReadNs);
    if (this.#polling.shouldSleep(this.#clockReads) || this.#overdueNs > 0) this.#setStalls(true);
    this.#lastNs = Math.max(this.#lastNs + 1, this.#machineNs());
    if (id !== realTime) return this.#memory.set64(out, this.#lastNs);
    const ns = this.#process.machine.wallNsAt(this.#lastNs);
    return this.#memory.setBig(out, BigInt(epochMs) * 1_000_000n + BigInt(ns));
  }

  get #overdueNs(): number {
    return Math.max(0, Math.ceil(this.#process.nowNs() - this.#turnStartNs - turnNsMax));
  }

  #machineNs(): number {
    return this.#process.machine.sinceBootNs(this.#process.nowNs());
  }

  /** False if the program neither handles nor ignores it. */
  raiseSigterm(): boolean {
    if (this.#state === undefined) return false;
    const action = this.#memory.get32(this.#state + field.sigtermAction);
    if (action === sigtermActions.enable) this.#memory.set32(this.#state + field.sigtermPending, 1);
    return action !== sigtermActions.disable;
  }

  /** Makes the running goroutine print its stack and exit at its next function call. */
  interrupt(): void {
    const memory = this.#memory;
    this.isInterrupted = true;
    if (this.#state === undefined) return;
    memory.set32(this.#state + field.interrupted, 1);
    const goroutine = memory.get32(memory.get32(this.#state + field.running));
    if (goroutine !== 0) memory.setBig(goroutine + stackGuard.offset, stackGuard.failing);
  }
}
