/** Names the messages of Paxos by their order, where types are numbers or have other names. */

import { isPositional, textAt } from '../columns.ts';
import { commandIn, type MessageType, pathsIn, type Sample, valueIn } from '../samples.ts';
import { ballotAt, ballotFieldOf, names, partsOfBallot } from './fields.ts';
import { withLayouts } from './layout.ts';

/** By message. A paired response has that of its request. */
type Ballots = ReadonlyMap<unknown, string>;

function ballotsOf(types: readonly MessageType[]): Ballots {
  const ballots = new Map<unknown, string>();
  const first = types.find(ballotFieldOf);
  const parts = (first && partsOfBallot(first.samples, ballotFieldOf(first) as string)) ?? [];
  for (const type of types) {
    const paths = [ballotAt(type.fields, ballotFieldOf(type), parts) ?? []].flat();
    if (paths.length === 0 || /term/i.test(paths.join())) continue;
    for (const one of type.samples) ballots.set(one, textAt(one, paths));
  }
  for (const one of types.flatMap(({ samples }) => samples)) {
    const inherited = ballots.get(one.message.request);
    if (inherited !== undefined) ballots.set(one, inherited);
  }
  return ballots;
}

type Route = (message: Sample['message']) => readonly [earlier: string, later: string];

/** A response goes back on the link of its request. */
const responds: Route = ({ from, to }) => [`${from} ${to}`, `${to} ${from}`];

/** The next phase begins at the node that got the responses. */
const continues: Route = ({ from, to }) => [to, from];

/** Whether nearly all of `later` follow a message of `earlier` with the same ballot. */
function follows(
  earlier: MessageType,
  later: MessageType,
  route: Route,
  ballots: Ballots,
): boolean {
  const keyOf = (one: Sample, side: 0 | 1): string =>
    `${route(one.message)[side]} ${ballots.get(one)}`;
  const firstSent = new Map(earlier.samples.toReversed().map((one) => [keyOf(one, 0), one.order]));
  const following = later.samples.filter(
    (one) => (firstSent.get(keyOf(one, 1)) ?? Infinity) < one.order,
  );
  return following.length > 0.9 * later.samples.length;
}

/** Returns whether the messages of a type go back to the sender of a request with their ballot. */
export const respondsTo = (request: MessageType, type: MessageType): boolean =>
  follows(request, type, responds, ballotsOf([request, type]));

function carriesValues({ fields, layout }: MessageType): boolean {
  const paths = [layout?.value ?? commandIn(fields) ?? []].flat();
  return (
    2 * fields.filter((one) => paths.some((path) => valueIn(one, path))).length > fields.length
  );
}

/** The types must be in the order of their first messages. */
function namedByOrder(all: readonly MessageType[]): MessageType[] | undefined {
  const ballots = ballotsOf(all);
  const types = all.filter(({ samples }) => samples.some((one) => ballots.has(one)));
  /** The first later type that fits. A refusal appears only after the first contention. */
  const next = (previous: MessageType | undefined, route: Route): MessageType | undefined =>
    previous &&
    types
      .slice(types.indexOf(previous) + 1)
      .find(
        (one) =>
          follows(previous, one, route, ballots) && (route === responds || carriesValues(one)),
      );
  for (const prepare of types) {
    const promise = next(prepare, responds);
    const accept = next(promise, continues);
    const accepted = next(accept, responds);
    if (accepted === undefined) continue;
    // A decision needs no ballot, and `paxosMappings` checks that it comes from the proposers.
    const notice = all
      .slice(all.indexOf(accepted) + 1)
      .find(({ layout }) => layout?.value && !layout.ballot);
    const roles = Object.entries({
      prepare,
      promise,
      accept,
      accepted,
      decide: next(accepted, continues),
      learn: notice,
    });
    return all.map((one) => ({
      ...one,
      name: roles.find(([, type]) => type === one)?.[0] ?? one.name,
    }));
  }
  return undefined;
}

/** Renames `Accept` where it is the response to `Propose`, and not the request of phase 2. */
export function withAcceptAsResponse(types: readonly MessageType[]): readonly MessageType[] {
  const [promise, propose, accept] = [names.promise, /propos(?!er)/, names.accept].map((word) =>
    types.find((one) => word.test(one.name) && ballotFieldOf(one)),
  );
  if (!promise || !propose || !accept || propose === accept) return types;
  const ballots = ballotsOf(types);
  const isResponse =
    follows(promise, propose, continues, ballots) && follows(propose, accept, responds, ballots);
  return isResponse ? types.with(types.indexOf(accept), { ...accept, name: 'accepted' }) : types;
}

/** Both phases are among the first types of a run. */
const searchedTypesMax = 6;

/** Returns the types with the names of the phases, or none if they do not behave like Paxos. */
export function withPaxosNames(all: readonly MessageType[]): MessageType[] {
  const tuples = all
    .filter(({ fields }) => pathsIn(fields, (_, path) => isPositional(path)).length > 0)
    .slice(0, searchedTypesMax);
  for (const [i, prepare] of tuples.entries()) {
    for (const accept of tuples.slice(i + 2)) {
      const named = namedByOrder(withLayouts(all, prepare, accept) ?? []);
      if (named?.[all.indexOf(accept)]?.name === 'accept') return named;
    }
  }
  return namedByOrder(all) ?? [];
}
