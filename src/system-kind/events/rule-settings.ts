/** What an adapter's `events` say about the protocol rules. */

import { ruleNames } from '#checkers/invariants/leads';
import type { Events, PresetName } from './events.ts';
import type { EventSources } from './recorder.ts';

/** A preset for messages names a library that follows every rule, and so confirms them all. */
export function ruleSettingsIn(
  events: Events | PresetName = {},
): Pick<EventSources, 'skipRules' | 'confirmedRules'> {
  if (typeof events === 'string') return {};
  const { messages, skipRules, confirmedRules } = events;
  const isPreset = typeof messages === 'string' && messages !== 'none';
  return { skipRules, confirmedRules: isPreset ? ruleNames : confirmedRules };
}
