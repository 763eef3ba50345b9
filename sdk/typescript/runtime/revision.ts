/**
 * Whether the test was stored by release 0.10.0 or an older one. Its execution must stay the same,
 * so later corrections of random numbers and timing do not apply to it, and it may make the
 * synchronous calls that were allowed then.
 */
export const isOldTest = process.env['DISSENT_GLUE_REVISION'] === '1';
