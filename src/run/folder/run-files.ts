/** The names of the files in a run folder. */

/** The names of the files in a run folder. */
export const runFiles = {
  spec: 'test.json',
  schedule: 'schedule.json',
  history: 'history.jsonl',
  probes: 'probes.jsonl',
  samples: 'samples.jsonl',
  usage: 'usage.jsonl',
  /** Of a simulated run. */
  traffic: 'traffic.jsonl',
  log: 'run.log',
  results: 'results.json',
  report: 'report.html',
  /** Of a simulated program. */
  events: 'events.jsonl',
  /** A directory that exists only while a program is simulated: see `SpooledList`. */
  spool: 'spool',
  /** Of a real run in which data directories disappeared. */
  removed: 'removed.json',
  /** Of a run that stalled. */
  threads: 'threads.jsonl',
  junit: 'junit.xml',
  summary: 'summary.md',
} as const;

/** The default names of the results directory. The second is for a project that has the first. */
export const storeNames = ['store', 'dissent-store'] as const;
