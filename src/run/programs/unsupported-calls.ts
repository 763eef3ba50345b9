/** Records the unsupported system calls of one simulated test. */

import { BadInput, Undecided } from '#packages/core/errors';
import type { VirtualProcess } from '../../sim/runtime/kernel/process.ts';
import {
  describeNeed,
  quotesError,
  type UnsupportedCall,
} from '../../sim/runtime/kernel/unsupported-call.ts';
import type { RunControl } from '../execute/control.ts';
import { remarkIntervalNs, unsupportedRemark } from '../rules/unsupported-calls.ts';

type Latest = UnsupportedCall & { readonly timeNs: number };

export class UnsupportedCalls {
  readonly #byProcess = new Map<VirtualProcess, Map<string, Latest>>();

  record(control: RunControl, process: VirtualProcess, failed: UnsupportedCall): void {
    const { node, call, code } = failed;
    const own = this.#byProcess.get(process) ?? new Map<string, Latest>();
    const timeNs = process.simulation.timeline.nowNs();
    if (timeNs < (own.get(call)?.timeNs ?? -Infinity) + remarkIntervalNs) return;
    this.#byProcess.set(process, own.set(call, { ...failed, timeNs }));
    // A command that has run beside a node says nothing about the node's own failures.
    if (!process.isAuxiliary) control.remark({ f: unsupportedRemark, node, value: { call, code } });
  }

  /**
   * A test that ends without a history is inconclusive, and no mistake of the user, if a node, a
   * client program or a command may have given up at one of the calls.
   */
  explain(error: unknown): unknown {
    if (!(error instanceof BadInput)) return error;
    const calls = [...this.#byProcess].flatMap(([process, own]) =>
      [...own.values()].filter((one) => process.hasFailed || quotesError(error.message, one)),
    );
    return calls.length === 0 ? error : new Undecided(`${error.message}\n${describeNeed(calls)}.`);
  }
}
