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
  eventLog: 'events.html',
  /** Of a real run in which data directories disappeared. */
  removed: 'removed.json',
  /** Of a run that stalled. */
  threads: 'threads.jsonl',
  junit: 'junit.xml',
  summary: 'summary.md',
} as const;
