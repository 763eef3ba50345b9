/** The data behind the report of `dissent reproduce`. */

/** One published claim, and the measured result. */
export interface Finding {
  readonly what: string;
  readonly published: string;
  readonly measured: string;
  /** Reproduced: a number within the tolerance, or the same qualitative outcome. */
  readonly holds: boolean;
  /** Not reproduced, but the published effect appears with a different magnitude. */
  readonly sameDirection?: true;
  /** Why it was not reproduced. */
  readonly why?: string;
}

/** `title`: what the values are, such as `time without a leader`. */
export type Figure =
  /** Durations in ms, drawn as cumulative distributions. */
  | {
      readonly kind: 'times';
      readonly title: string;
      readonly lines: readonly { readonly name: string; readonly values: readonly number[] }[];
    }
  /** Rates per second, with one value per step from `fromMs`. */
  | {
      readonly kind: 'rates';
      readonly title: string;
      readonly fromMs: number;
      readonly stepMs: number;
      readonly lines: readonly { readonly name: string; readonly values: readonly number[] }[];
    };

export interface Reproduced {
  readonly findings: readonly Finding[];
  readonly figure?: Figure;
}

/** One experiment with its results. */
export interface ReproducedExperiment extends Reproduced {
  readonly name: string;
  /** The question that it investigates. */
  readonly summary: string;
  /** The citation. */
  readonly source: string;
  /** How this setup matches and differs from the published one. */
  readonly setup: string;
}
