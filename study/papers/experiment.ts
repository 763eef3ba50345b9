/** A published measurement, and how it is repeated here. */

import type { Reproduced, ReproducedExperiment } from '../../reports/reproduced/types.ts';

export type { Finding, Reproduced } from '../../reports/reproduced/types.ts';

export interface Experiment extends Omit<ReproducedExperiment, keyof Reproduced> {
  /** `onStep` is called as each part begins. */
  run(onStep: (step: string) => void): Promise<Reproduced>;
}
