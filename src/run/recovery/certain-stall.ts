/**
 * A stall is certain only once a recovery limit has expired. If that of `survivors` has, a cluster
 * that still serves no client does not get a second one.
 */

import type { Generator } from '#packages/core/generator/index';
import type { RunningTest } from '../execute/running-test.ts';
import { unless } from '../interpreter/phases.ts';
import { unservedIn } from '../rules/probes.ts';
import { electionTimeoutOf } from '../spec/election-timeout.ts';
import type { Survival } from './survivors.ts';

/** The final reads of a cluster that recovers may show a worse failure. */
const graceTimeouts = 10;

const withoutNumbers = (error = ''): string => error.replace(/\d+/g, '');

/** Ends the final phase early once the check `survivors` has proved a stall. */
export class CertainStall {
  /** Whether the final phase was cut short. */
  hasEnded = false;
  readonly #run: RunningTest;
  #errors: readonly string[] = [];

  constructor(run: RunningTest) {
    this.#run = run;
  }

  note(survival: Survival): void {
    if (!('records' in survival)) return;
    this.#errors = unservedIn(survival.records, 'outage').map(({ error }) => withoutNumbers(error));
  }

  /** Call it when the final phase begins. */
  limit(finalPhase: Generator): Generator {
    if (this.#errors.length === 0) return finalPhase;
    const { spec, stage, recorder } = this.#run;
    const timeoutMs = electionTimeoutOf(spec);
    const dueNs = stage.timeline.nowNs() + graceTimeouts * timeoutMs * 1e6;
    let [next, isServed, failsAlike] = [recorder.operations.length, false, false];
    return unless(() => {
      for (const { type, error } of recorder.operations.slice(next)) {
        isServed ||= type === 'ok';
        // Otherwise the survivors may only have rejected the probe's key.
        failsAlike ||= error !== undefined && this.#errors.includes(withoutNumbers(error));
        next += 1;
      }
      this.hasEnded ||= failsAlike && !isServed && stage.timeline.nowNs() >= dueNs;
      return this.hasEnded;
    }, finalPhase);
  }
}
