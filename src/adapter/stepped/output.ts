/** What the processes of one simulated test have printed, and the logs to which it belongs. */

import { SimLog } from '../../sim/runtime/node-log.ts';
import type { Printed } from './output-marks.ts';

const keptCharacters = 1_000_000;

export interface OutputParts {
  readonly logOf: (node: string) => SimLog;
  readonly nowNs: () => number;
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

  /** Printed lines give no events or triggers, so that printing does not change a run. */
  log({ node, text }: Printed): void {
    const { logOf, nowNs } = this.#parts;
    if (node === undefined) this.sharedLog ??= new SimLog(() => ({ timeNs: 0, text: '' }));
    const log = node === undefined ? this.sharedLog : logOf(node);
    log?.append(text.endsWith('\n') ? text : `${text}\n`, nowNs());
  }
}
