/** Who responded to the candidates of a stall in which elections keep failing. */

import { listed, plural } from '../../kit/text.ts';
import type { EvidenceStep, LivenessEvidence } from '../../run/results.ts';
import type { RunEvent, RunEvents } from '../../run/types.ts';
import { isPeerMessage } from '../../sequence/steps.ts';
import { refusalTest } from '../refusals.ts';
import { isResponse, quoted } from '../stall-messages.ts';

/** A correct election may take two rounds. */
const fewestRounds = 3;

const isOfElection = ({ label = '' }: RunEvent): boolean =>
  /vote|prepare|promise/i.test(label) && !/^pre_?vote/i.test(label);

const isVote = (message: RunEvent): boolean =>
  isResponse(message) || /^(?:vote|promise)$/i.test(message.label ?? '');

/** One campaign of a candidate: its request to each peer, and the responses that reached it. */
interface Round {
  readonly requests: RunEvent[];
  readonly responses: RunEvent[];
}

/** A candidate's next request to a peer that it has asked already begins another round. */
function roundsIn(messages: readonly RunEvent[], toMs: number): Round[] {
  const rounds: Round[] = [];
  const current = new Map<string | undefined, Round>();
  const timeOf = (one: RunEvent): number => (isVote(one) ? (one.endMs ?? Infinity) : one.timeMs);
  for (const one of messages
    .filter((m) => timeOf(m) <= toMs)
    .sort((a, b) => timeOf(a) - timeOf(b))) {
    if (isVote(one)) {
      current.get(one.to)?.responses.push(one);
      continue;
    }
    let round = current.get(one.node);
    if (round === undefined || round.requests.some(({ to }) => to === one.to)) {
      round = { requests: [], responses: [] };
      rounds.push(round);
      current.set(one.node, round);
    }
    round.requests.push(one);
  }
  return rounds;
}

/**
 * Describes the round with the most votes, if candidates campaigned until the stall's second half
 * and no node is known to have led in it.
 */
export function missingVoteSteps(
  { fromMs, toMs }: Pick<LivenessEvidence, 'fromMs' | 'toMs'>,
  { list, hasEveryMessage }: Pick<RunEvents, 'list' | 'hasEveryMessage'>,
  leaderships: readonly { readonly endMs: number }[],
): EvidenceStep[] {
  const middleMs = (fromMs + toMs) / 2;
  if (!hasEveryMessage || leaderships.some(({ endMs }) => endMs > middleMs)) return [];
  const messages = list.filter(isPeerMessage);
  const isRefusal = refusalTest(messages, fromMs);
  const elections = messages.filter((one) => one.timeMs >= fromMs && isOfElection(one));
  const rounds = roundsIn(elections, toMs);
  const lastMs = rounds.at(-1)?.requests[0]?.timeMs ?? 0;
  if (rounds.length < fewestRounds || lastMs < middleMs) return [];
  const sendersOf = (some: readonly RunEvent[]) => new Set(some.map(({ node }) => node));
  const votersOf = ({ responses }: Round) => sendersOf(responses.filter((one) => !isRefusal(one)));
  // The last round may have been cut short, so the earliest of the best is shown.
  const best = rounds.reduce((a, b) => (votersOf(b).size > votersOf(a).size ? b : a));
  const [request] = best.requests as [RunEvent];
  const [voters, responders] = [votersOf(best), sendersOf(best.responses)];
  const asked = new Set(best.requests.flatMap(({ to }) => to ?? []));
  const outcomes = [
    [voters, 'granted it'],
    [responders.difference(voters), 'refused'],
    [asked.difference(responders), 'did not respond'],
  ] as const;
  const told = outcomes.flatMap(([nodes, verb]) =>
    nodes.size === 0 ? [] : `${listed([...nodes].sort())} ${verb}`,
  );
  const { node, to, timeMs } = request;
  const text = `The best of ${plural(rounds.length, 'election round')}: ${node} asked for a vote, and ${told.join('; ')}. It sent ${quoted(request)}`;
  return [{ kind: 'liveness', timeMs, node, ...(to && { to }), text, isDecisive: true }];
}
