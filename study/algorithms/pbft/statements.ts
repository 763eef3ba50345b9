/**
 * Signs statements and verifies certificates. A certificate is a quorum of signatures from distinct
 * replicas.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type { Signatures } from '../../../src/builtin/consensus/signatures.ts';
import type {
  Batch,
  Checkpoint,
  Commit,
  NewView,
  Order,
  PrePrepare,
  Prepared,
  Snapshot,
  Statement,
  ViewChange,
} from './messages.ts';
import { firstView, primaryOf } from './quorums.ts';

/** The context needed to verify a certificate. */
export interface Verifier {
  readonly members: readonly NodeId[];
  readonly quorum: number;
  readonly keys: Signatures;
}

type Without<Whole> = Whole extends unknown ? Omit<Whole, 'by' | 'signature'> : never;
export type Unsigned = Without<Statement>;

const signatures = (statements: readonly { readonly signature: string }[]): string =>
  statements.map(({ signature }) => signature).join(' ');

/** The text to sign. Nested statements are represented by their signatures. */
export function textOf(statement: Unsigned): string {
  const { kind } = statement;
  switch (kind) {
    case 'checkpoint':
      return `${kind} ${statement.sequence} ${statement.digest}`;
    case 'viewChange': {
      const { view, stable, proof, prepared } = statement;
      const parts = prepared.map((one) => signatures([one.prePrepare, ...one.prepares]));
      return `${kind} ${view} ${stable} ${signatures(proof)}; ${parts.join('; ')}`;
    }
    case 'newView':
      return `${kind} ${statement.view} ${signatures(statement.viewChanges)}; ${signatures(statement.orders)}`;
    case 'prePrepare':
    case 'prepare':
    case 'commit':
      return `${kind} ${statement.view} ${statement.sequence} ${statement.digest}`;
  }
}

export const signedBy = <T extends Unsigned>(
  keys: Signatures,
  by: NodeId,
  statement: T,
): T & { readonly by: NodeId; readonly signature: string } => ({
  ...statement,
  by,
  signature: keys.sign(textOf(statement)),
});

export const digestOf = (keys: Signatures, batch: Batch): string =>
  keys.digest(
    batch
      .map(({ signed: { client, number, signature } }) => `${client} ${number} ${signature}`)
      .join('\n'),
  );

/** Whether the statement has a valid signature of a member. */
export const hasValidSignature = ({ members, keys }: Verifier, statement: Statement): boolean =>
  members.includes(statement.by) && keys.isBy(statement.by, textOf(statement), statement.signature);

/**
 * Whether enough distinct members signed these. The length is capped, because duplicates could make
 * a message that embeds them too large to send.
 */
const areGenuine = (judge: Verifier, statements: readonly Statement[], least: number): boolean =>
  new Set(statements.map(({ by }) => by)).size >= least &&
  statements.length <= judge.members.length &&
  statements.every((statement) => hasValidSignature(judge, statement));

export const isSameOrder = (a: Order, b: Order): boolean =>
  a.view === b.view && a.sequence === b.sequence && a.digest === b.digest;

/** Verifies a checkpoint certificate. */
export const isStableProof = (judge: Verifier, proof: readonly Checkpoint[]): boolean =>
  proof.every(
    ({ kind, sequence, digest }) =>
      kind === 'checkpoint' && sequence === proof[0]?.sequence && digest === proof[0].digest,
  ) && areGenuine(judge, proof, judge.quorum);

/** Verifies a state against its checkpoint certificate. */
export const isSnapshot = (judge: Verifier, { sequence, proof, state }: Snapshot): boolean =>
  proof[0]?.sequence === sequence &&
  isStableProof(judge, proof) &&
  proof[0].digest === judge.keys.digest(JSON.stringify(state));

/** Verifies a commit certificate for this digest. */
export const isCommitProof = (
  judge: Verifier,
  commits: readonly Commit[],
  digest: string,
): boolean =>
  commits.every(
    (commit) =>
      commit.kind === 'commit' &&
      commit.digest === digest &&
      isSameOrder(commit, commits[0] ?? commit),
  ) && areGenuine(judge, commits, judge.quorum);

export const isOrder = (judge: Verifier, order: PrePrepare): boolean =>
  order.kind === 'prePrepare' &&
  order.view > 0 &&
  order.by === primaryOf(order.view, judge.members) &&
  hasValidSignature(judge, order);

export const isPreparedProof = (judge: Verifier, { prePrepare, prepares }: Prepared): boolean =>
  isOrder(judge, prePrepare) &&
  prepares.every(
    (prepare) =>
      prepare.kind === 'prepare' &&
      prepare.by !== prePrepare.by &&
      isSameOrder(prepare, prePrepare),
  ) &&
  areGenuine(judge, prepares, judge.quorum - 1);

export function isViewChange(judge: Verifier, change: ViewChange): boolean {
  const { stable, proof, prepared, view } = change;
  const isStable =
    stable === 0
      ? proof.length === 0
      : proof[0]?.sequence === stable && isStableProof(judge, proof);
  return (
    isStable &&
    prepared.every(
      (one, i) =>
        one.prePrepare.view < view &&
        one.prePrepare.sequence > (prepared[i - 1]?.prePrepare.sequence ?? stable) &&
        isPreparedProof(judge, one),
    ) &&
    hasValidSignature(judge, change)
  );
}

/**
 * Derives a new view's pre-prepares (the paper's set O): for each sequence number, the batch
 * prepared in the highest view, or else a null request.
 */
export function ordersFrom(
  keys: Signatures,
  view: number,
  changes: readonly ViewChange[],
): { readonly stable: number; readonly orders: readonly Order[] } {
  const stable = Math.max(...changes.map((change) => change.stable));
  const highest = new Map<number, PrePrepare>();
  let last = stable;
  for (const { prePrepare } of changes.flatMap(({ prepared }) => prepared)) {
    const { sequence } = prePrepare;
    if (sequence <= stable) continue;
    last = Math.max(last, sequence);
    if (prePrepare.view > (highest.get(sequence)?.view ?? 0)) highest.set(sequence, prePrepare);
  }
  const nullDigest = digestOf(keys, []);
  const orders = Array.from({ length: last - stable }, (_, i) => {
    const sequence = stable + i + 1;
    return { view, sequence, digest: highest.get(sequence)?.digest ?? nullDigest };
  });
  return { stable, orders };
}

/**
 * Verifies that a new-view has a quorum of valid view-changes, and exactly the pre-prepares derived
 * from them.
 */
export function isNewView(judge: Verifier, message: NewView): boolean {
  const { view, viewChanges, orders } = message;
  if (view <= firstView || message.by !== primaryOf(view, judge.members)) return false;
  if (!hasValidSignature(judge, message)) return false;
  const wanted = viewChanges.every(
    (change) => change.kind === 'viewChange' && change.view === view && isViewChange(judge, change),
  );
  if (!wanted || !areDistinct(viewChanges, judge.quorum)) return false;
  const expected = ordersFrom(judge.keys, view, viewChanges).orders;
  return (
    orders.length === expected.length &&
    expected.every((order, i) => {
      const given = orders[i];
      return given !== undefined && isSameOrder(order, given) && isOrder(judge, given);
    })
  );
}

const areDistinct = (statements: readonly Statement[], least: number): boolean =>
  new Set(statements.map(({ by }) => by)).size >= least;
