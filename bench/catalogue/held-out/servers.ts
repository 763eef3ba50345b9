/** Public bugs of Raft implementations, rebuilt in a server. No search is tuned on them. */

import { bugsInTinyraft } from '../tinyraft.ts';

export const heldOutServerBugs = bugsInTinyraft('held-out-servers', []);
