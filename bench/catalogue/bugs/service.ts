/** Bugs between a key-value service and its own client. Its Raft is correct. */

import { bugsIn, type Edit, type Program } from '../edited.ts';
import { chunkedRaft } from './chunked-raft.ts';

export const service: Program = {
  title: 'a service with its own client',
  part: 'stepped',
  adapter: 'bench/catalogue/nodes/service.yaml',
  sources: [...chunkedRaft.sources, 'bench/catalogue/nodes/service.ts'],
};

/** Each entry names its request, so that the evidence can follow that. */
const design: readonly Edit[] = [["?? id ?? ''}`", '$&, request?.id']];

const shared = { design, cpuSeconds: 30 };

export const serviceBugs = bugsIn(service, [
  {
    name: 'retry-applied-twice',
    defect: 'a session rejects earlier requests, but executes its latest one again',
    ...shared,
    edits: [['call.number <= last.number', 'call.number < last.number']],
  },
  {
    name: 'late-request-lowers-session',
    defect: "a late request is not executed, but lowers its session's number",
    ...shared,
    edits: [['if (!isRepeated) this.sessions.set', 'this.sessions.set']],
  },
  {
    name: 'snapshot-omits-sessions',
    defect: 'a snapshot has the values, but not the sessions',
    ...shared,
    edits: [[", ['sessions', JSON.stringify([...this.sessions])]", '']],
  },
]);
