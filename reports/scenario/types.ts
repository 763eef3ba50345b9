/** The result of a scenario run: the only input of the narration and the HTML report. */

/** A node's state as name-value rows. */
export interface NodeSummary {
  readonly node: string;
  /** `stopped`: the node detected an invariant violation. */
  readonly health: 'up' | 'down' | 'stopped';
  readonly rows: readonly (readonly [name: string, value: string])[];
}

interface Mail {
  /** The message id. A duplicate gets its own. */
  readonly mail: number;
  readonly from: string;
  readonly to: string;
  readonly label: string;
}

export type FrameEvent =
  | (Mail & { readonly kind: 'sent' | 'lost' | 'doubled'; readonly words: string })
  /** Held back until the state that the message promises is durable. */
  | (Mail & { readonly kind: 'waiting'; readonly words: string })
  | (Mail & {
      readonly kind: 'received';
      /** A description of the receiver's previous state. */
      readonly before: string;
      /** What it decided, and why. */
      readonly words: readonly string[];
    })
  /** A local event, not caused by a message. */
  | { readonly kind: 'at'; readonly node: string; readonly words: readonly string[] };

export interface Outcome {
  readonly kind: 'open' | 'chosen' | 'broken';
  readonly words: string;
}

export interface Checked {
  readonly text: string;
  readonly ok: boolean;
  /** The actual state. */
  readonly seen: string;
}

/** One step of the scenario. */
export interface Frame {
  /** Frame 0 is the initial state. */
  readonly number: number;
  readonly line: number;
  readonly text: string;
  readonly say: string;
  readonly events: readonly FrameEvent[];
  readonly nodes: readonly NodeSummary[];
  /** The undelivered messages after the step. `held` ones need an explicit delivery. */
  readonly mail: readonly {
    readonly mail: number;
    readonly from: string;
    readonly to: string;
    readonly label: string;
    readonly state: 'flying' | 'held' | 'disk';
  }[];
  readonly quorums: readonly string[];
  readonly outcome: Outcome;
  readonly checks: readonly Checked[];
}

export interface PlayedScenario {
  readonly title: string;
  readonly about: string;
  readonly system: string;
  readonly nodes: readonly string[];
  /** The replication quorum size. */
  readonly quorum: number;
  /** The election quorum size, if it differs. */
  readonly electing?: number;
  /** The initial voters, if not all nodes vote. */
  readonly voters?: readonly string[];
  readonly frames: readonly Frame[];
  /** Whether every expectation held. */
  readonly passed: boolean;
}
