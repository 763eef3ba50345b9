/** What was observed of each node's state, as changes over time. An omitted field is unknown. */

export interface LogEntry {
  /** Or the slot. */
  readonly index: number;
  /** Raft's term, which identifies an entry. */
  readonly term?: number | undefined;
  /** The ballot of a Paxos acceptance, which may differ between nodes. */
  readonly ballot?: string | undefined;
  /** Equal for equal commands. */
  readonly checksum?: string | undefined;
  /** The start of the command. */
  readonly text?: string | undefined;
  /** What the node logged for this index, which cannot be compared with a checksum. */
  readonly logged?: string | undefined;
  /** The node has decided or applied it. */
  readonly isDecided?: boolean;
}

export interface Observation {
  /** One of several consensus groups in a process. */
  readonly group?: string | undefined;
  /** A new process has started. */
  readonly isStart?: boolean;
  readonly role?: string | undefined;
  /** Or the ballot. */
  readonly term?: string | undefined;
  readonly vote?: string | undefined;
  readonly commit?: number | undefined;
  /** The commit index in its own appends, which is outdated once it follows. */
  readonly sentCommit?: number | undefined;
  /** The leader's commit index, as far as the node has acknowledged those entries. */
  readonly toldCommit?: number | undefined;
  readonly applied?: number | undefined;
  /** The last index of the log, after a truncation or a recovery. */
  readonly endsAt?: number;
  /** A snapshot has replaced the log up to this index, which is null if unknown. */
  readonly snapshot?: number | null;
  readonly entries?: readonly LogEntry[];
  /** The append that it has just rejected, in words. Empty once it accepts one. */
  readonly rejected?: string;
  /**
   * Of a built-in node, which has no files: the numbers of its last write and last synced write.
   */
  readonly written?: number;
  readonly synced?: number;
}

export interface StateChange extends Observation {
  readonly timeMs: number;
  readonly node: string;
}

export interface NodeStates {
  /** In order of time. */
  readonly changes: readonly StateChange[];
  /** Of a long run: outside this interval, only roles, terms and votes are kept. */
  readonly fromMs?: number;
  readonly toMs?: number;
  /** What is missing and why, one sentence each. */
  readonly gaps: readonly string[];
}
