/**
 * The entry point of the child process that runs one real test of a parallel hunt. It stops its
 * cluster if it receives a signal, or if its parent exits.
 */

import { HarnessFailure, Interrupted, Undecided } from '#packages/core/errors';
import { skipBuilds } from '../../adapter/build.ts';
import { skipGlueNotices } from '../../adapter/sdk/notice.ts';
import { toSentError } from '../../run/execute/sent-error.ts';
import { isStartFailure } from '../../run/execute/start-failure.ts';
import type { RealJob, RealReply } from './real-process.ts';
import { runReal } from './run-real.ts';

skipBuilds();
skipGlueNotices();

const stopped = new AbortController();
const stop = (): void => stopped.abort(new Interrupted('the hunt was stopped'));

async function replyTo({ spec, options }: RealJob): Promise<RealReply> {
  try {
    return { outcome: await runReal(spec, { ...options, signal: stopped.signal }) };
  } catch (error) {
    const isExplained = error instanceof HarnessFailure && !(error instanceof Undecided);
    const sent = toSentError(isExplained ? error.message : error, `seed ${spec.seed}`);
    return { error: sent, isStartFailure: isStartFailure(error) };
  }
}

for (const event of ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect']) process.on(event, stop);

process.on('message', (message: RealJob | 'abort') => {
  if (message === 'abort') return stop();
  // The exit is explicit, because a client driver may have left handles open.
  void replyTo(message).then((reply) => process.send?.(reply, () => process.exit()));
});
