/**
 * The progress of simulated tests that take long. Tests run in many places and threads, so it is
 * broadcast to the whole process, and only the command line listens.
 */

import { cpus, loadavg } from 'node:os';
import { BroadcastChannel } from 'node:worker_threads';
import { duration, grouped, plural } from '#reports/kit/text';

export interface StartProgress {
  readonly virtualMs: number;
  /** The latest log line of any node, after the node's name. */
  readonly lastLine: string | undefined;
}

/** Clients are waiting although no fault is in effect. */
export interface Outage {
  readonly ms: number;
  /** Between nodes. */
  readonly messages: number;
  /** As far as the protocol events show them. */
  readonly candidacies: number;
  /** There are far more candidacies than the election timeout explains. */
  readonly isElectionStorm: boolean;
}

const purposes = {
  trial: 'a trial start, before the first test',
  inference: 'a run that infers the mapping of messages',
  repetition: 'a repetition that checks determinism',
} as const;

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
  readonly outage?: Outage | undefined;
  /** Only for a run that is no test of its own. */
  readonly purpose?: keyof typeof purposes | undefined;
  /** Instead of starting a cluster, the explorer chooses an episode, and then plays it. */
  readonly phase?: 'search' | 'episode' | undefined;
}

/** A stall that further runs have yet to confirm. */
export interface SuspectedStall {
  readonly seed: number;
  readonly stall: string;
}

type Announcement = SlowTest | SuspectedStall | string;

/** The real time until a test's first report, and between two. */
export const slowTestMs = 10_000;

const channelName = 'dissent-slow-tests';

/**
 * Sends a slow test's progress to `printSlowTests`, in whichever thread that runs. A string is
 * advice on the program's build.
 */
export function announceSlowTest(test: Announcement): void {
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

function outageText({ ms, messages, candidacies, isElectionStorm }: Outage): string {
  const unserved = `no operation has succeeded for ${duration(ms)} without a fault`;
  return isElectionStorm
    ? `election storm: ${unserved}, while the nodes started ${grouped(candidacies)} elections`
    : `${unserved}, while the nodes sent ${plural(messages, 'message')}`;
}

/** Continues "the test is". */
export function stateOf(test: SlowTest): string {
  const { realMs, virtualMs, start, workloadMs, busiest, messages, outage, purpose } = test;
  const still = `still simulating after ${duration(realMs)}`;
  const activity = [purpose && purposes[purpose], outage && outageText(outage), test.activity]
    .map((part) => (part === undefined ? '' : ` · ${part}`))
    .join('');
  if (test.phase === 'search') return `still searching after ${duration(realMs)}${activity}`;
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

/** A trial and an inference have a fixed seed, which is not among those of the hunt. */
const subjectOf = ({ seed, purpose }: SlowTest): string =>
  purpose === 'trial' || purpose === 'inference' ? 'the preparation' : `seed ${seed}`;

/** A hunt alone keeps every core busy, so only a load well above that counts. */
const isMachineOverloaded = (): boolean => (loadavg()[0] ?? 0) > 2 * Math.max(1, cpus().length);

/** Receives what any thread announces, until the result is disposed of. */
export function followSlowTests(listener: (test: Announcement) => void): Disposable {
  const channel = new BroadcastChannel(channelName);
  channel.onmessage = (event) => listener((event as { data: Announcement }).data);
  channel.unref();
  return { [Symbol.dispose]: () => channel.close() };
}

/**
 * Prints about one line per `slowTestMs`, however many tests run at once. It prints only the first
 * suspected stall, because a correct node with short timeouts has many.
 */
export function printSlowTests(
  print: (line: string) => void,
  isOverloaded: () => boolean = isMachineOverloaded,
): Disposable {
  let printedMs = Number.NEGATIVE_INFINITY;
  let hasAdvised = false;
  let hasNamedBuild = false;
  let hasNamedStall = false;
  return followSlowTests((test) => {
    if (typeof test === 'string') {
      if (!hasNamedBuild) print(`note: ${test}`);
      hasNamedBuild = true;
      return;
    }
    if ('stall' in test) {
      if (!hasNamedStall)
        print(`possible stall in seed ${test.seed}, which is being repeated: ${test.stall}`);
      hasNamedStall = true;
      return;
    }
    if (performance.now() - printedMs < 0.9 * slowTestMs) return;
    printedMs = performance.now();
    print(`${subjectOf(test)} is ${stateOf(test)}`);
    if (hasAdvised || test.busiest === undefined || test.realMs < (test.virtualMs ?? 0)) return;
    hasAdvised = true;
    print(
      isOverloaded()
        ? 'This machine is overloaded, which slows the simulation.'
        : 'This simulation is slower than real time: --world real may be faster.',
    );
  });
}
