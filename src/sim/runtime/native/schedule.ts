/**
 * Seeds the shim's choices of threads, yields and stalls, from the options that also schedule
 * goroutines.
 */

import { command } from '#packages/syscall-shim/protocol';
import { draw } from '../../mix.ts';
import { allSites, defaultGoroutines, type StallSites } from '../../options.ts';
import type { Draws } from '../kernel/draws.ts';
import type { VirtualProcess } from '../kernel/process.ts';
import type { Guest } from './guest.ts';
import { LineStalls, sitesFor } from './line-stalls/line-stalls.ts';
import type { Channel } from './shim/channel.ts';

/** Stalls would stretch the initialization of a runtime to many seconds. */
const startNs = 200e6;
const seedPeriodNs = 10e6;

const outOf32Bits = (share: number): number => Math.round(share * 2 ** 32);

/** Whether the calls of log statements are kept out of the schedule. See `quiet-calls.c`. */
export const hasQuietCalls = ({ simulation }: VirtualProcess): boolean =>
  simulation.environment.goroutines?.atEveryCall !== true;

export class ThreadSchedule {
  /** If set, threads stall at source lines instead of system calls. */
  lines: LineStalls | undefined;
  readonly #guest: Guest;
  readonly #process: VirtualProcess;
  readonly #channel: Channel;
  readonly #stallsFromNs: number;
  readonly #draws: Draws;
  #turnNs = -1;
  #yields = -1;
  #stalls = -1;
  #hasSoughtLines = false;

  constructor(guest: Guest) {
    const { process } = guest.tree;
    this.#guest = guest;
    this.#process = process;
    this.#channel = guest.channel;
    this.#draws = process.machine.drawsFor('threads');
    this.#stallsFromNs = process.nowNs() + startNs;
  }

  /**
   * The choices of a turn depend on its time and not on earlier ones, which keeps a failure alive
   * while its test is shrunk.
   */
  update(turnNs: number): void {
    if (turnNs === this.#turnNs) return;
    this.#turnNs = turnNs;
    const process = this.#process;
    const { goroutines = defaultGoroutines } = process.simulation.environment;
    const options = process.isAuxiliary || process.stallsItself ? defaultGoroutines : goroutines;
    const { yields, stallMs, sites = allSites } = options;
    const nowNs = process.nowNs();
    const canStall = nowNs >= this.#stallsFromNs && nowNs < process.simulation.stallsUntilNs;
    const isStalling = canStall && options.stalls > 0;
    if (isStalling && options.lines) this.#seekLines(options.lines);
    this.lines?.update(isStalling ? options : undefined);
    const stalls = isStalling && !this.lines ? options.stalls : 0;
    if (stalls !== this.#stalls || yields !== this.#yields)
      this.#channel.queue(
        command.rates,
        outOf32Bits(yields),
        outOf32Bits(stalls),
        Number(hasQuietCalls(process)),
      );
    this.#yields = yields;
    this.#stalls = stalls;
    // The seed also feeds `getrandom`, where 32 bits alone would soon repeat a UUID.
    const high = (Math.floor(nowNs / seedPeriodNs) + process.key) & 0xf_ffff;
    const seed = high * 2 ** 32 + this.#draws.next(process.simulation.timeline);
    const stallNs = stalls === 0 ? 0 : Math.ceil(draw(stallMs, process.bits('stall')) * 1e6);
    this.#channel.queue(
      command.turn,
      seed,
      stallNs,
      outOf32Bits(sites.from),
      outOf32Bits(sites.to - sites.from),
    );
  }

  #seekLines(range: StallSites): void {
    const guest = this.#guest;
    if (this.#hasSoughtLines || !guest.isMultithreaded) return;
    this.#hasSoughtLines = true;
    const sites = sitesFor(guest);
    this.lines = sites && new LineStalls(guest, sites, range);
  }
}
