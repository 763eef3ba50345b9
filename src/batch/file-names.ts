/** The names of the files in the folder of a batch. */

/** The request of a batch, and one line per finished job. */
export const resultsFile = 'results.jsonl';

/** Exists while `dissent resume` runs, which may build for minutes before it reopens the batch. */
export const resumingFile = '.resuming';

/** Of `dissent failover`: what `--json` prints; until all is measured, the systems only. */
export const failoverFile = 'failover.json';

/** Of `dissent sweep`: what `--json` prints. */
export const sweepFile = 'sweep.json';

/** Of `dissent chaos`. */
export const campaignFile = 'campaign.json';

/** Of `dissent isolation`: what `--json` prints. */
export const isolationFile = 'isolation.json';

/** Of `dissent replay DIR`: what `--json` prints. */
export const replayFile = 'replay.json';
