/**
 * The invariants of correct PBFT replicas: each accepts one pre-prepare per view and sequence
 * number, even across restarts, and certificates never conflict. `create-invariants` filters out
 * the events of Byzantine replicas.
 */

import type { InvariantPart } from '../../../src/builtin/consensus/invariants/invariant-part.ts';
import type { CheckContext } from '../../../src/builtin/consensus/invariants/members.ts';
import type { Report } from '../../../src/builtin/consensus/invariants/report.ts';
import type { Traced, TracedOf } from '../../../src/builtin/consensus/invariants/traced.ts';

/** A replica's last write for a sequence number. */
interface Written {
  readonly view: number;
  readonly digest: string;
  /** Its WAL sequence. */
  readonly durable: number;
  readonly event: Traced;
}

class Replica {
  /** The latest view that it entered or requested. */
  view: TracedOf<'viewWanted' | 'becomeFollower' | 'becomeLeader'> | undefined;
  durable = 0;
  accepted = new Map<number, Written>();
  prepared = new Map<number, Written>();
}

type SlotEvent = TracedOf<
  'orderAccepted' | 'orderPrepared' | 'orderCommitted' | 'checkpointStable'
>;

export class PbftInvariants implements InvariantPart {
  readonly #scene: CheckContext;
  readonly #report: Report;
  readonly #replicas: readonly Replica[];
  /**
   * The first certificate seen: prepared ones by view and sequence number, the others by sequence
   * number.
   */
  readonly #certificates = new Map<string, SlotEvent>();
  readonly #committed = new Map<number, SlotEvent>();
  readonly #states = new Map<number, SlotEvent>();
  /** By view, sequence number and digest: a bit set of the replicas that sent a commit. */
  readonly #voters = new Map<string, number>();

  constructor(scene: CheckContext, report: Report) {
    this.#scene = scene;
    this.#report = report;
    this.#replicas = Array.from({ length: scene.members.count }, () => new Replica());
  }

  /** Keeps the recorded writes, to compare them with the recovered state. */
  restarted(number: number): void {
    (this.#replicas[number] as Replica).view = undefined;
  }

  observe(number: number, event: Traced): void {
    const replica = this.#replicas[number] as Replica;
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
    switch (event.ev) {
      case 'pbftRecovered':
        return this.#recovered(replica, event);
      case 'durable':
        replica.durable = event.sequence;
        return;
      case 'viewWanted':
      case 'becomeFollower':
      case 'becomeLeader':
        replica.view = event;
        return;
      case 'orderAccepted':
        return this.#accepted(replica, event);
      case 'orderPrepared':
        this.#checkQuorum(event);
        this.#checkAgreement(
          this.#certificates,
          `${event.term} ${event.slot}`,
          event,
          'I45',
          'have prepared certificates for',
        );
        this.#checkCommitPreserved(event);
        replica.prepared.set(event.slot, writtenBy(event));
        return;
      case 'orderPromised':
        return this.#promised(number, replica, event);
      case 'orderCommitted':
        this.#checkQuorum(event);
        this.#checkVotesSent(event);
        return this.#checkAgreement(this.#committed, event.slot, event, 'I24', 'have committed');
      case 'checkpointStable':
        return this.#checkAgreement(
          this.#states,
          event.slot,
          event,
          'I16',
          'have stable checkpoints at',
        );
      default:
    }
  }

  /** At most one pre-prepare per view and sequence number, and none in an abandoned view. */
  #accepted({ view, accepted }: Replica, event: TracedOf<'orderAccepted'>): void {
    const { node, slot, term, digest } = event;
    const before = accepted.get(slot);
    if (view !== undefined && term < view.term) {
      this.#report.violated(
        'I26',
        `${node} accepts a pre-prepare of view ${term} after it has left it for view ${view.term}`,
        view,
        event,
      );
    } else if (before?.view === term && before.digest !== digest) {
      this.#report.violated(
        'I26',
        `${node} accepts two different batches for sequence number ${slot} in view ${term}`,
        before.event,
        event,
      );
    }
    accepted.set(slot, writtenBy(event));
  }

  /** A prepare or commit may be sent only after the record that backs it is durable. */
  #promised(number: number, replica: Replica, event: TracedOf<'orderPromised'>): void {
    const { node, what, slot, term, digest, afterDurable } = event;
    const written = (what === 'prepare' ? replica.accepted : replica.prepared).get(slot);
    if (written === undefined || written.digest !== digest || written.durable > afterDurable) {
      // After a restart, the recovered records back the retransmitted votes.
      this.#report.violated(
        'I9',
        `${node} sends ${what} for sequence number ${slot} in view ${term} before the corresponding promise is on its disk`,
        written?.event,
        event,
      );
    }
    if (what === 'prepare') return;
    const key = `${term} ${slot} ${digest}`;
    this.#voters.set(key, (this.#voters.get(key) ?? 0) | (1 << number));
  }

  #recovered(replica: Replica, event: TracedOf<'pbftRecovered'>): void {
    const { node, term, after, promises } = event;
    const found = new Map(promises.map((promised) => [promised.slot, promised]));
    for (const what of ['accepted', 'prepared'] as const) {
      const kept = new Map<number, Written>();
      for (const [slot, written] of replica[what]) {
        if (slot <= after || written.durable > replica.durable) continue;
        // Pre-prepares of abandoned views may be dropped, but later view changes need the prepared
        // certificates.
        if (what === 'accepted' && written.view < term) continue;
        const [view, digest] = found.get(slot)?.[what] ?? [0, ''];
        if (view >= written.view) continue;
        this.#report.violated(
          'I9',
          `${node} restarts without what it had ${what} for sequence number ${slot} in view ${written.view}${digest}`,
          written.event,
          event,
        );
      }
      for (const { slot, [what]: promise } of promises) {
        if (promise === undefined) continue;
        const [view, digest] = promise;
        kept.set(slot, { view, digest, durable: 0, event });
      }
      replica[what] = kept;
    }
    replica.durable = 0;
  }

  /** Any two quorums must intersect in a correct replica. */
  #checkQuorum(event: TracedOf<'orderPrepared' | 'orderCommitted'>): void {
    const { count } = this.#scene.members;
    const faulty = Math.floor((count - 1) / 3);
    const distinct = new Set(event.by).size;
    if (2 * distinct >= count + faulty + 1) return;
    this.#report.violated(
      'I23',
      `${event.node} treats ${[...new Set(event.by)].join(', ')} as a quorum of ${count} replicas`,
      event,
    );
  }

  /** Every commit counted for a correct replica must have been sent by it. */
  #checkVotesSent(event: TracedOf<'orderCommitted'>): void {
    const { members, exact, liars, lost } = this.#scene;
    if (!exact) return;
    const { node, term, slot, digest, by } = event;
    const voted = (this.#voters.get(`${term} ${slot} ${digest}`) ?? 0) | liars | lost;
    const forged = by.filter((name) => (voted & (1 << members.number(name))) === 0);
    if (forged.length === 0) return;
    this.#report.violated(
      'I23',
      `${node} counts ${forged.join(', ')} for sequence number ${slot} in view ${term}, which sent no such message`,
      event,
    );
  }

  /** Later views must preserve a committed batch. */
  #checkCommitPreserved(event: TracedOf<'orderPrepared'>): void {
    const first = this.#committed.get(event.slot);
    if (first === undefined || first.term >= event.term || first.digest === event.digest) return;
    this.#report.violated(
      'I24',
      `${event.node} has a prepared certificate in view ${event.term} of a different batch for sequence number ${event.slot} than the one that was committed in view ${first.term}`,
      first,
      event,
    );
  }

  /** All replicas must report the same digest for a key. */
  #checkAgreement<Key>(
    known: Map<Key, SlotEvent>,
    key: Key,
    event: SlotEvent,
    invariant: 'I16' | 'I24' | 'I45',
    what: string,
  ): void {
    const first = known.get(key);
    if (first === undefined) known.set(key, event);
    else if (first.digest !== event.digest) {
      this.#report.violated(
        invariant,
        `${first.node} and ${event.node} ${what} sequence number ${event.slot}, and they differ`,
        first,
        event,
      );
    }
  }
}

const writtenBy = (event: TracedOf<'orderAccepted' | 'orderPrepared'>): Written => ({
  view: event.term,
  digest: event.digest,
  durable: event.durable,
  event,
});
