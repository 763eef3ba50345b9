/**
 * What a simulation costs, by process. A step is an event of a program, a write, or a system call
 * that reaches the simulator, so steps are the same in every run of a test. The harness takes none:
 * its events depend on what is being observed.
 */

/** The cost of all processes with one name, such as the successive processes of a node. */
export interface WorkAccount {
  readonly name: string;
  steps: number;
  /** Real time in their events. Only one process runs at a time, so it divides as CPU time does. */
  realMs: number;
}

const stepsPerCheck = 256;

export class WorkMeter {
  steps = 0;
  /** Called in an event of a program, after the same steps in every run. */
  onSteps: (() => void) | undefined;
  /** Called between events, outside the simulation, with the real time. */
  onTurn: ((realMs: number) => void) | undefined;
  readonly #accounts = new Map<string, WorkAccount>();
  #turnMs: number | undefined;

  account(name: string): WorkAccount {
    const account = this.#accounts.get(name) ?? { name, steps: 0, realMs: 0 };
    this.#accounts.set(name, account);
    return account;
  }

  step(account: WorkAccount): void {
    account.steps += 1;
    this.steps += 1;
    if (this.steps % stepsPerCheck === 0) this.onSteps?.();
  }

  /** Charges the real time since the previous turn. Call it outside the simulation. */
  endTurn(account: WorkAccount): void {
    const realMs = performance.now();
    account.realMs += realMs - (this.#turnMs ?? realMs);
    this.#turnMs = realMs;
    this.onTurn?.(realMs);
  }

  /** Charges no account for the time since the previous turn. */
  skipRealTime(): void {
    this.#turnMs = undefined;
  }

  byName(cost: 'steps' | 'realMs'): ReadonlyMap<string, number> {
    return new Map([...this.#accounts].map(([name, account]) => [name, account[cost]]));
  }
}
