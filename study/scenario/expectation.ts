/** The types of a scenario's expectations, which are assertions written as sentences. */

import type { Facts } from '../../src/builtin/consensus/scenario/terms.ts';
import type { AgreementOracle } from './judge.ts';
import type { Envelope, Mailbox } from './mailbox.ts';

export type ReadAnswer =
  | { readonly kind: 'open' }
  | { readonly kind: 'refused' }
  | { readonly kind: 'answered'; readonly value: unknown };

/** The state that expectations can inspect. */
export interface Inspected {
  readonly judge: AgreementOracle;
  readonly mailbox: Mailbox;
  readonly nodes: readonly string[];
  /** The newest read of this key at this node. */
  lastRead(node: string, key: string): ReadAnswer | undefined;
  facts(node: string): Facts;
  health(node: string): 'up' | 'down' | 'stopped';
  waiting(): readonly Envelope[];
  /** The key's value after the node's committed writes. */
  valueAt(node: string, key: string): unknown;
}

export interface ExpectationResult {
  readonly ok: boolean;
  /** A description of the actual state. */
  readonly seen: string;
}

export interface Expectation {
  readonly text: string;
  readonly line: number;
  readonly check: (world: Inspected) => ExpectationResult;
}
