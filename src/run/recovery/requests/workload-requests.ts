/** Derives probes from the operations of a finished workload. */

import type { Outcome } from '#packages/core/client/connection';
import { timeoutTag } from '#packages/core/client/connection';
import type { Completion, History, Invocation, Operation } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { isAbort, isUnsupportedCas } from '#packages/core/history/refusal';
import { responderOf } from '#packages/core/history/responders';
import { errorShape } from '#packages/core/metrics/client-errors';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { Marker } from '#workloads/native';
import type { Workload } from '#workloads/workload';
import { systems } from '../../../systems/index.ts';
import { workloadOf } from '../../folder/recorded.ts';
import { alwaysWrites } from '../../rules/activity.ts';
import type { TestSpec } from '../../spec/spec.ts';
import { isNoOp, isServed, type Streak } from '../failing-operations.ts';
import type { Probe } from '../retry.ts';
import { decisionsIn, type FinalRead, finalReadsIn } from './final-state.ts';

const isAcknowledged = ({ completion }: Pair): boolean => completion?.type === 'ok';

type Accepts = (completion: Completion, outcome: Outcome) => boolean;

/** A workload may turn a valid response, such as "seat taken", into a `fail`. */
const isResponse: Accepts = (completion, outcome) => outcome.kind === 'ok' || isServed(completion);

const isResponseOrAbort: Accepts = (completion, outcome) =>
  isResponse(completion, outcome) || isAbort(completion);

const invocationOf = ({ invoke: { f, key, value } }: Pair): Invocation =>
  key === undefined ? { f, value } : { f, key, value };

export class WorkloadRequests {
  readonly #run: { readonly spec: TestSpec; readonly workload: Workload<unknown> };
  readonly #history: History;
  readonly #isWriteOnce: boolean;
  #pairs: readonly Pair[] | undefined;
  #finalReads: readonly FinalRead[] | undefined;
  /** The writes that probes have sent to the workload's keys. */
  readonly #sent: Invocation[] = [];

  constructor(spec: TestSpec, workload: Workload<unknown>, history: History, isWriteOnce = false) {
    this.#isWriteOnce = isWriteOnce;
    this.#run = { spec, workload };
    this.#history = history;
  }

  get #all(): readonly Pair[] {
    this.#pairs ??= pairs(this.#history);
    return this.#pairs;
  }

  finalReads(mayBeStale: boolean): readonly FinalRead[] {
    this.#finalReads ??= this.#isWriteOnce
      ? decisionsIn(this.#all)
      : finalReadsIn(this.#history, this.#run.spec.workload, mayBeStale, this.#sent);
    return this.#finalReads;
  }

  /** The workload's reads, or its plain writes. */
  operations(isRead: boolean): readonly Pair[] {
    const [write] = this.#run.workload.repeatableWrites ?? [];
    return this.#all.filter(({ invoke }) =>
      isReadOnly(invoke) ? isRead : !isRead && invoke.f === write,
    );
  }

  /** The last of them that succeeded, at this node or at any. */
  lastAcknowledged(isRead: boolean, node?: string): Pair | undefined {
    return this.operations(isRead).findLast(
      (pair) => isAcknowledged(pair) && (node === undefined || responderOf(pair) === node),
    );
  }

  /** One of the workload's registers, for a system without a key for probes. */
  register(): Marker<unknown> | undefined {
    const { workload } = this.#run;
    const { f, key, value } = this.lastAcknowledged(false)?.invoke ?? {};
    const isRegister = f === 'write' && key !== undefined && typeof value === 'number';
    if (!isRegister || this.lastAcknowledged(true)?.invoke.f !== 'read') return undefined;
    const read = { f: 'read', key, value: null };
    return {
      write: (written) => {
        this.#sent.push({ f, key, value: written });
        return workload.call({ f, key, value: written });
      },
      read: workload.call(read),
      shows: (result, written) =>
        workload.completion(read, { kind: 'ok', result }).value === written,
    };
  }

  /**
   * The requests whose success excuses the failure of this probe, for a system that rejects its
   * key. Undefined if the workload does not need such requests to succeed.
   */
  substitutesFor(request: Invocation): readonly Probe[] | undefined {
    // A node needs no quorum to repeat an old decision.
    if (this.#isWriteOnce) return [];
    const { spec, workload } = this.#run;
    const isRead = isReadOnly(request);
    const alike = this.#all.filter(({ invoke }) => isReadOnly(invoke) === isRead);
    if (alike.length === 0 && !alwaysWrites(spec, workload)) return undefined;
    // Another function, such as a dequeue, may succeed without writing.
    const isAny = isRead || workload.repeatableWrites === undefined;
    const own = alike.findLast(
      (pair) => isAcknowledged(pair) && (isAny || workload.repeatableWrites?.[0] === pair.invoke.f),
    );
    if (own === undefined) return [];
    const isSame = (this.probe(own).request as Partial<Invocation> | undefined)?.f === request.f;
    return isAny || isSame ? [this.probe(own, ({ type }) => type === 'ok')] : [];
  }

  probe(
    of: Pair | Invocation,
    accepts: Accepts = isResponse,
    workload = this.#run.workload,
  ): Probe {
    const op = 'invoke' in of ? invocationOf(of) : of;
    return {
      request: workload.call(op),
      onSend: () => {
        if (!isReadOnly(op)) this.#sent.push(op);
      },
      errorOf: (outcome) => {
        const completion = workload.completion(op, outcome);
        const isOptional = isUnsupportedCas({ ...completion, f: op.f });
        return isOptional || accepts(completion, outcome)
          ? undefined
          : (completion.error ?? completion.type);
      },
    };
  }

  /** The requests of which one must succeed to end a streak of failures. */
  probesFor({ first, last, lastAcknowledged }: Streak): readonly Probe[] {
    const { repeatableWrites } = this.#run.workload;
    if (repeatableWrites === undefined) {
      // Another error than before may reject the duplicate.
      const before = errorShape(last.completion?.error ?? '');
      const accepts: Accepts = (completion, outcome) =>
        isResponseOrAbort(completion, outcome) || errorShape(completion.error ?? '') !== before;
      return [this.probe(last, accepts)];
    }
    // A client may report the failed condition of a write as an abort.
    const accepts = last.invoke.f === repeatableWrites[0] ? isResponse : isResponseOrAbort;
    const writes: Accepts = (completion, outcome) =>
      accepts(completion, outcome) && !isNoOp(completion);
    // A system that limits its values rejects the others. One that never responds has lost them.
    let isAnswered = false;
    const again: Accepts = (completion, outcome) => {
      isAnswered = completion.error?.includes(timeoutTag) !== true;
      return accepts(completion, outcome);
    };
    const substitutes: Accepts = (completion, outcome) =>
      isAnswered && isResponse(completion, outcome);
    const own = [this.probe(last, again), this.probe(lastAcknowledged ?? first, writes)];
    return [...own, ...this.#withPlainValue(last, substitutes)];
  }

  /**
   * A system may reject large or odd values, unless it declares that it stores strings or has
   * accepted others of the same size.
   */
  #withPlainValue(write: Pair, accepts: Accepts): readonly Probe[] {
    const { spec } = this.#run;
    const { valueSize, paddedShare, ...workloadOptions } = spec.workloadOptions;
    const isAccepted = (op: Operation): boolean =>
      op.type === 'ok' && op.f === write.invoke.f && !isReadOnly(op);
    const mayBeRejected =
      valueSize === undefined
        ? spec.oddValues === true
        : paddedShare !== undefined || !this.#history.some(isAccepted);
    if (!mayBeRejected || systems.get(spec.system)?.values === 'strings') return [];
    const plain = workloadOf({ spec: { ...spec, workloadOptions, oddValues: false } });
    return [{ ...this.probe(write, accepts, plain), isSubstitute: true }];
  }
}
