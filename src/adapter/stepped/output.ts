/**
 * What the processes of one simulated test have printed or asserted, and the logs to which it
 * belongs.
 */

import { type Assertion, type AssertionLog, keepFirst } from '#checkers/assertions';
import { SimLog } from '../../sim/runtime/node-log.ts';
import { steppedMachine } from '../../system-kind/simulated-system.ts';
import { isClientName } from './clients/contract.ts';
import type { Printed } from './output-marks.ts';

const keptCharacters = 1_000_000;

export interface OutputParts {
  readonly logOf: (node: string) => SimLog;
  readonly nowNs: () => number;
  readonly assertions: AssertionLog;
  /** Whether what a node prints as it starts may come from its crashed incarnation. */
  readonly hasUnmarkedCleanup?: boolean;
}

export class ProgramOutput {
  /** The end of all output, for `program.log`. */
  text = '';
  /** Whether any process has responded. Until then, a failure says nothing about the algorithm. */
  hasResponded = false;
  /** The lines whose node is unknown, if there are any. */
  sharedLog: SimLog | undefined;
  readonly #parts: OutputParts;

  constructor(parts: OutputParts) {
    this.#parts = parts;
  }

  get hasUnmarkedCleanup(): boolean {
    return this.#parts.hasUnmarkedCleanup ?? false;
  }

  append(text: string): void {
    this.text += text;
    if (this.text.length > 2 * keptCharacters) this.text = this.text.slice(-keptCharacters);
  }

  /** `node` is undefined if several may have evaluated it. */
  assert(node: string | undefined, assertion: Assertion): void {
    const { assertions, nowNs } = this.#parts;
    keepFirst(assertions, { assertion, node: node ?? steppedMachine, atMs: nowNs() / 1e6 });
  }

  /**
   * Printed lines give no events or triggers, so that printing does not change a run. Clients share
   * the program's log.
   */
  log({ node: source, text }: Printed): void {
    const { logOf, nowNs } = this.#parts;
    const node = isClientName(source) ? undefined : source;
    if (node === undefined) this.sharedLog ??= new SimLog(() => ({ timeNs: 0, text: '' }));
    const log = node === undefined ? this.sharedLog : logOf(node);
    log?.append(text.endsWith('\n') ? text : `${text}\n`, nowNs());
  }
}
