/**
 * The invariants of Omni-Paxos beyond `WholeLogInvariants`: reconfiguration (I39) and
 * quorum-connected candidates (I41).
 */

import type { InvariantPart } from '../../../src/builtin/consensus/invariants/invariant-part.ts';
import type { CheckContext, Voters } from '../../../src/builtin/consensus/invariants/members.ts';
import type { Report } from '../../../src/builtin/consensus/invariants/report.ts';
import type { Sessions } from '../../../src/builtin/consensus/invariants/sessions.ts';
import type { Traced, TracedOf } from '../../../src/builtin/consensus/invariants/traced.ts';
import { WholeLogInvariants } from '../../../src/builtin/consensus/invariants/whole-logs.ts';
import { configurationOf } from './ballot.ts';

interface Configured {
  readonly voters: Voters;
  readonly event: TracedOf<'configured'>;
}

export class OmniPaxosInvariants implements InvariantPart {
  readonly #scene: CheckContext;
  readonly #report: Report;
  readonly #logs: WholeLogInvariants;
  /** By node: its last reported connectivity. */
  readonly #connections = new Map<number, TracedOf<'connection'>>();
  /** By the number of the configuration. */
  readonly #configured = new Map<number, Configured>();
  /** By node: the stop-sign at the end of its log. */
  readonly #stopSigns = new Map<number, TracedOf<'stopSign'>>();
  /** The highest decided index on any node. */
  #decided = 0;

  constructor(scene: CheckContext, report: Report, sessions: Sessions) {
    this.#scene = scene;
    this.#report = report;
    const votersOf = (ballot: number): Voters =>
      this.#configured.get(configurationOf(ballot))?.voters ?? scene.members.initial;
    this.#logs = new WholeLogInvariants(scene, report, sessions, { era: 'ballot', votersOf });
  }

  restarted(number: number): void {
    this.#logs.restarted(number);
    this.#connections.delete(number);
    this.#stopSigns.delete(number);
    this.#scene.inForce[number] = this.#scene.members.initial;
  }

  observe(number: number, event: Traced): void {
    this.#logs.observe(number, event);
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
    switch (event.ev) {
      case 'connection':
        this.#connections.set(number, event);
        return;
      case 'becomeCandidate':
        return this.#connected(number, event);
      case 'ballotRaised':
        return this.#checkQuorumConnected(number, event);
      case 'commit':
        this.#decided = Math.max(this.#decided, event.index);
        return;
      case 'append':
        return this.#appended(number, event);
      case 'conflictTruncated':
      case 'snapshotInstalled':
        // A snapshot replaces the log, including its stop-sign.
        if (
          event.index <= (this.#stopSigns.get(number)?.index ?? 0) ||
          event.ev === 'snapshotInstalled'
        ) {
          this.#stopSigns.delete(number);
        }
        return;
      case 'stopSign':
        this.#stopSigns.set(number, event);
        return;
      case 'configured':
        return this.#begins(number, event);
      default:
    }
  }

  /**
   * A leader must not append after a stop-sign. Followers may, when they learn entries of a later
   * configuration.
   */
  #appended(number: number, event: TracedOf<'append'>): void {
    const sign = this.#stopSigns.get(number);
    if (sign === undefined || event.role !== 'leader' || event.index <= sign.index) return;
    this.#report.violated(
      'I39',
      `${event.node} appends ${event.index} after the stop-sign at ${sign.index}`,
      sign,
      event,
    );
  }

  #begins(number: number, event: TracedOf<'configured'>): void {
    const { members, inForce, lost } = this.#scene;
    const voters = { members: members.bits(event.members), next: 0 };
    const configuration = configurationOf(event.term);
    const known = this.#configured.get(configuration);
    if (known === undefined) this.#configured.set(configuration, { voters, event });
    inForce[number] = voters;
    this.#stopSigns.delete(number);
    // The leader that decided the stop-sign may continue without an election, since a quorum has
    // just responded to it.
    this.#connections.delete(number);
    if (known !== undefined && known.voters.members !== voters.members) {
      this.#report.violated(
        'I39',
        `after ${configuration} changes ${event.node} and ${known.event.node} use different configurations: ${members.describe(voters)} from the stop-sign at index ${event.index}, and ${members.describe(known.voters)} from the one at index ${known.event.index}`,
        known.event,
        event,
      );
    }
    if (event.index <= this.#decided || lost !== 0) return;
    this.#report.violated(
      'I39',
      `${event.node} uses the configuration of the stop-sign at ${event.index}, and only ${this.#decided} is decided`,
      event,
    );
  }

  #checkQuorumConnected(number: number, event: TracedOf<'ballotRaised'>): void {
    const { members, inForce } = this.#scene;
    if (event.heard === undefined) return;
    const heard = members.bits(event.heard) | (1 << number);
    if (members.isQuorum(heard, inForce[number], 'elect')) return;
    this.#report.violated(
      'I41',
      `${event.node} prepares to lead in ballot ${event.ballot}, having heard only from ${event.heard.join(', ') || 'itself'}`,
      event,
    );
  }

  #connected(number: number, event: TracedOf<'becomeCandidate'>): void {
    const connection = this.#connections.get(number);
    if (connection === undefined || connection.isConnected) return;
    this.#report.violated(
      'I41',
      `${event.node} wants to lead in ballot ${event.term}, having heard only from ${connection.heard.join(', ') || 'itself'}`,
      connection,
      event,
    );
  }
}
