/** Dispatches the trace events of Multi-Paxos to its invariant checks. */

import type { CheckContext } from '../../invariants/members.ts';
import type { Report } from '../../invariants/report.ts';
import type { Traced, TracedOf } from '../../invariants/traced.ts';
import { Acceptor } from './acceptor.ts';
import { Ballots } from './ballots.ts';
import { PaxosDisk } from './disk.ts';
import { Slots } from './slots.ts';

export class PaxosInvariants {
  readonly #scene: CheckContext;
  readonly #acceptors: readonly Acceptor[];
  readonly #slots: Slots;
  readonly #ballots: Ballots;
  readonly #disk: PaxosDisk;
  readonly #report: Report;
  /** By leader: its latest leadership transfer. */
  readonly #handOvers: (TracedOf<'handOverSent'> | undefined)[] = [];

  constructor(scene: CheckContext, report: Report) {
    this.#scene = scene;
    this.#report = report;
    const { count } = scene.members;
    this.#acceptors = Array.from({ length: count }, (_, number) => new Acceptor(number));
    this.#slots = new Slots(scene, report);
    this.#ballots = new Ballots(scene, report, this.#slots, this.#acceptors);
    this.#disk = new PaxosDisk(scene, report, this.#slots, this.#ballots);
  }

  observe(number: number, event: Traced): void {
    const acceptor = this.#acceptors[number] as Acceptor;
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
    switch (event.ev) {
      case 'accepted':
        return this.#disk.accepted(acceptor, event);
      case 'acceptanceSent':
        return this.#disk.said(acceptor, event);
      case 'persist':
        return this.#disk.persisted(acceptor, event);
      case 'durable':
        return this.#disk.durable(acceptor, event);
      case 'proposed':
        return this.#ballots.proposed(event);
      case 'chosen':
        return this.#ballots.chosen(event);
      case 'apply':
        return this.#slots.applied(event);
      case 'commit':
        return this.#slots.allChosen(event.index + 1, event, 'treats as decided');
      case 'promised':
        return this.#disk.promised(acceptor, event);
      case 'promiseAsked':
        this.#ballots.asked(event);
        return this.#disk.said(acceptor, event);
      case 'promiseSent':
        return this.#disk.said(acceptor, event);
      case 'adopted':
        return this.#ballots.adopted(event);
      case 'extended':
        return this.#ballots.extended(event);
      case 'becomeCandidate':
        return this.#ballots.begun(event);
      case 'roundAnswered':
        return this.#disk.answered(acceptor, event);
      case 'acceptorRecovered':
        this.#slots.recovered(event);
        this.#slots.governors.views.delete(event.node);
        this.#scene.inForce[number] = this.#scene.members.initial;
        return this.#disk.recovered(acceptor, event);
      case 'governing':
        this.#slots.governors.views.set(event.node, event);
        this.#scene.inForce[number] = {
          members: this.#scene.members.bits(event.members),
          next: this.#scene.members.bits(event.next ?? []),
        };
        return;
      case 'handOverSent':
        this.#handOvers[number] = event;
        return;
      case 'leaseRead':
        return this.#leased(number, event);
      default:
    }
  }

  /** After a transfer, the successor may start at any time in this ballot, despite the lease. */
  #leased(number: number, event: TracedOf<'leaseRead'>): void {
    const since = this.#handOvers[number];
    if (since?.term !== event.term) return;
    this.#report.violated(
      'I37',
      `${event.node} serves read ${event.request} by its lease after it asked ${since.to} to take over from ballot round ${since.term}`,
      since,
      event,
    );
  }

  restarted(number: number): void {
    (this.#acceptors[number] as Acceptor).restarted();
  }
}
