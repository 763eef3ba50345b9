/**
 * What a node of any system reports about itself. Fields that a system does not report are omitted.
 */

/** What a node has sent to its peers, by the type of the message. */
export type SentByType = Readonly<Record<string, readonly [messages: number, bytes: number]>>;

/** Counted since the process started, for the cost of an operation. */
export interface NodeCounters {
  readonly messagesSent?: number;
  readonly bytesSent: number;
  readonly sentByType?: SentByType;
  readonly fsyncs: number;
  readonly bytesPersisted: number;
}

export interface NodeStatus {
  readonly node: string;
  readonly role: 'leader' | 'candidate' | 'follower';
  readonly term: number;
  readonly pid?: number | undefined;
  readonly leader?: string | undefined;
  /** The number of log entries that the node knows to be committed. */
  readonly commitIndex?: number | undefined;
  /** The interval of a stepped node's ticks, until it sets a timer of its own. */
  readonly tickMs?: number | undefined;
  readonly counters?: NodeCounters | undefined;
}
