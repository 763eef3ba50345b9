/**
 * Collects what the processes of one simulated test print and assert, and adds the output to the
 * logs of the right nodes.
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
  readonly spool?: string | undefined;
}

export class ProgramOutput {
  /** The tail of all output, which is stored as `program.log`. */
  text = '';
  /** Whether any process has responded. Until then, a failure says nothing about the algorithm. */
  hasResponded = false;
  /** The log of the lines whose node is unknown. It is created with the first such line. */
  sharedLog: SimLog | undefined;
  readonly #parts: OutputParts;

  constructor(parts: OutputParts) {
    this.#parts = parts;
  }

  append(text: string): void {
    this.text += text;
    if (this.text.length > 2 * keptCharacters) this.text = this.text.slice(-keptCharacters);
  }

  /** Records an assertion. `node` is undefined if any of several nodes may have evaluated it. */
  assert(node: string | undefined, assertion: Assertion): void {
    const { assertions, nowNs } = this.#parts;
    keepFirst(assertions, { assertion, node: node ?? steppedMachine, atMs: nowNs() / 1e6 });
  }

  /**
   * Appends printed text to its node's log. The text yields no events or triggers, so that printing
   * never changes a run. The output of clients goes to the shared log.
   */
  log({ node: source, text }: Printed): void {
    const { logOf, nowNs, spool } = this.#parts;
    const node = isClientName(source) ? undefined : source;
    if (node === undefined) this.sharedLog ??= new SimLog(() => ({ timeNs: 0, text: '' }), spool);
    const log = node === undefined ? this.sharedLog : logOf(node);
    log?.append(text.endsWith('\n') ? text : `${text}\n`, nowNs());
  }
}
