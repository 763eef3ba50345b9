/** The clocks of simulated stepped nodes. */

/**
 * The time at which every node's clock starts. It is one day, so that no fault sets a clock below
 * zero.
 */
export const commonStartMs = 86_400_000;
