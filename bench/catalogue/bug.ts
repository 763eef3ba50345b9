/** A bug of the catalogue, and the project that contains it. */

/**
 * `extra` has the stepped bugs for which the default part has no time, and the `held-out` parts
 * those on which no search is tuned.
 */
export const parts = ['stepped', 'extra', 'held-out', 'servers', 'held-out-servers'] as const;
export type Part = (typeof parts)[number];

export const usualCpuSeconds: Readonly<Record<Part, number>> = {
  stepped: 20,
  extra: 20,
  'held-out': 20,
  servers: 90,
  'held-out-servers': 30,
};

/** A twin is the same program without the defect. */
export type Variant = 'bug' | 'twin';

export interface Project {
  /** The absolute path of the adapter. */
  readonly adapter: string;
  readonly systemOptions: Readonly<Record<string, string | number | boolean>>;
}

export interface Bug {
  readonly name: string;
  readonly defect: string;
  readonly origin: string;
  readonly part: Part;
  /** The default budget of one hunt. */
  readonly cpuSeconds: number;
  /** Bugs with the same twin have the same key. */
  readonly twinKey: string;
  /** Writes the project into an existing folder. A compiled program stays in the build cache. */
  write(folder: string, variant: Variant): Project;
}
