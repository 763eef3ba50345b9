/** The parts of the simulator that differ between Node, a browser and a simulation worker. */

import type { SimEvent } from '../../sim/events.ts';
import type { SimTimeline, Turns } from '../../sim/timeline.ts';
import type { CreateReplica, PeerMessage } from '../consensus/replica.ts';
import type { Disk } from './memory-disk.ts';

export interface SimParts {
  /**
   * `key` is 32 bits unique to this disk. If `bounded`, it refuses corruption that no correct
   * algorithm could survive.
   */
  createDisk(key: number, bounded: boolean): Disk;
  readonly turns: Turns;
  /** For a user's algorithm, within the simulation of its program. */
  readonly external?: {
    readonly timeline: SimTimeline;
    /** The reading of every node's clock at time 0. If undefined, each draws its own. */
    readonly clockStartMs: number | undefined;
    readonly createReplica: CreateReplica;
    /** The types by which faults choose a message. */
    readonly typesOf: (message: PeerMessage) => readonly string[];
    /** Receives the events of processes and disks, without the cost of those of messages. */
    readonly witness: (event: SimEvent) => void;
  };
}
