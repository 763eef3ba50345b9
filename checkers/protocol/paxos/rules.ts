/** The rules of Paxos. Sections are those of Lamport, "Paxos Made Simple". */

import { precedes } from '../../invariants/rank.ts';
import type { Sufficiency } from '../elections.ts';
import { type Finding, otherQuorums, outOf, type ProtocolRule, unknownVoters } from '../rule.ts';
import type { Step } from '../step.ts';
import type { PaxosState } from './state.ts';

const reported = 'promise.acceptedBallot|promise.entries';

const forSlot = (slot: string | undefined): string => (slot ? ` for slot ${slot}` : '');

const findingOf = (sufficiency: Exclude<Sufficiency, 'none'>): Finding =>
  sufficiency === 'majority' ? 'holds' : 'flexible-quorum';

const isNewProposal = (step: Step, state: PaxosState): boolean =>
  state.slot(step.slot).proposals.get(step.ballot)?.first === step;

export const completePromise: ProtocolRule<PaxosState> = {
  name: 'complete-promise',
  source: 'Paxos Made Simple, 2.2',
  on: ['promise'],
  needs: [reported, 'accepted'],
  counts: 'accepted',
  causes: [
    '`promise` also matches a refusal, or a response that carries the chosen value.',
    'A promise is split into several messages.',
  ],
  standing: { necessity: 'a proposer learns of a chosen value only from such reports' },
  check(step, state) {
    const { from, to, ballot, slot, reports } = step;
    // A refusal may name the ballot of another proposer.
    if (!reports || state.hasPromised(step) || !state.elections.of(to, ballot, slot))
      return undefined;
    const due = state
      .mustRemember(from, slot ?? (reports.has('') ? '' : undefined))
      .filter((one) => precedes(one.ballot, ballot) && (one.slot !== undefined || reports.has('')));
    const omitted = due.find((one) => {
      const stated = reports.get(one.slot ?? '');
      return !stated || precedes(stated, one.ballot);
    });
    if (omitted === undefined) return due.length > 0 ? 'holds' : undefined;
    return {
      text: `${from} promised ballot ${ballot} without reporting what it accepted${forSlot(omitted.slot)} in ballot ${omitted.ballot}`,
      evidence: [omitted],
    };
  },
};

/** Otherwise a first phase could have told nothing, as for the owner of a slot's first ballot. */
const replacesValue = ({ slot, ballot, value }: Step, state: PaxosState): boolean =>
  state
    .slot(slot)
    .proposals.values()
    .some(({ first }) => precedes(first.ballot, ballot) && (!value || first.value !== value));

export const proposalQuorum: ProtocolRule<PaxosState> = {
  name: 'proposal-quorum',
  source: 'Paxos Made Simple, 2.2',
  on: ['accept'],
  needs: ['prepare', 'promise', 'accept'],
  counts: 'promise',
  causes: ['Promises also travel in a message that is not mapped.', unknownVoters],
  standing: otherQuorums,
  check(step, state) {
    const { from, ballot, slot } = step;
    const { elections } = state;
    if (!isNewProposal(step, state)) return undefined;
    const election = elections.of(from, ballot, slot);
    if (!election) return replacesValue(step, state) ? 'unprepared-ballot' : undefined;
    const [supporters, voters] = [elections.supporters(from, election), state.voters(from)];
    if (voters < 2) return 'voters';
    const sufficiency = elections.sufficiency('election', supporters, voters);
    if (sufficiency !== 'none') return findingOf(sufficiency);
    // Anyone may propose the chosen value again.
    const isRepeat = state
      .slot(slot)
      .proposals.values()
      .some(({ first }) => first !== step && first.value === step.value);
    if (isRepeat && state.mayBeChosen(slot)) return undefined;
    const last = state.latePromises.get(from, election.first.slot ?? '');
    const late = last && last.after >= election.first.number ? last : undefined;
    const cause = late
      ? `; its promise from ${late.step.from} was for ballot ${late.step.ballot}`
      : '';
    return {
      text: `${from} proposed in ballot ${ballot}${forSlot(slot)} with the promises of only ${outOf(supporters, voters)}${cause}`,
      evidence: [election.first, ...election.grants.values()],
      arrivals: late ? [late] : [],
      isAlone: supporters.length === 1,
    };
  },
};

/** What a promise, or the proposer's own acceptor, tells about a slot. */
interface Report {
  readonly step: Step;
  readonly ballot: string;
}

/** Whether a quorum that includes this report cannot lead to the proposed value. */
function forbids(
  { ballot }: Report,
  all: readonly Report[],
  step: Step,
  state: PaxosState,
): boolean {
  const { proposals } = state.slot(step.slot);
  const isSource = ({ first }: { first: Step }): boolean =>
    first !== step && (first.value ?? step.value) === step.value && !precedes(first.ballot, ballot);
  const reported = proposals.get(ballot);
  if (reported && isSource(reported)) return false;
  return (
    !proposals.values().some(isSource) &&
    // A proposer may crash after its own acceptance, so that no message shows the value.
    all.every((one) => proposals.has(one.ballot) || precedes(one.ballot, ballot)) &&
    !state.mayHaveProposedAfter(step, ballot)
  );
}

export const highestValue: ProtocolRule<PaxosState> = {
  name: 'highest-value',
  source: 'Paxos Made Simple, 2.2',
  on: ['accept'],
  needs: [reported, 'accept.value'],
  counts: 'promise',
  causes: ['`accept.value` includes a field that each proposer sets anew.'],
  standing: { safeDesign: 'a proposal may transform the previous value, as in CASPaxos' },
  check(step, state) {
    const { from, ballot, slot = '', value } = step;
    const { elections } = state;
    const election = isNewProposal(step, state) && elections.of(from, ballot, slot);
    if (!election || value === undefined) return undefined;
    const { proposals } = state.slot(slot);
    const reports: Report[] = [
      ...election.grants
        .values()
        .map((one) => ({ step: one, ballot: one.reports?.get(slot) ?? '' })),
      ...state.mustRemember(from, slot).map((one) => ({ step: one, ballot: one.ballot })),
      // Zero may stand for no acceptance.
    ].filter((one) => /[1-9]/.test(one.ballot) && precedes(one.ballot, ballot));
    if (!reports.some((one) => proposals.has(one.ballot))) return undefined;
    const against = reports.filter((one) => forbids(one, reports, step, state));
    // The proposer may have used any quorum of the promises that had arrived.
    const quorum = elections
      .supporters(from, election)
      .filter((node) => !against.some((one) => one.step.from === node));
    const sufficiency = elections.sufficiency('election', quorum, state.voters(from));
    if (against.length === 0) return 'holds';
    if (sufficiency !== 'none') return findingOf(sufficiency);
    const highest = against.reduce((a, b) => (precedes(a.ballot, b.ballot) ? b : a));
    return {
      text: `${from} proposed a value${forSlot(slot)} in ballot ${ballot}, but ${highest.step.from} had accepted another in ballot ${highest.ballot}`,
      evidence: [proposals.get(highest.ballot)?.first, ...against.map((one) => one.step)],
    };
  },
};

function checkDecision(node: string, slot: string, state: PaxosState): Finding {
  const proposals = [...state.slot(slot).proposals.values()];
  // The owner of a slot may skip it without a proposal.
  if (proposals.length === 0) return state.voters(node) < 2 ? 'voters' : 'unproposed-slot';
  if (proposals.some(({ first }) => state.voters(first.from) < 2)) return 'voters';
  const support = proposals.map((one) => state.replication(one, node));
  if (support.includes('majority')) return 'holds';
  if (support.includes('flexible')) return 'flexible-quorum';
  const best = proposals.reduce((a, b) =>
    state.acceptors(a, node).length > state.acceptors(b, node).length ? a : b,
  );
  // A new leader may propose all open slots in one message of another type.
  const { ballot, number } = best.first;
  if (
    state.uncertainty.mayHaveHeard(node, number) &&
    state.mayHaveProposedAfter({ from: node, slot }, ballot)
  )
    return undefined;
  const acceptors = state.acceptors(best, node);
  const voters = state.voters(best.first.from);
  const possible = [...acceptors, ...state.askedOtherwise(best.first, acceptors)];
  if (state.elections.sufficiency('replication', possible, voters) !== 'none') return undefined;
  // The node may have added up the acceptances of different ballots.
  const others = proposals
    .flatMap(({ acceptances }) => [...acceptances.values()])
    .filter(({ from, to }) => to === node && !acceptors.includes(from))
    .slice(-voters);
  return {
    text: `${node} decided slot ${slot}, but no ballot had a quorum: only ${outOf(acceptors, voters)} had accepted in ballot ${best.first.ballot}`,
    evidence: [best.first, ...best.acceptances.values(), ...others],
    isAlone: acceptors.length === 1,
  };
}

export const decisionQuorum: ProtocolRule<PaxosState> = {
  name: 'decision-quorum',
  source: 'Paxos Made Simple, 2.3',
  on: ['decide', 'accept'],
  needs: ['prepare', 'accept.slot', 'accepted', 'decide|accept.commit'],
  counts: 'accepted',
  causes: ['Acceptances also travel in a message that is not mapped.', unknownVoters],
  standing: otherQuorums,
  check({ from }, state) {
    const findings = state.announced.map((slot) => checkDecision(from, slot, state));
    return (
      findings.find((one) => typeof one === 'object') ??
      findings.find((one) => one === 'flexible-quorum' || one === 'unproposed-slot') ??
      findings[0]
    );
  },
};
