/**
 * A hunt starts a thread and up to three simulation processes, and `runTest` starts one for its
 * determinism check. For a small program, these starts cost several times as much as its runs.
 */

import { setImmediate } from 'node:timers/promises';
import { jobs } from '#src/batch/worker/jobs';
import { Workers } from '#src/batch/worker/workers';
import { SimWorker } from '#src/run/programs/worker';
import { loadParts } from '#src/run/spec/parts';

type Queue = <T>(task: () => Promise<T>) => Promise<T>;

function serialQueue(): Queue {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(() => setImmediate()).then(task);
    last = result.catch(() => undefined);
    return result;
  };
}

/** Unlike `mock` of `node:test`, this does not keep every result in memory. */
function override(owner: DisposableStack, target: object, name: string, value: unknown): void {
  const original = Object.getOwnPropertyDescriptor(target, name) as PropertyDescriptor;
  Object.defineProperty(target, name, { value });
  owner.defer(() => Object.defineProperty(target, name, original));
}

function shareProcess(owner: DisposableStack): void {
  const run = Reflect.get(SimWorker.prototype, 'run');
  const enqueue = serialQueue();
  let warm: SimWorker | undefined;
  function discard(): void {
    warm?.[Symbol.dispose]();
    warm = undefined;
  }
  async function runWarm(args: Parameters<SimWorker['run']>): ReturnType<SimWorker['run']> {
    if (warm?.cwd !== process.cwd()) discard();
    warm ??= new SimWorker({ isShortLived: true });
    let result: Awaited<ReturnType<SimWorker['run']>>;
    try {
      result = await run.apply(warm, args);
    } finally {
      if (result === undefined) discard();
    }
    return result ?? runWarm(args);
  }
  override(owner, SimWorker.prototype, 'run', function (...args) {
    this[Symbol.dispose]();
    return enqueue(() => runWarm(args));
  });
  // Otherwise each run would replace the worker that the previous one has stopped.
  override(owner, SimWorker.prototype, 'isAlive', true);
  owner.defer(discard);
}

/**
 * Runs the hunts and replays of a suite in its own thread, and all simulations in one process. Not
 * for tests of workers, interruptions, checkpoints or determinism across processes.
 */
export function useWarmWorker(): void {
  const owner = new DisposableStack();
  const enqueue = serialQueue();
  let loaded = '';
  before(() => {
    shareProcess(owner);
    override(owner, Workers.prototype, 'call', (name, ...given) => {
      const args = structuredClone(given);
      return enqueue(async () => {
        const { systemFile, workloadFile, faultFiles } = args[0].spec ?? args[0];
        const files = { systemFile, workloadFile, faultFiles };
        if (loaded !== JSON.stringify(files)) await loadParts(files);
        loaded = JSON.stringify(files);
        return structuredClone(await jobs[name](...args));
      });
    });
  });
  // A hunt may end before its last job.
  afterEach(() => enqueue(async () => undefined));
  after(() => owner.dispose());
}
