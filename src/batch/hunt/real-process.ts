/**
 * Runs a real test in a process of its own. Clusters that run in parallel cannot share a process:
 * checking one history would block the clients and proxies of the others.
 */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { HarnessFailure } from '#packages/core/errors';
import { fromSentError, type SentError } from '../../run/execute/sent-error.ts';
import { failToStart } from '../../run/execute/start-failure.ts';
import { revealed } from '../../run/spec/credentials.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { RealOptions, RealOutcome } from './run-real.ts';

/** The message that asks a child process to run one real test. */
export interface RealJob {
  readonly spec: TestSpec;
  readonly options: Omit<RealOptions, 'signal' | 'words'>;
}

/** The child process's response to a `RealJob`. */
export type RealReply =
  | { readonly outcome: RealOutcome | undefined }
  | { readonly error: SentError; readonly isStartFailure: boolean };

/** Calls `runReal` in a child process, and settles once that has exited. */
export async function runRealInProcess(
  spec: TestSpec,
  { signal, ...options }: Omit<RealOptions, 'words'>,
): Promise<RealOutcome | undefined> {
  const isAborted = (): boolean => signal?.aborted === true;
  if (isAborted()) return undefined;
  const job: RealJob = { spec: { ...spec, systemOptions: revealed(spec) }, options };
  const child = fork(fileURLToPath(import.meta.resolve('#src/batch/hunt/real-process-main')), {
    execArgv: [],
    serialization: 'advanced',
    // The child's output goes to standard error, because standard output is reserved for `--json`.
    stdio: ['ignore', 2, 2, 'ipc'],
  });
  const replies: RealReply[] = [];
  child.on('message', (reply: RealReply) => replies.push(reply));
  // An error in sending is ignored, because the exit of the process is reported below.
  const send = (message: RealJob | 'abort'): unknown => child.send(message, () => undefined);
  const abort = (): unknown => send('abort');
  send(job);
  signal?.addEventListener('abort', abort);
  const [code, killedBy] = await once(child, 'close').finally(() =>
    signal?.removeEventListener('abort', abort),
  );
  const [reply] = replies;
  if (reply !== undefined && 'error' in reply) {
    const error = fromSentError(reply.error);
    return reply.isStartFailure ? failToStart(error) : Promise.reject(error);
  }
  if (reply?.outcome !== undefined || isAborted()) return reply?.outcome;
  throw new HarnessFailure(
    `the process of seed ${spec.seed} exited without a result (${killedBy ?? `code ${code}`})`,
  );
}
