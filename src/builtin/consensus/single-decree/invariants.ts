/**
 * The per-key invariants of single-decree Paxos: those of its two phases, and that only one value
 * is ever chosen.
 */

import { hashJson } from '../hash.ts';
import type { InvariantPart } from '../invariants/invariant-part.ts';
import type { CheckContext } from '../invariants/members.ts';
import type { Report } from '../invariants/report.ts';
import type { Traced, TracedOf } from '../invariants/traced.ts';
import { TwoPhases } from '../invariants/two-phases.ts';

type Decision = TracedOf<'decreeChosen'> | TracedOf<'decreeLearned'>;

interface KeyHistory {
  readonly phases: TwoPhases;
  /** The first event that reported a chosen value. */
  known: Decision | undefined;
}

export class DecreeInvariants implements InvariantPart {
  readonly #scene: CheckContext;
  readonly #report: Report;
  readonly #keys = new Map<string, KeyHistory>();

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
      case 'decreePromised': {
        const accepted = event.accepted?.ballot ?? null;
        return this.#historyOf(event.key).phases.promised(node, event, accepted);
      }
      case 'decreeProposed':
        return this.#proposed(event);
      case 'decreeAccepted':
        return this.#historyOf(event.key).phases.accepted(node, event, hashJson(event.value));
      case 'decreeChosen':
        this.#historyOf(event.key).phases.chosen(event);
        return this.#checkAgreement(event);
      case 'decreeLearned':
        return this.#checkAgreement(event);
      default:
    }
  }

  #historyOf(key: string): KeyHistory {
    const known = this.#keys.get(key);
    if (known !== undefined) return known;
    const history = { phases: new TwoPhases(this.#scene, this.#report), known: undefined };
    this.#keys.set(key, history);
    return history;
  }

  #proposed(event: TracedOf<'decreeProposed'>): void {
    const { phases } = this.#historyOf(event.key);
    phases.counted(event);
    const adopted = phases.numberOf(event.adopted?.ballot ?? null);
    const newest = Math.max(...(phases.toldTo(event) ?? [adopted]));
    const source = phases.acceptedIn(newest);
    if (newest !== adopted) {
      const explanation = `${event.node} does not propose what its quorum accepted in the highest ballot`;
      this.#report.violated('I25', explanation, source?.by, event);
    } else if (source !== undefined && source.hash !== hashJson(event.value)) {
      const explanation = `${event.node} proposes a different value than the one that was accepted`;
      this.#report.violated('I25', explanation, source.by, event);
    }
  }

  #checkAgreement(event: Decision): void {
    const history = this.#historyOf(event.key);
    const before = history.known;
    history.known ??= event;
    if (before === undefined || hashJson(before.value) === hashJson(event.value)) return;
    const explanation = `${before.node} and ${event.node} know of two values that are chosen for ${event.key}`;
    this.#report.violated('I24', explanation, before, event);
  }
}
