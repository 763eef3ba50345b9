/** Applies the rules to the messages of all groups, and records what each decided or excused. */

import {
  type Excuse,
  type ExcuseName,
  excuse,
  excuseTable,
  sumOfExcuses,
} from '#packages/core/excuse';
import type { Matched, RuleTally } from '../invariants/log-event.ts';
import type { Finding, ProtocolRule, Reported, RuleDescription, Violation } from './rule.ts';
import { describeStep, type MessageKey, type Step } from './step.ts';
import type { Uncertainty } from './uncertainty.ts';

interface Violated {
  readonly rule: RuleDescription;
  readonly step: Step;
  readonly found: Violation;
}

interface Enabled {
  readonly rule: ProtocolRule<RuleState>;
  readonly tally: RuleTally;
}

export interface RuleState {
  readonly uncertainty: Uncertainty;
  /** Updates the state with what unmapped messages may have told, before a second check. */
  reconsider?(): void;
}

/** A retransmission adds nothing to the evidence. */
const contentOf = (step: Step): string => `${step.from} ${step.to} ${describeStep(step)}`;

function eventOf(rule: Reported, step: Step, found: Violation, nowNs: number): Matched {
  const messageOf = (one: Step) => ({
    line: describeStep(one),
    message: { to: one.to, label: one.label, number: one.number, composedAfter: 0 },
  });
  const cite = (one: Step) => ({
    ...messageOf(one),
    ev: one.kind,
    node: one.from,
    ageNs: nowNs - one.timeNs,
  });
  const { arrivals = [] } = found;
  const shown = new Set([step, ...arrivals.map((one) => one.step)].map(contentOf));
  const evidence = found.evidence
    .filter((one) => one !== undefined)
    .sort((a, b) => a.number - b.number)
    .filter((one) => shown.size < shown.add(contentOf(one)).size)
    .map(cite)
    .concat(
      arrivals.map((one) => ({ ...cite(one.step), transitNs: one.timeNs - one.step.timeNs })),
    );
  const text = `${found.text} (${rule.source})`;
  const design = 'safeDesign' in rule.standing && !found.isAlone && rule.standing;
  const violation = { rule: rule.name, text, evidence, ageNs: nowNs - step.timeNs, ...design };
  return {
    ev: 'ruleViolated',
    isSecondary: true,
    group: step.group,
    ...messageOf(step),
    violation: rule.variant ? { ...violation, variant: rule.variant } : violation,
  };
}

const isViolation = (finding: Finding): finding is Violation => typeof finding === 'object';

const isExcuse = (finding: Finding): finding is ExcuseName =>
  typeof finding === 'string' && finding in excuseTable;

/** Returns false for a finding that needs another check. */
function count(tally: RuleTally, finding: Finding): boolean {
  if (finding === 'holds') tally.checked += 1;
  else if (finding === 'voters' || finding === 'terms') {
    tally.unchecked += 1;
    if (tally.doubt !== 'terms') tally.doubt = finding;
  } else return finding === undefined;
  return true;
}

export class RuleChecker {
  /** The violations since the caller last emptied it. */
  readonly found: [node: string, event: Matched][] = [];
  /** By rule. */
  readonly #tallies: ReadonlyMap<string, RuleTally>;
  readonly #uncertainty: Uncertainty;
  readonly #isMappingSound: () => boolean;
  /** By each kind of message that was sent: the enabled rules that check it. */
  readonly #byKind = new Map<MessageKey, readonly Enabled[]>();
  /**
   * By rule and node, because a damaged disk excuses only its own node. A lead must not hide a
   * later violation that is none.
   */
  readonly #violated = new Set<string>();
  /** The violations that a wrong mapping could explain, until that mapping has matched. */
  #held: Violated[] = [];

  constructor(names: readonly string[], uncertainty: Uncertainty, isMappingSound: () => boolean) {
    this.#tallies = new Map(names.map((name) => [name, { checked: 0, unchecked: 0 }]));
    this.#uncertainty = uncertainty;
    this.#isMappingSound = isMappingSound;
  }

  check<State extends RuleState>(
    rules: readonly ProtocolRule<State>[],
    step: Step,
    state: State,
  ): void {
    for (const { rule, tally } of this.#byKind.get(step.kind) ?? this.#enable(rules, step.kind)) {
      this.#uncertainty.assumesFixedMembers = true;
      const finding = rule.check(step, state);
      this.#uncertainty.assumesFixedMembers = false;
      if (!count(tally, finding)) this.#reconsider(rule, step, state, tally);
    }
    if (this.#held.length > 0) this.#release(step.timeNs);
  }

  report(rule: Reported, step: Step, found: Violation): void {
    this.found.push([step.from, eventOf(rule, step, found, step.timeNs)]);
  }

  /** If `update` changes the state by an assumption, these rules rely on it from then on. */
  assume(rules: readonly RuleDescription[], update: () => boolean): void {
    const assumed = new Map<string, Excuse>();
    if (!this.#uncertainty.assuming(update, assumed) || assumed.size === 0) return;
    for (const tally of rules.flatMap(({ name }) => this.#tallies.get(name) ?? []))
      this.#excuse(tally, ...assumed.values());
  }

  /** By rule, at the end of a run. */
  tallies(): Record<string, RuleTally> {
    for (const { rule } of this.#held)
      this.#excuse(this.#tallies.get(rule.name) as RuleTally, excuse('unmatched-mapping'));
    return Object.fromEntries(this.#tallies);
  }

  #enable(rules: readonly ProtocolRule<RuleState>[], kind: MessageKey): readonly Enabled[] {
    const enabled = rules.flatMap((rule) => {
      const tally = rule.on.includes(kind) && this.#tallies.get(rule.name);
      return tally ? { rule, tally } : [];
    });
    this.#byKind.set(kind, enabled);
    return enabled;
  }

  /** The mapped messages do not justify the step, but a membership change or other messages may. */
  #reconsider<State extends RuleState>(
    rule: ProtocolRule<State>,
    step: Step,
    state: State,
    tally: RuleTally,
  ): void {
    const { undecoded, reconfigured } = this.#uncertainty;
    const afterChange = reconfigured.size > 0 && rule.check(step, state);
    if (afterChange !== false && !isViolation(afterChange) && !isExcuse(afterChange)) {
      tally.needsReconfiguration = true;
      return;
    }
    const assumed = new Map<string, Excuse>();
    const found = this.#uncertainty.assuming(() => {
      state.reconsider?.();
      return rule.check(step, state);
    }, assumed);
    if (isExcuse(found)) this.#excuse(tally, excuse(found), ...assumed.values());
    else if (!isViolation(found)) {
      // The second check also searches what is too costly for every message.
      if (assumed.size === 0) count(tally, found);
      else this.#excuse(tally, ...assumed.values());
    } else if (undecoded !== undefined) this.#excuse(tally, excuse('undecoded-message', undecoded));
    else this.#hold({ rule, step, found }, tally);
  }

  #hold(violated: Violated, tally: RuleTally): void {
    const { rule, step, found } = violated;
    const field = [step, ...found.evidence].find((one) => one?.unexplained)?.unexplained;
    if (field !== undefined) this.#excuse(tally, excuse('unexplained-field', field));
    else if (
      this.#violated.size < this.#violated.add(`${rule.name} ${step.from} ${found.isAlone}`).size
    )
      this.#held.push(violated);
  }

  #excuse(tally: RuleTally, ...more: Excuse[]): void {
    // With `tolerates: minority`, the only quorum below a majority that passes is exactly half.
    const named = more.map((one) =>
      one.name === 'flexible-quorum' && this.#uncertainty.toleratesMinority
        ? excuse('half-quorum')
        : one,
    );
    tally.excuses = sumOfExcuses([...(tally.excuses ?? []), ...named]);
  }

  #release(nowNs: number): void {
    const due = this.#held.filter(({ rule }) => !rule.counts || this.#byKind.has(rule.counts));
    if (due.length === 0 || !this.#isMappingSound()) return;
    this.#held = this.#held.filter((one) => !due.includes(one));
    for (const one of due) {
      (this.#tallies.get(one.rule.name) as RuleTally).checked += 1;
      this.found.push([one.step.from, eventOf(one.rule, one.step, one.found, nowNs)]);
    }
  }
}
