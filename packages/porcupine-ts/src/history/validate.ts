/**
 * Refuses a history that no run could have recorded, and names the offending line. A checker's
 * verdict on it would be meaningless.
 */

import { isDeepStrictEqual } from 'node:util';
import type { History, Operation } from './operation.ts';
import {
  badOperation,
  type Complaint,
  describeOperation,
  otherLine,
  type Source,
  show,
} from './source.ts';

/** The state of one client process during validation. */
interface ProcessState {
  /** Its pending invocation. */
  open: Operation | undefined;
  /** Its last `info`: the operation may still happen, whatever the process does next. */
  lastIndeterminate: Operation | undefined;
}

/**
 * Checks that each operation can follow those before it. Nemesis events need only be in time order.
 *
 * Throws BadInput for the first operation that cannot follow those before it; it names the file,
 * the line, the operation and what is allowed.
 */
export function validateHistory(history: History, source: Source = { file: 'history' }): void {
  const processes = new Map<number, ProcessState>();
  let before: Operation | undefined;
  for (const op of history) {
    const complaint = timeComplaint(op, before) ?? processComplaint(op, processes, source);
    if (complaint !== undefined) throw badOperation(source, op, complaint);
    before = op;
  }
}

function timeComplaint(op: Operation, before: Operation | undefined): Complaint | undefined {
  if (before === undefined || op.time >= before.time) return undefined;
  return {
    problem: `time goes backwards, from ${before.time} to ${op.time} ns`,
    allowed: 'operations in the order in which they happened, on one clock that never goes back',
  };
}

function processComplaint(
  op: Operation,
  processes: Map<number, ProcessState>,
  source: Source,
): Complaint | undefined {
  if (op.process === 'nemesis') return undefined;
  let state = processes.get(op.process);
  if (state === undefined) {
    state = { open: undefined, lastIndeterminate: undefined };
    processes.set(op.process, state);
  }
  if (op.type === 'invoke') {
    const complaint = invocationComplaint(state, source);
    state.open = op;
    return complaint;
  }
  const { open } = state;
  if (open === undefined) return orphanComplaint(state, source);
  state.open = undefined;
  if (op.type === 'info') state.lastIndeterminate = op;
  return mismatch(open, op, source);
}

/** `the invoke read by process 3 on line 7`. */
function describeWithLine(op: Operation, source: Source): string {
  const line = source.lines?.[op.index];
  return `${describeOperation(op)}, ${line === undefined ? `operation ${op.index}` : otherLine(source, line)}`;
}

function invocationComplaint(state: ProcessState, source: Source): Complaint | undefined {
  if (state.open !== undefined) {
    return {
      problem: `invoked while an earlier one is open (${describeWithLine(state.open, source)})`,
      allowed:
        'one operation at a time per process: complete it first, or use another process number',
    };
  }
  return undefined;
}

function orphanComplaint(state: ProcessState, source: Source): Complaint {
  const why =
    state.lastIndeterminate === undefined
      ? ''
      : `; its previous operation ended with ${describeWithLine(state.lastIndeterminate, source)}`;
  return {
    problem: `a completion without an invocation${why}`,
    allowed: 'ok, fail or info only after an invoke of the same process, once each',
  };
}

/** Checks that a completion matches its invocation. */
function mismatch(invoke: Operation, op: Operation, source: Source): Complaint | undefined {
  // Formatted lazily, since most completions are valid.
  const invocationText = (): string => `the invocation was ${describeWithLine(invoke, source)}`;
  if (op.f !== invoke.f) {
    return {
      problem: `completes another function: ${invocationText()}`,
      allowed: `f ${show(invoke.f)}`,
    };
  }
  // The key of a completion without one is that of its invocation.
  if (op.key !== undefined && op.key !== invoke.key) {
    return {
      problem: `completes another key: ${invocationText()}`,
      allowed: invoke.key === undefined ? 'no key' : `key ${show(invoke.key)}, or none`,
    };
  }
  if (op.type !== 'ok' || op.value === undefined || op.value === null) return undefined;
  return repeatsItsArgument.has(op.f) && !isDeepStrictEqual(op.value, invoke.value)
    ? {
        problem: `says that it did something else: ${invocationText()}`,
        allowed: `value ${show(invoke.value)}, or none`,
      }
    : transactionMismatch(invoke, op, invocationText);
}

/** Functions without a result, whose completion can only echo the argument. */
const repeatsItsArgument: ReadonlySet<string> = new Set(['write', 'cas', 'put']);

const reads: ReadonlySet<unknown> = new Set(['r', 'read']);

/** A completed transaction must equal its invocation, with the reads filled in. */
function transactionMismatch(
  invoke: Operation,
  op: Operation,
  invocationText: () => string,
): Complaint | undefined {
  if (op.f !== 'txn' || !Array.isArray(op.value) || !Array.isArray(invoke.value)) return undefined;
  const done: readonly unknown[] = op.value;
  const wanted: readonly unknown[] = invoke.value;
  const same = done.length === wanted.length && done.every((step, i) => fits(step, wanted[i]));
  if (same) return undefined;
  return {
    problem: `a transaction that differs from its invocation: ${invocationText()}`,
    allowed: 'the same steps in the same order, with the results of reads filled in',
  };
}

function fits(done: unknown, wanted: unknown): boolean {
  if (!Array.isArray(done) || !Array.isArray(wanted)) return false;
  const [f]: readonly unknown[] = wanted;
  // A `send` gains its offset, and a `poll` its whole result.
  if (f === 'poll') return done[0] === f;
  if (done[0] === f && done[1] === wanted[1] && done.length === 3 && wanted.length === 3) {
    if (done[2] === wanted[2] || reads.has(f)) return true;
  }
  return reads.has(f) || f === 'send'
    ? isDeepStrictEqual(done.slice(0, 2), wanted.slice(0, 2))
    : isDeepStrictEqual(done, wanted);
}
