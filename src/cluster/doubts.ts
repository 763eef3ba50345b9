/**
 * The ways in which a user's program may escape its faults, and which the harness therefore checks.
 * Each check rests on an assumption that does not hold for every program.
 */

export interface Doubts {
  /** It may keep its state outside the data directory. */
  readonly strayFiles?: boolean;
  /** Its command may only ask another process to serve the client port. */
  readonly foreignServer?: boolean;
  /** Its nodes may bypass the proxies over UDP. */
  readonly udp?: boolean;
  /**
   * They may do so on short TCP connections to these ports, which no long-lived helper process of
   * the harness dials.
   */
  readonly shortConnections?: 'peer-port' | 'all-ports' | undefined;
}
