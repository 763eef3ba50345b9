/** One interface over Node's worker threads and browsers' web workers. */

import type { FromThread, ToThread } from './messages.ts';

/** The subset of a web worker that is used. Its script must be `porcupine-ts/worker`. */
export interface WorkerLike {
  postMessage(message: unknown): void;
  terminate(): void;
  addEventListener(
    type: 'message' | 'error' | 'messageerror',
    listener: (event: { readonly data?: unknown; readonly message?: string }) => void,
  ): void;
}

export interface RunningThread {
  post(message: ToThread): void;
  /** Stops the thread immediately. */
  terminate(): Promise<void>;
}

export interface Listener {
  message(message: FromThread): void;
  /** The thread has failed or exited; no more messages follow. */
  died(error: Error): void;
}

const nodeModule = <Name extends 'worker_threads' | 'os'>(name: Name) =>
  // Not an import, which browser bundlers would try to resolve. In a browser, `process` is missing
  // or a stub.
  typeof process === 'object' ? process.getBuiltinModule?.(name) : undefined;

export function parallelism(): number {
  const cores = nodeModule('os')?.availableParallelism();
  return Math.max(1, cores ?? globalThis.navigator?.hardwareConcurrency ?? 1);
}

const asError = (error: unknown): Error =>
  error instanceof Error ? error : new Error(String(error));

/** Node options that specify the main script, which workers reject. */
const isEntryOption = (option: string): boolean =>
  /^(--input-type|--eval|-e|--print|-p)\b/.test(option);

function startInNode(
  { Worker }: typeof import('node:worker_threads'),
  listener: Listener,
): RunningThread {
  // TypeScript in the repository, JavaScript in the published package.
  const script = new URL(
    import.meta.url.endsWith('.ts') ? './thread.ts' : './thread.js',
    import.meta.url,
  );
  const isPlain = !process.execArgv.some(isEntryOption);
  const worker = new Worker(script, isPlain ? {} : { execArgv: [] });
  worker.on('message', (message: FromThread) => listener.message(message));
  worker.on('error', (error: unknown) => listener.died(asError(error)));
  worker.on('messageerror', (error) => listener.died(error));
  worker.on('exit', (code) => {
    listener.died(new Error(`a worker thread exited unexpectedly, with exit code ${code}`));
  });
  return {
    post: (message) => worker.postMessage(message),
    terminate: async () => {
      await worker.terminate();
    },
  };
}

/** The browser's global. */
declare const Worker: new (script: URL, options: { readonly type: 'module' }) => WorkerLike;

function webWorker(): WorkerLike {
  try {
    // Bundlers recognize exactly this expression.
    return new Worker(new URL('./thread.js', import.meta.url), { type: 'module' });
  } catch (cause) {
    throw new Error(
      'the script of the worker cannot be found from here, as happens when a bundler puts everything into one file. ' +
        "Make a file of its own from `porcupine-ts/worker` and give createWorker: () => new Worker('that file', { type: 'module' })",
      { cause },
    );
  }
}

function startInBrowser(worker: WorkerLike, listener: Listener): RunningThread {
  worker.addEventListener('message', ({ data }) => listener.message(data as FromThread));
  worker.addEventListener('messageerror', () =>
    listener.died(new Error('a message of a worker could not be read')),
  );
  worker.addEventListener('error', ({ message }) =>
    listener.died(
      new Error(
        `a worker failed: ${message ?? 'its script cannot be loaded. createWorker: () => new Worker(...) names another'}`,
      ),
    ),
  );
  return {
    post: (message) => worker.postMessage(message),
    terminate: async () => worker.terminate(),
  };
}

/** `createWorker` is for browsers whose bundler has moved the script. */
export function startThread(
  listener: Listener,
  createWorker: (() => WorkerLike) | undefined,
): RunningThread {
  if (createWorker !== undefined) return startInBrowser(createWorker(), listener);
  const threads = nodeModule('worker_threads');
  if (threads !== undefined) return startInNode(threads, listener);
  return startInBrowser(webWorker(), listener);
}
