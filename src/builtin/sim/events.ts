/** Protocol events of the built-in algorithms. */

import type { Stamp } from '../../sim/protocol-event.ts';
import type { ConsensusTrace } from '../consensus/trace.ts';

/** A protocol event. Observers get the events of all nodes in the order in which they happened. */
export type Traced = ConsensusTrace & Stamp;
