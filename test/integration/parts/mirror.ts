/** A fixture system: Raft under another name, with a custom flag. */

import { raft } from '#src/builtin/consensus/raft/index';
import { ownSystem } from '#src/builtin/own';
import type { SystemKind } from '#src/system-kind/system';

export const mirror: SystemKind = {
  ...ownSystem(raft),
  name: 'mirror',
  summary: 'looks like Raft',
  flags: [{ flag: '--dim', description: 'has little light', sets: { preVote: false } }],
};
