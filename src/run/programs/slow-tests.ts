/**
 * The progress of simulated tests that take long. Tests run in many places and threads, so it is
 * broadcast to the whole process, and only the command line listens.
 */

import { cpus, loadavg } from 'node:os';
import { BroadcastChannel } from 'node:worker_threads';
import { duration, plural } from '#reports/kit/text';

export interface StartProgress {
  readonly virtualMs: number;
  /** The latest log line of any node, after the node's name. */
  readonly lastLine: string | undefined;
}

/** The progress of a simulated test that takes long in real time. */
export interface SlowTest {
  readonly seed: number;
  readonly realMs: number;
  /** On the clock of the history; undefined while the cluster starts. */
  readonly virtualMs: number | undefined;
  /** Only while it starts. */
  readonly start?: StartProgress | undefined;
  readonly workloadMs: number;
  /** The processes that used the most CPU time, with their shares. */
  readonly busiest?: string;
  /** The messages between nodes so far, which the step loop reports instead. */
  readonly messages?: number;
  /** Which node is doing what. */
  readonly activity?: string | undefined;
  /** Instead of starting a cluster, the explorer chooses an episode, and then plays it. */
  readonly phase?: 'search' | 'episode' | undefined;
}

/** The real time until a test's first report, and between two. */
export const slowTestMs = 10_000;

const channelName = 'dissent-slow-tests';

/**
 * Sends a slow test's progress to `printSlowTests`, in whichever thread that runs. A string is
 * advice on the program's build.
 */
export function announceSlowTest(test: SlowTest | string): void {
  const channel = new BroadcastChannel(channelName);
  channel.postMessage(test);
  channel.close();
}

type Progress = (realMs: number) => SlowTest;

/** The calls of `watchTest` that are in effect, innermost last. */
const watchers: { readonly progress: Progress | undefined }[] = [];
let timer: Disposable | undefined;

/** Polls, because a report may become due between two runs. */
function startTimer(): Disposable {
  const startMs = performance.now();
  let dueMs = slowTestMs;
  return setInterval(() => {
    const realMs = performance.now() - startMs;
    const test = realMs >= dueMs && watchers.at(-1)?.progress?.(realMs);
    if (!test) return;
    dueMs = realMs + slowTestMs;
    announceSlowTest(test);
  }, 250).unref();
}

/**
 * Announces the progress of this thread's test until the result is disposed of. A test may consist
 * of many short runs, so nested calls share the clock of the outermost.
 */
export function watchTest(progress?: Progress): Disposable {
  const own = { progress };
  if (watchers.push(own) === 1) timer = startTimer();
  return {
    [Symbol.dispose]() {
      watchers.splice(watchers.indexOf(own), 1);
      if (watchers.length === 0) timer?.[Symbol.dispose]();
    },
  };
}

function describe(test: SlowTest): string {
  const { seed, realMs, virtualMs, start, workloadMs, busiest, messages } = test;
  const still = `seed ${seed} is still simulating after ${duration(realMs)}`;
  const activity = test.activity === undefined ? '' : ` · ${test.activity}`;
  if (test.phase === 'search')
    return `seed ${seed} is still searching after ${duration(realMs)}${activity}`;
  if (test.phase === 'episode')
    return `${still}: at ${duration(start?.virtualMs ?? 0)} of its episode${activity}`;
  const cost = messages === undefined ? `CPU: ${busiest}` : plural(messages, 'message');
  const of = (virtualMs ?? 0) > workloadMs ? '(final phase)' : `of ${duration(workloadMs)}`;
  const where =
    virtualMs === undefined
      ? `starting the cluster, at ${duration(start?.virtualMs ?? 0)}`
      : `at ${duration(virtualMs)} ${of}`;
  const log = start?.lastLine ? ` · ${start.lastLine}` : '';
  return `${still}: ${where} · ${cost}${activity}${log}`;
}

/** A hunt alone keeps every core busy, so only a load well above that counts. */
const isMachineOverloaded = (): boolean => (loadavg()[0] ?? 0) > 2 * Math.max(1, cpus().length);

/** Prints about one line per `slowTestMs`, however many tests run at once. */
export function printSlowTests(
  print: (line: string) => void,
  isOverloaded: () => boolean = isMachineOverloaded,
): Disposable {
  const channel = new BroadcastChannel(channelName);
  let printedMs = Number.NEGATIVE_INFINITY;
  let hasAdvised = false;
  let hasNamedBuild = false;
  channel.onmessage = (event) => {
    const test = (event as { data: SlowTest | string }).data;
    if (typeof test === 'string') {
      if (!hasNamedBuild) print(`note: ${test}`);
      hasNamedBuild = true;
      return;
    }
    if (performance.now() - printedMs < 0.9 * slowTestMs) return;
    printedMs = performance.now();
    print(describe(test));
    if (hasAdvised || test.busiest === undefined || test.realMs < (test.virtualMs ?? 0)) return;
    hasAdvised = true;
    print(
      isOverloaded()
        ? 'This machine is overloaded, which slows the simulation.'
        : 'This simulation is slower than real time: --world real may be faster.',
    );
  };
  channel.unref();
  return { [Symbol.dispose]: () => channel.close() };
}
