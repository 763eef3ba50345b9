/**
 * Tells a promise or an acceptance from a refusal, and which fields repeat those of its request.
 */

import type { MessageMapping } from '../../../../system-kind/messages/mapping.ts';
import { usualFlagIn } from '../behaviour.ts';
import { fractionOf, textAt, valuesAt } from '../columns.ts';
import {
  consentIn,
  isScalar,
  lastNameOf,
  type MessageType,
  pathsIn,
  type Sample,
  samplesOf,
} from '../samples.ts';
import { isNamedLikeStatus, usualStatusIn } from '../statuses.ts';

/** A type with the fields of its group, ballot and slot. */
export interface Placed {
  readonly type: MessageType;
  readonly place: MessageMapping;
}

export type Phases = readonly [prepares: Placed, accepts: Placed];

/**
 * Returns the responses that an acceptor had no reason to refuse: their ballot was the last to be
 * prepared, and won its first phase. The order of ballots is not yet known.
 */
function uncontested(responses: Placed, requests: Placed, [prepares, accepts]: Phases): Sample[] {
  const won = new Set(
    accepts.type.samples.map((one) => `${one.message.from} ${textAt(one, accepts.place.ballot)}`),
  );
  const instanceOf = (one: Sample, { group, slot }: MessageMapping): string =>
    `${textAt(one, group)} ${prepares.place.slot && textAt(one, slot)}`;
  const isPrepare = new Set(prepares.type.samples);
  const latest = new Map<string, { ballot: string; owner: string }>();
  return samplesOf([prepares.type, responses.type]).filter((one) => {
    const { from, to, request } = one.message;
    const [source, { place }] = isPrepare.has(one)
      ? [one, prepares]
      : request
        ? [request as Sample, requests]
        : [one, responses];
    const [instance, ballot] = [instanceOf(source, place), textAt(source, place.ballot)];
    const known = latest.get(instance);
    if (!isPrepare.has(one))
      return (
        !known || (known.owner === to && known.ballot === ballot && won.has(`${to} ${ballot}`))
      );
    latest.set(instance, { ballot, owner: from });
    return false;
  });
}

/** Returns the condition for success, or undefined if no field of the responses states it. */
export function successIn(
  responses: Placed,
  requests: Placed,
  phases: Phases,
): MessageMapping['when'] {
  const { type, place } = responses;
  const [prepares] = phases;
  const granted = uncontested(responses, requests, phases);
  const flag = consentIn(type) ?? usualFlagIn(type, granted) ?? usualFlagIn(type, type.samples);
  if (flag) return flag;
  // A promise mostly reports no acceptance, so that field would pass for a status.
  const ballots = valuesAt(prepares.type.samples, prepares.place.ballot ?? []);
  const reports = pathsIn(
    requests.type === prepares.type ? type.fields : [],
    (value, path) => isScalar(value) && !isNamedLikeStatus(path),
  ).filter((path) => {
    const values = [...valuesAt(type.samples, path)];
    return (
      values.includes('') ||
      (/^(0|-1)$/.test(values[0] ?? '') && values.slice(1).every((one) => ballots.has(one)))
    );
  });
  return usualStatusIn(
    type,
    granted,
    [place.group ?? [], place.ballot ?? [], place.slot ?? [], reports].flat(),
  );
}

/**
 * Whether paired responses repeat the ballot of their request, so that another one is a refusal.
 */
export const echoesBallot = (responses: Placed, requests: Placed, phases: Phases): boolean =>
  fractionOf(
    uncontested(responses, requests, phases),
    (one) =>
      textAt(one, responses.place.ballot) ===
      textAt(one.message.request as Sample, requests.place.ballot),
  ) > 0.5;

/**
 * Returns a promise that does not repeat the ballot of a prepare, if most do not. Only the first on
 * each link counts, because a later one may report an acceptance of the same proposer.
 */
export function promiseWithoutBallot(promises: Placed, prepares: Placed): Sample | undefined {
  const prepared = new Set(
    prepares.type.samples.map((one) => `${one.message.from} ${textAt(one, prepares.place.ballot)}`),
  );
  const byLink = Map.groupBy(
    promises.type.samples,
    (one) => `${one.message.from} ${one.message.to} ${textAt(one, promises.place.group)}`,
  );
  const firsts = [...byLink.values()].flatMap((own) => own.slice(0, 1));
  const others = firsts.filter(
    (one) => !prepared.has(`${one.message.to} ${textAt(one, promises.place.ballot)}`),
  );
  return 2 * others.length > firsts.length ? others[0] : undefined;
}

/**
 * Whether responses repeat the slot of their request. A field with another name than the request's
 * may be a transport's sequence number, so most of its values must come from earlier requests.
 */
export function echoesSlot(responses: Placed, requests: Placed): boolean {
  const [own, asked] = [responses.place.slot, requests.place.slot];
  if (typeof own !== 'string' || typeof asked !== 'string' || lastNameOf(own) === lastNameOf(asked))
    return true;
  const isRequest = new Set(requests.type.samples);
  const seen = new Set<string>();
  const echoes = samplesOf([requests.type, responses.type]).filter((one) => {
    if (!isRequest.has(one)) return seen.has(`${one.message.from} ${textAt(one, own)}`);
    seen.add(`${one.message.to} ${textAt(one, asked)}`);
    return false;
  });
  return 2 * echoes.length > responses.type.samples.length;
}
