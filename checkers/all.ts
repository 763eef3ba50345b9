/** The registry of history checkers: one line each, with its factory and its `CheckerKind`. */

export { ackQueue, ackQueueKind } from './ack-queue/ack-queue.ts';
export { agreement, agreementKind } from './agreement.ts';
export { bank, bankKind } from './bank/bank.ts';
export { causal, causalKind } from './causal/causal.ts';
export { counter, counterKind } from './counter.ts';
export { eventual, eventualKind } from './eventual/eventual.ts';
export { linearizable, linearizableKind } from './linearizable/linearizable.ts';
export { listAppend, listAppendKind } from './list-append.ts';
export { lock, lockKind } from './lock.ts';
export { log, logKind } from './log/log.ts';
export { longFork, longForkKind } from './long-fork.ts';
export { monotonic, monotonicKind } from './monotonic.ts';
export { predicate, predicateKind } from './predicate/predicate.ts';
export { refusals, refusalsKind } from './refusals.ts';
export { rwRegister, rwRegisterKind } from './rw-register.ts';
export { sequential, sequentialKind } from './sequential.ts';
export { setFull, setFullKind } from './set-full.ts';
export { totalQueue, totalQueueKind } from './total-queue.ts';
export { uniqueIds, uniqueIdsKind } from './unique-ids.ts';
export { watch, watchKind } from './watch/watch.ts';
