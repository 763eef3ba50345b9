/** Simulates tests with one worker of the checkout in its first argument. */

import type { TestSpec } from '#src/run/spec/spec';
import { moduleOf } from '../sim/checkout.ts';
import { countsOf } from './counts.ts';

const { SimWorker } = await moduleOf(process.argv[2] as string, 'src/run/programs/worker.ts');
const worker = new SimWorker();

process.on('message', (spec: TestSpec | 'end') => {
  if (spec === 'end') process.exit();
  void countsOf(worker, spec).then((counts) => process.send?.(counts));
});
process.on('disconnect', () => process.exit());
