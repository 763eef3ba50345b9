/** Tells a pre-vote from a vote where both have one type. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import {
  fieldNamed,
  isBoolean,
  type MessageType,
  marked,
  pathsIn,
  type Sample,
  sole,
  valueIn,
} from './samples.ts';

type When = MessageMapping['when'];

export const preVoteName = /pre(vote|elect)|^(is)?pre$|dryrun/;

/** It also finds a flag that the run never sets. */
function namedFlag({ fields }: MessageType): When {
  const flag = fieldNamed(fields, [preVoteName], isBoolean);
  return flag === undefined ? undefined : { [flag]: false };
}

const meets = ({ fields }: Sample, when: When = {}): boolean =>
  Object.entries(when).every(([path, value]) => Boolean(valueIn(fields, path)) === value);

/** The only condition on a flag that fits. */
function flagWhere({ fields }: MessageType, fits: (when: When) => boolean): When {
  const conditions = pathsIn(fields, isBoolean).flatMap((path) =>
    [false, true].map((value) => ({ [marked(fields, path) ?? path]: value })),
  );
  return sole(conditions.filter(fits));
}

/**
 * The condition for a real request: each winner's last request meets it, and an earlier one of that
 * node does not. `elected` has the first append of each leadership.
 */
export function realRequestIn(campaign: MessageType, elected: readonly Sample[]): When {
  const campaigns = elected
    .map(({ message, order }) =>
      campaign.samples.filter((one) => one.message.from === message.from && one.order < order),
    )
    .filter((own) => own.length > 0);
  const fits = (when: When): boolean =>
    campaigns.length > 0 &&
    campaigns.every(
      (own) => meets(own.at(-1) as Sample, when) && own.some((one) => !meets(one, when)),
    );
  return namedFlag(campaign) ?? flagWhere(campaign, fits);
}

/** The same for the response. Null if it also responds to pre-votes, and nothing tells which. */
export function realVoteIn(votes: MessageType, campaign: MessageType, real: When): When | null {
  const named = namedFlag(votes);
  if (named !== undefined || real === undefined) return named;
  const [path = ''] = Object.keys(real);
  const [same] = pathsIn(
    votes.fields,
    (value, own) => isBoolean(value) && own === path.replace(/\?$/, ''),
  );
  if (same !== undefined) return { [marked(votes.fields, same) ?? same]: real[path] as boolean };
  const followsPreVote = ({ message: { from, to, request }, order }: Sample): boolean => {
    const asked = campaign.samples.findLast(
      (one) =>
        one.message.from === to && one.message.to === from && one.order < order && !one.isLost,
    );
    return !request && asked !== undefined && !meets(asked, real);
  };
  return votes.samples.some(followsPreVote) ? null : undefined;
}
