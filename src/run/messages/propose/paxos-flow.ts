/** Names the messages of Paxos by their order, where types are numbers or have other names. */

import { scalarText } from '../../../system-kind/messages/values.ts';
import { ballotIn } from './paxos.ts';
import { commandIn, type MessageType, type Sample, valueIn } from './samples.ts';

const most = 0.9;

/** The share of `later` that follows a message of `earlier` with the same ballot. */
function shareAfter(
  earlier: MessageType,
  later: MessageType,
  keysOf: (message: Sample['message']) => readonly [earlier: string, later: string],
): number {
  const ballotOf = (type: MessageType) => {
    const paths = [ballotIn(type)].flat();
    return ({ fields }: Sample): string =>
      paths.map((path) => scalarText(valueIn(fields, path))).join();
  };
  const [ofEarlier, ofLater] = [ballotOf(earlier), ballotOf(later)];
  const firstSent = new Map(
    earlier.samples
      .toReversed()
      .map((one) => [`${keysOf(one.message)[0]} ${ofEarlier(one)}`, one.order]),
  );
  const following = later.samples.filter(
    (one) => (firstSent.get(`${keysOf(one.message)[1]} ${ofLater(one)}`) ?? Infinity) < one.order,
  );
  return following.length / later.samples.length;
}

/** Each goes back on the link of a request. */
const responds = (request: MessageType, response: MessageType): boolean =>
  shareAfter(request, response, ({ from, to }) => [`${from} ${to}`, `${to} ${from}`]) > most;

/** Each is sent by a node that was sent such a response. */
const continues = (response: MessageType, request: MessageType): boolean =>
  shareAfter(response, request, ({ from, to }) => [to, from]) > most;

function carriesValues({ fields }: MessageType): boolean {
  const paths = [commandIn(fields) ?? []].flat();
  return (
    2 * fields.filter((one) => paths.some((path) => valueIn(one, path))).length > fields.length
  );
}

/** The types must be in the order of their first messages. */
export function withPaxosNames(all: readonly MessageType[]): MessageType[] {
  const types = all.filter((one) => ballotIn(one) && !/term/i.test(String(ballotIn(one))));
  /** The first later type that fits. A refusal appears only after the first contention. */
  const next = (
    previous: MessageType | undefined,
    fits: (previous: MessageType, one: MessageType) => boolean,
  ) => previous && types.slice(types.indexOf(previous) + 1).find((one) => fits(previous, one));
  const proposes = (response: MessageType, one: MessageType): boolean =>
    continues(response, one) && carriesValues(one);
  for (const prepare of types) {
    const promise = next(prepare, responds);
    const accept = next(promise, proposes);
    const accepted = next(accept, responds);
    if (accepted === undefined) continue;
    const decide = next(accepted, proposes);
    const roles = Object.entries({ prepare, promise, accept, accepted, decide });
    return all.map((one) => ({ ...one, name: roles.find(([, type]) => type === one)?.[0] ?? '' }));
  }
  return [];
}
