/** Recognizes a pre-vote that has a type of its own by its place in an election. */

import { respondsTo } from './behaviour.ts';
import {
  isNumeric,
  lastNameOf,
  type MessageType,
  pathsIn,
  type Sample,
  samplesOf,
} from './samples.ts';

const linkOf = ({ message }: Sample): string => `${message.from} ${message.to}`;

/**
 * Returns, for each message, the last earlier one of `requests` that its sender had received from
 * its receiver.
 */
export function latestRequests(
  messages: readonly Sample[],
  requests: readonly Sample[],
): Map<Sample, Sample | undefined> {
  const byLink = Map.groupBy(
    requests.filter(({ isLost }) => !isLost).toSorted((a, b) => a.order - b.order),
    linkOf,
  );
  return new Map(
    messages.map((one) => [
      one,
      byLink
        .get(`${one.message.to} ${one.message.from}`)
        ?.findLast(({ order }) => order < one.order),
    ]),
  );
}

const numberNamesOf = ({ fields }: MessageType): Set<string> =>
  new Set(pathsIn(fields, isNumeric).map(lastNameOf));

/**
 * Whether most leaders sent `poll`, then `campaign`, and then heard from a peer before they led. So
 * a response to `poll` made none of them a leader. A pre-vote also has as many numbers as a request
 * for votes, which a forwarded request or a ping that precedes an election does not.
 */
function isPollFor(
  poll: MessageType,
  campaign: MessageType,
  firstAppends: readonly Sample[],
  all: readonly Sample[],
): boolean {
  const pollsFirst = ({ message: { from: leader }, order }: Sample): boolean => {
    const [polled, asked] = [poll, campaign].map(({ samples }) =>
      samples.findLast((one) => one.message.from === leader && one.order < order),
    );
    if (!polled || !asked || polled.order > asked.order) return false;
    const began = campaign.samples.find(
      (one) => one.message.from === leader && one.order > polled.order,
    );
    return all.slice(began?.order, order).some(({ message }) => message.to === leader);
  };
  return (
    numberNamesOf(poll).size >= numberNamesOf(campaign).size &&
    2 * firstAppends.filter(pollsFirst).length >= firstAppends.length
  );
}

/** Returns the types that respond only to the polls. A type that also has the votes is not one. */
function responsesTo(
  poll: MessageType,
  campaign: MessageType,
  types: readonly MessageType[],
): MessageType[] {
  const others = types.filter((one) => one !== poll && one !== campaign);
  const votes = others.filter((one) => respondsTo(one, campaign));
  return others.filter((one) => votes.length > 0 && !votes.includes(one) && respondsTo(one, poll));
}

/**
 * Gives the pre-votes and their responses the usual names. `requests` are the types with a term
 * that are no appends, and `campaigns` are those that each leader has sent in its own term.
 */
export function withPreVoteNames(
  types: readonly MessageType[],
  requests: readonly MessageType[],
  campaigns: readonly MessageType[],
  firstAppends: readonly Sample[],
): MessageType[] {
  const all = samplesOf(types);
  const names = new Map<MessageType, string>();
  // A follower has sent responses before it campaigns, whatever their names are.
  const unprompted = requests.filter(
    (one) =>
      one.samples.every(({ message }) => !message.request) &&
      !types.some((other) => other !== one && respondsTo(one, other)),
  );
  for (const campaign of campaigns) {
    for (const poll of unprompted) {
      if (poll === campaign || !isPollFor(poll, campaign, firstAppends, all)) continue;
      names.set(poll, 'prevote');
      for (const one of responsesTo(poll, campaign, types)) names.set(one, 'prevotereply');
    }
  }
  return types.map((one) => (names.has(one) ? { ...one, name: names.get(one) as string } : one));
}
