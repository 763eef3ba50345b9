/**
 * Converts the effects of a stepped node to protocol events. A simulation records the effects
 * directly. A real node runs in another process, so it logs a line for each effect, and the
 * patterns here match those lines.
 */

import { rejectionPrefix } from '#checkers/invariants/deliveries';
import type { Captured, Matched } from '#checkers/invariants/log-event';
import type { Events, PresetName } from '../../system-kind/events/events.ts';
import { abridged, EffectPattern } from '../../system-kind/events/patterns.ts';
import type { EventRecorder } from '../../system-kind/events/recorder.ts';
import type { Effect } from './contract.ts';

/** The effects that report a protocol event. */
export type EventEffect = Extract<Effect, { type: 'role' | 'apply' | 'snapshot' | 'members' }>;

/**
 * Matches the log line of an `apply` effect. The value is the user's data, so it may be any text.
 */
export const appliedLine = new EffectPattern(/^event: applied (?<index>\d+) "(?<value>.*)"$/s);

/**
 * Describes what the node's state machine has rejected, or returns undefined if it rejected
 * nothing.
 */
export function rejectedIn(effect: EventEffect): string | undefined {
  if (effect.type === 'snapshot' && effect.foreign) return 'a foreign snapshot';
  if (effect.type !== 'apply') return undefined;
  const expected = effect.expected ?? effect.index;
  return expected === effect.index ? undefined : `index ${effect.index}, and expected ${expected}`;
}

/** Returns the log line of an effect, such as `event: leader in term 3`. */
export function eventLine(effect: EventEffect): string {
  const rejected = rejectedIn(effect);
  if (rejected) return rejectionPrefix + rejected;
  switch (effect.type) {
    case 'role':
      return `event: ${effect.role} in term ${effect.term}`;
    case 'apply':
      return `event: applied ${effect.index} ${JSON.stringify(abridged(effect.value))}`;
    case 'snapshot':
      return `event: installed snapshot ${effect.index}`;
    case 'members':
      return `event: members ${effect.members.join(' ')}`;
  }
}

function capturedOf(effect: EventEffect): Captured {
  if (effect.type === 'role') {
    const { role, term, isFromMessage } = effect;
    return role === 'leader' ? { ballot: `${term}`, ...(isFromMessage && { isFromMessage }) } : {};
  }
  if (effect.type === 'members') return {};
  const index = `${effect.index}`;
  return effect.type === 'apply' ? { index, value: abridged(effect.value) } : { index };
}

/** Records the effect as a protocol event of its node. `line` must be the effect's `eventLine`. */
export function recordEffect(recorder: EventRecorder, effect: EventEffect, line: string): void {
  if (rejectedIn(effect)) return recorder.line(effect.node, line);
  const key = effect.type === 'role' ? effect.role : effect.type;
  recorder.report(effect.node, key, capturedOf(effect), line);
}

const rolePatterns = {
  leader: new EffectPattern(/^event: leader in term (?<term>\d+)$/),
  candidate: new EffectPattern(/^event: candidate /),
  follower: new EffectPattern(/^event: follower /),
};

/**
 * Returns a candidate's term from the log line of its `role` effect. The event itself omits that
 * term, so that no invariant compares it.
 */
export const campaignTermIn = ({ isEffect, line = '' }: Matched): string | undefined =>
  isEffect && /^event: candidate in term (\d+)$/.exec(line)?.[1];

const effectPatterns = {
  ...rolePatterns,
  apply: appliedLine,
  snapshot: new EffectPattern(/^event: installed snapshot (?<index>\d+)$/),
};

/**
 * Returns the event patterns of a stepped system, which match the lines of `eventLine`. The
 * adapter's own `events` take precedence.
 */
export function eventsOf(declared: Events | PresetName = {}, isLeaderless = false): Events {
  const own = typeof declared === 'string' ? { preset: declared } : declared;
  const { apply, snapshot } = effectPatterns;
  const events = { ...(!isLeaderless && rolePatterns), apply, snapshot, ...own };
  const optional = (['candidate', 'follower', 'apply'] as const).filter((key) => events[key]);
  return { ...events, optional: [...optional, ...(own.optional ?? [])] };
}

/**
 * Returns the keys of an `eventsOf` result whose events come from effects, and not from the
 * adapter's own patterns.
 */
export const reportedKeys = (events: unknown): string[] =>
  Object.entries(effectPatterns).flatMap(([key, own]) => (Object(events)[key] === own ? key : []));
