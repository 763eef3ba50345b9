/** The registry of algorithms. */

export { casPaxos } from 'dissent-study/algorithms/caspaxos';
export { diskPaxos } from 'dissent-study/algorithms/disk-paxos';
export { omniPaxos } from 'dissent-study/algorithms/omni-paxos';
export { pbft } from 'dissent-study/algorithms/pbft';
export { viewstamped } from 'dissent-study/algorithms/viewstamped';
export { paxos } from './paxos/index.ts';
export { raft } from './raft/index.ts';
export { singleDecree } from './single-decree/index.ts';
