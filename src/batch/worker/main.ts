/** A worker thread of hunts, replays and `shrink`. It handles one job at a time. */

import { loadParts } from '../../run/spec/parts.ts';
import { serveJobs } from '../pool.ts';
import { type Job, jobs } from './jobs.ts';

let loaded = '';

serveJobs(async ({ name, args }: Job) => {
  const [first] = args;
  const { systemFile, workloadFile, faultFiles } = 'spec' in first ? first.spec : first;
  const files = { systemFile, workloadFile, faultFiles };
  // The adapters of two repros may have the same name.
  if (loaded !== JSON.stringify(files)) {
    loaded = '';
    await loadParts(files);
    loaded = JSON.stringify(files);
  }
  return Reflect.apply(jobs[name], undefined, args);
});
