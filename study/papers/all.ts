/** The published measurements that can be repeated, a line each. */

export { caspaxosWan } from './experiments/caspaxos-wan.ts';
export { cloudflare2020 } from './experiments/cloudflare-2020.ts';
export { electionTimeouts } from './experiments/election-timeouts.ts';
export { electionWan } from './experiments/election-wan.ts';
export { lostEntries } from './experiments/lost-entries.ts';
export { partialConnectivity } from './experiments/partial-connectivity.ts';
export { paxosVsRaft } from './experiments/paxos-vs-raft.ts';
export { raftLiveness } from './experiments/raft-liveness.ts';
export { reconfiguration } from './experiments/reconfiguration.ts';
