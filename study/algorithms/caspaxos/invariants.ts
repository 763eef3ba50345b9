/** The per-register invariants of CASPaxos, in addition to those of the two Paxos phases. */

import type { InvariantPart } from '../../../src/builtin/consensus/invariants/invariant-part.ts';
import type { CheckContext } from '../../../src/builtin/consensus/invariants/members.ts';
import type { Report } from '../../../src/builtin/consensus/invariants/report.ts';
import type { Traced, TracedOf } from '../../../src/builtin/consensus/invariants/traced.ts';
import { TwoPhases } from '../../../src/builtin/consensus/invariants/two-phases.ts';

type Proposed = TracedOf<'registerProposed'>;
type Chosen = TracedOf<'registerChosen'>;

/** Ballots are encoded as order-preserving numbers; 0 means none. */
interface RegisterHistory {
  readonly phases: TwoPhases;
  /** Proposals above the highest chosen ballot. */
  proposals: { readonly ballot: number; readonly parent: number; readonly event: Proposed }[];
  chosen: { readonly ballot: number; readonly event: Chosen } | undefined;
  /** By version: the hash of the state that was chosen. */
  readonly versions: Map<number, Chosen>;
}

export class CasPaxosInvariants implements InvariantPart {
  readonly #scene: CheckContext;
  readonly #report: Report;
  readonly #registers = new Map<string, RegisterHistory>();

  constructor(scene: CheckContext, report: Report) {
    this.#scene = scene;
    this.#report = report;
  }

  restarted(): void {
    // All checked state survives a restart.
  }

  observe(node: number, event: Traced): void {
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
    switch (event.ev) {
      case 'registerPromised':
        return this.#historyOf(event.key).phases.promised(node, event, event.accepted);
      case 'registerProposed':
        return this.#proposed(event);
      case 'registerAccepted':
        return this.#accepted(node, event);
      case 'registerChosen':
        return this.#chosen(event);
      case 'registerRead':
        return this.#read(event);
      default:
    }
  }

  #historyOf(key: string): RegisterHistory {
    const known = this.#registers.get(key);
    if (known !== undefined) return known;
    const phases = new TwoPhases(this.#scene, this.#report);
    const history = { phases, proposals: [], chosen: undefined, versions: new Map() };
    this.#registers.set(key, history);
    return history;
  }

  #proposed(event: Proposed): void {
    const history = this.#historyOf(event.key);
    const { phases, chosen } = history;
    phases.counted(event);
    const [ballot, parent] = [phases.numberOf(event.ballot), phases.numberOf(event.parent)];
    const newest = Math.max(...(phases.toldTo(event) ?? [parent]));
    const source = phases.acceptedIn(newest);
    if (newest !== parent) {
      const explanation = `${event.node} changes a state other than the newest one that its quorum reported`;
      this.#report.violated('I25', explanation, source?.by, event);
    } else if (source !== undefined && source.hash !== event.parentHash) {
      const explanation = `${event.node} changes a state that was not the one accepted in that ballot`;
      this.#report.violated('I25', explanation, source.by, event);
    }
    if (chosen !== undefined && chosen.ballot >= ballot) return;
    if (chosen !== undefined && parent < chosen.ballot) this.#reportLostChange(chosen.event, event);
    history.proposals.push({ ballot, parent, event });
  }

  #reportLostChange(chosen: Chosen, proposed: Proposed): void {
    const explanation = `${proposed.node} begins with a state older than the one that ${chosen.node} had chosen: that change is lost`;
    this.#report.violated('I40', explanation, chosen, proposed);
  }

  #accepted(node: number, event: TracedOf<'registerAccepted'>): void {
    const { phases } = this.#historyOf(event.key);
    phases.accepted(node, event, event.hash);
    if (event.next !== null) phases.remember(node, event.next, event.ballot);
  }

  #chosen(event: Chosen): void {
    const history = this.#historyOf(event.key);
    history.phases.chosen(event);
    const before = history.versions.get(event.version);
    if (before !== undefined && before.hash !== event.hash) {
      const explanation = `two states are chosen as version ${event.version} of ${event.key}`;
      this.#report.violated('I24', explanation, before, event);
    }
    history.versions.set(event.version, event);
    const ballot = history.phases.numberOf(event.ballot);
    if (history.chosen !== undefined && history.chosen.ballot >= ballot) return;
    history.chosen = { ballot, event };
    history.proposals = history.proposals.filter((proposal) => proposal.ballot > ballot);
    const past = history.proposals.find(({ parent }) => parent < ballot);
    if (past !== undefined) this.#reportLostChange(event, past.event);
  }

  /** A one-round-trip read requires that its whole quorum reported the same ballot. */
  #read(event: TracedOf<'registerRead'>): void {
    const { phases } = this.#historyOf(event.key);
    phases.counted(event);
    const accepted = phases.numberOf(event.accepted);
    const reported = phases.toldTo(event);
    if (reported === undefined || reported.every((one) => one === accepted)) return;
    const explanation = `${event.node} serves reads from a state that may not be chosen`;
    this.#report.violated('I17', explanation, event);
  }
}
