/** Skews an external program's clock by patching the vDSO of its processes. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { TimerReading } from '#nemesis/world/meters';
import { serial } from '#nemesis/world/serial';
import { type ClockReading, type Node, Unavailable } from '#nemesis/world/world';
import {
  type ClockSetting,
  clocksFor,
  type Freezable,
  readClocks,
  setGroupClock,
} from '#packages/process-clock/group';
import {
  atRate,
  fixedRate,
  jumpedBy,
  type LinearClock,
  rateOf,
  readingAt,
  trueClock,
  unitRate,
} from '#packages/process-clock/line';
import { Preload, whyWaitsBreak } from '#packages/process-clock/preload';
import { eventually } from '#packages/process-clock/proc';
import { watchReads } from '#packages/process-clock/reads';
import type { Clocks } from '#packages/process-clock/state';
import { descendantsOf } from '#packages/process-clock/tree';
import { runOnExit } from './exit-cleanup.ts';
import type { Environment, ExternalClock } from './outer-clock.ts';
import { ProcessTimers } from './process-timers.ts';

/** CLOCK_REALTIME, rounded down to ms. */
const wallNowNs = (): bigint => BigInt(Date.now()) * 1_000_000n;

const ms = 1_000_000n;

/** The longest delay before a new rate takes effect. */
const rateDelayMs = 2;

const bareCaveat = "with `clock: 'vdso'`, waits with an absolute deadline stall or spin";

/** How long a process that is just starting gets to load its libraries, ms. */
const loadsWithinMs = 500;

/** Undefined for a process that is exiting or in the middle of an exec. */
function linesIfKnown(pid: number | undefined): Clocks | undefined {
  try {
    return pid === undefined ? undefined : readClocks(pid);
  } catch {
    return undefined;
  }
}

/**
 * Offsets affect only the wall clock; rates also affect the monotonic clock. The wall clock's skew
 * belongs to the node and survives restarts. A new process's monotonic clock starts unskewed, as
 * after a reboot, and then runs at the node's rate.
 */
export class ProcessClock implements ExternalClock {
  readonly #node: Node;
  readonly #group: Freezable;
  readonly #serialize = serial();
  readonly #timers = new ProcessTimers();
  #wall: LinearClock = trueClock;
  #rate = unitRate;
  /** Whether the clock has ever been changed. */
  #isSkewed = false;
  /** Why a new process could not be patched. The next clock change throws it. */
  #startError: string | undefined;

  #wasRead: boolean | undefined;
  #endWatch: ReturnType<typeof watchReads> | undefined;

  readonly #isBare: boolean;
  #preload: { readonly files: Preload; readonly remove: () => Promise<void> } | undefined;
  /** Why a patch would break the program's timed waits, as of its last start. */
  #whyWaitsBreak: string | undefined;

  /**
   * `isBare`: only the vDSO is patched, and the program is trusted to pass no absolute deadlines to
   * the kernel.
   */
  constructor(node: Node, group: Freezable, isBare = false) {
    this.#isBare = isBare;
    this.#node = node;
    this.#group = group;
  }

  adjust(offsetMs: number, rate: number): Promise<ClockReading> {
    return this.#serialize('', async () => {
      await this.#assertWaitsWork();
      const offsetNs = BigInt(Math.round(offsetMs * 1e6));
      await this.#change(jumpedBy(this.#wall, offsetNs), fixedRate(rate));
      const reading = this.#read();
      const { pid } = this.#group;
      if (!this.#wasRead && pid !== undefined) this.#endWatch = watchReads(descendantsOf(pid));
      return this.#isBare ? { ...reading, caveat: bareCaveat } : reading;
    });
  }

  async wasRead(): Promise<boolean | undefined> {
    await this.#serialize('', () => this.#collectReads());
    return this.#wasRead;
  }

  timers(): TimerReading {
    return this.#timers.read(this.#group.pid);
  }

  async #collectReads(): Promise<void> {
    const end = this.#endWatch;
    this.#endWatch = undefined;
    if (end !== undefined) this.#wasRead = await end();
  }

  async restore(rate: number): Promise<void> {
    await this.#serialize('', async () => {
      if (this.#isSkewed) await this.#change(this.#wall, fixedRate(rate));
    });
  }

  async environment(env: Environment): Promise<Environment> {
    if (this.#isBare) return env;
    if (this.#preload === undefined) {
      // Not in the run folder, whose path may have spaces or be closed to the node's user.
      const folder = mkdtempSync(join(tmpdir(), 'dissent-clock-'));
      this.#preload = { remove: runOnExit(['rm', '-rf', folder]), files: new Preload(folder) };
    }
    this.#publish();
    return this.#preload.files.environment(env);
  }

  async cleanUp(): Promise<void> {
    this.#timers.stop();
    const preload = this.#preload;
    this.#preload = undefined;
    await preload?.remove();
  }

  async ready(): Promise<void> {
    await this.started();
    await this.#inspect();
  }

  async started(): Promise<void> {
    await this.#serialize('', async () => {
      if (!this.#isSkewed) return;
      await this.#apply().catch((error: unknown) => {
        this.#startError = `${this.#node} started and did not get its clock: ${String(error)}`;
      });
    });
  }

  async #change(jumped: LinearClock, rate: bigint): Promise<void> {
    await this.#collectReads();
    const isNewRate = rate !== this.#rate;
    const fromNow = (): ClockSetting => {
      this.#wall = atRate(jumped, wallNowNs() + ms, rate);
      return { wall: this.#wall, rate };
    };
    const wanted = fromNow();
    this.#rate = rate;
    this.#isSkewed = true;
    // Publish before patching, so that a process that starts meanwhile is not missed, and again
    // with the exact instant of a new rate.
    this.#publish();
    await setGroupClock(this.#group, wanted, fromNow);
    if (isNewRate) {
      this.#publish();
      await delay(rateDelayMs);
      this.#followRate();
    }
    const startError = this.#startError;
    this.#startError = undefined;
    if (startError !== undefined) throw new Error(startError);
  }

  async #inspect(): Promise<void> {
    const { pid } = this.#group;
    if (this.#isBare || pid === undefined) return;
    await eventually(() => {
      this.#whyWaitsBreak = descendantsOf(pid).map(whyWaitsBreak).find(Boolean);
      return this.#whyWaitsBreak === undefined;
    }, loadsWithinMs);
  }

  /**
   * A system that stalls because of the mechanism must not be blamed for it. Once the clock is
   * skewed, refusing would not help.
   */
  async #assertWaitsWork(): Promise<void> {
    if (this.#isSkewed) return;
    await this.#inspect();
    if (this.#whyWaitsBreak === undefined) return;
    throw new Unavailable(
      `the clock of ${this.#node} cannot be changed without breaking timed waits: ${this.#whyWaitsBreak}. ` +
        "If it only uses relative time-outs, set `clock: 'vdso'` in the adapter",
    );
  }

  /** Writes the clock state that the node's future processes inherit. */
  #publish(): void {
    if (!this.#isSkewed) return;
    const now = linesIfKnown(this.#group.pid);
    this.#preload?.files.inherit(clocksFor({ wall: this.#wall, rate: this.#rate }, now));
  }

  async #apply(): Promise<void> {
    await setGroupClock(this.#group, { wall: this.#wall, rate: this.#rate });
    this.#followRate();
  }

  #followRate(): void {
    this.#timers.follow(this.#group.pid, rateOf(this.#wall));
  }

  /** Reads the clock back from the process's memory. */
  #read(): ClockReading {
    const { pid } = this.#group;
    const seen = linesIfKnown(pid);
    const now = wallNowNs();
    const wall = seen?.wall ?? this.#wall;
    const reading = {
      offsetMs: Math.round(Number(readingAt(wall, now) - now) / 1e4) / 100,
      rate: Math.round(rateOf(wall) * 1000) / 1000,
    };
    const unmeasured = `${this.#node} is down; it gets its clock when it starts`;
    return pid === undefined ? { ...reading, unmeasured } : reading;
  }
}
