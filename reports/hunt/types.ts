/** The fields of a hunt's result that its summary and its report show. */

import type { Claim } from '#packages/core/claim';
import type { SourceCoverage } from '#packages/core/source-coverage';
import type { FallbackHost } from '#packages/core/stepped-modes';

export interface SignatureRow {
  readonly signature: string;
  /** The entry that mutes it. */
  readonly known?: string | undefined;
  /** Names an entry of the known failures that nearly mutes it, and the difference. */
  readonly nearMatch?: string | undefined;
  /** The smallest sets of fault kinds with which it showed. */
  readonly faultSets?: readonly (readonly string[])[] | undefined;
  readonly tests: number;
  readonly seeds: readonly number[];
}

export interface CrashPointRow {
  readonly name: string;
  readonly seen: number;
  readonly faults: readonly string[];
  readonly covered: readonly string[];
}

/** A violated rule that left tests inconclusive, because no harm followed. */
export interface LeadRow {
  readonly tests: number;
  readonly seed: number;
  readonly continuations: number;
  readonly explanation: string;
}

export interface SeedRow {
  readonly seed: number;
  readonly verdict: 'passed' | 'idle' | 'undecided' | 'failed' | 'known';
  readonly detail?: string | undefined;
  readonly workload: string;
  readonly nodes: number;
  readonly options: readonly string[];
  readonly operations: number;
  readonly faults: Readonly<Record<string, number>>;
  readonly triggered: number;
  readonly focus?: string | undefined;
  readonly elections?: number | undefined;
}

export interface ProtocolRow {
  /** How many tests had each number of elections. */
  readonly elections?: Readonly<Record<string, number>> | undefined;
  readonly electionTimeout?:
    | { readonly ms: number; readonly source: 'declared' | 'measured' | 'assumed' }
    | undefined;
  /** What the hunt has inferred: a mapping by kind of message, and whether it gives the roles. */
  readonly inferred?:
    | {
        readonly messages?: object | undefined;
        readonly contradicted?: readonly string[] | undefined;
        readonly refuted?: readonly { readonly cause: string }[] | undefined;
        readonly roles?: true | undefined;
      }
    | undefined;
  /** By invariant: what it needs in order to be checked. */
  readonly needs?: Readonly<Record<string, string>> | undefined;
}

export interface HuntSummary {
  readonly valid: boolean | 'unknown';
  readonly interrupted?: true | undefined;
  /** The harness failure that ended the hunt early. */
  readonly harnessFailure?: string | undefined;
  readonly runs: number;
  readonly undecided: number;
  /** Tests in which no response could have revealed an anomaly. */
  readonly idle: number;
  readonly undecidedSeeds?:
    | readonly {
        readonly seed: number;
        readonly reason: string;
        readonly isLead?: boolean | undefined;
      }[]
    | undefined;
  readonly leads?: readonly LeadRow[] | undefined;
  readonly seconds: number;
  readonly seedsPerSecond: number;
  readonly virtualSeconds: number;
  readonly coverage: Readonly<Record<string, number>>;
  readonly neverReached: readonly string[];
  /** Why each of these fault kinds was not used. */
  readonly omittedFaults?: Readonly<Record<string, string>> | undefined;
  readonly claims?: readonly Claim[] | undefined;
  /** By dimension and value: the conclusive tests that had it. */
  readonly tested?: Readonly<Record<string, Readonly<Record<string, number>>>> | undefined;
  /** By kind of operation. */
  readonly outcomes?:
    | Readonly<
        Record<
          string,
          { readonly ok: number; readonly failed: number; readonly error?: string | undefined }
        >
      >
    | undefined;
  readonly crashPoints?: readonly CrashPointRow[] | undefined;
  readonly protocol?: ProtocolRow | undefined;
  readonly explored?: Readonly<Record<'episodes' | 'inputs' | 'suspects', number>> | undefined;
  /** Of stepped nodes. `ms` and `plainMs`: a sample of the tests, with the fallback and without. */
  readonly fallbacks?:
    | Readonly<
        Partial<
          Record<
            FallbackHost | 'unrepeatable' | 'outsideLoop' | 'lengthened',
            Readonly<Record<'tests' | 'ms' | 'plainMs', number>> & {
              readonly difference?: string | undefined;
              readonly error?: string | undefined;
            }
          >
        >
      >
    | undefined;
  readonly source?: SourceCoverage | undefined;
  readonly signatures?: readonly SignatureRow[] | undefined;
  readonly seeds?: readonly SeedRow[] | undefined;
  /** The number of tests that were loaded from the corpus. */
  readonly corpusTests?: number | undefined;
  readonly failures: readonly {
    readonly seed: number;
    readonly by: string;
    readonly invariant: string;
    readonly explanation: string;
    /** The new signatures of its run, beginning with the one that its repro preserves. */
    readonly signatures?: readonly string[] | undefined;
    readonly faultKinds?: readonly string[] | undefined;
    readonly logged?: readonly string[] | undefined;
    readonly advice?: readonly string[] | undefined;
    readonly headline?: string | undefined;
    readonly evidence?: readonly string[] | undefined;
    readonly liveness?: readonly string[] | undefined;
    readonly stallSites?: string | undefined;
    readonly faults: number;
    readonly operations: number;
    readonly repro: string;
    /** The page that shows it, where there is one. */
    readonly page?: string | undefined;
    /** Why the repro file is elsewhere, unshrunk or missing. */
    readonly trouble?: string | undefined;
    readonly unshrunk?: boolean | undefined;
    readonly again?: { readonly runs: number; readonly failed: number } | undefined;
    readonly variations?: { readonly runs: number; readonly failed: number } | undefined;
    /** The project has a repro of it already. */
    readonly open?: boolean | undefined;
    readonly amplified?: boolean | undefined;
    readonly shrinkSeconds: number;
    /** The other saved failures that are symptoms of the same bug. */
    readonly alsoSaved?: readonly Pick<FailureRow, 'seed' | 'signatures' | 'repro'>[];
  }[];
}

export interface HuntReportData extends HuntSummary {
  readonly system: string;
  /** Default: `sim`. */
  readonly world?: 'sim' | 'real' | undefined;
}

export type FailureRow = HuntSummary['failures'][number];
