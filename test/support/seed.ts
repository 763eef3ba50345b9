/**
 * Property tests use a fixed seed, so that results are reproducible. DISSENT_SEED overrides it, as
 * in the nightly runs.
 */

import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['DISSENT_SEED'] ?? 1) });
