/** What a traced replay records inside stepped nodes, and what a report keeps of it. */

export interface Place {
  readonly file: string;
  readonly line: number;
  readonly function?: string;
}

/** New values as text, by the path of their field. Null: the field no longer exists. */
export type StateChanges = Readonly<Record<string, string | null>>;

/** A change of a node's state, or one of its effects. */
export interface SourceRecord {
  /** The frames of the tested code, innermost first. Empty if the place is unknown. */
  readonly stack: readonly Place[];
  readonly changes?: StateChanges;
  readonly effect?: {
    readonly type: string;
    /** The recipient of a message. */
    readonly to?: string;
    /** The type of a message. */
    readonly label?: string;
    /** The index of an applied entry. */
    readonly index?: number;
    /** Follows the node's name, such as "sent Vote to n2". */
    readonly text: string;
  };
}

/** What one node did for one batch of inputs. */
export interface SourceStep {
  readonly node: string;
  /** Since the start of the run. */
  readonly timeMs: number;
  /** The step begins an incarnation, whose state is empty. */
  readonly isStart: boolean;
  /** If a start also handled messages or requests: how many of its records precede them. */
  readonly startRecords?: number;
  /** The messages among its inputs. */
  readonly received: readonly { readonly from: string; readonly label: string }[];
  readonly records: readonly SourceRecord[];
  /** The first line of each block that ran. */
  readonly blocks: readonly Place[];
}

/** A place that may explain a failure. */
export interface SourceLine {
  readonly kind: 'change' | 'effect' | 'handler';
  readonly node: string;
  readonly timeMs: number;
  /** A sentence that names the place. */
  readonly text: string;
  readonly stack: readonly Place[];
}

export type RecordedStep = Omit<SourceStep, 'blocks' | 'received' | 'startRecords'>;

/** What a report embeds. Its places have the `name` of one of its files, and no absolute path. */
export interface SourceRecording {
  readonly lines: readonly SourceLine[];
  /** Only those that started a node, changed its state or had an effect. */
  readonly steps: readonly RecordedStep[];
  /** The lines around each place, by their number. */
  readonly files: readonly {
    readonly name: string;
    readonly lines: Readonly<Record<number, string>>;
  }[];
  /** Steps up to this time are omitted. */
  readonly fromMs?: number | undefined;
  /** Steps from this time on are omitted. */
  readonly toMs?: number | undefined;
}

export type SourceEvidence =
  | ({ readonly kind: 'traced' } & SourceRecording)
  | { readonly kind: 'unavailable'; readonly reason: string };
