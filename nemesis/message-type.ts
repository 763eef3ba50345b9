/** The parameter `type` of `partition` and `loss`, which limits them to one type of message. */

import { z } from 'zod';
import { fieldOf } from '#packages/core/fields';
import { type Miss, observed } from '#packages/core/observation';
import type { Firing, Observed } from './fault.ts';
import { linkText, noLinks } from './links-around.ts';
import type { FilterCounts, MessageRule } from './world/message-filters.ts';

export const messageType = z.string().min(1).max(200).optional();

/** The type of message to which a fault is limited, if any. */
export function messageTypeIn(kind: string, parameters: unknown): string | undefined {
  const type = kind === 'partition' || kind === 'loss' ? fieldOf(parameters, 'type') : undefined;
  return typeof type === 'string' ? type : undefined;
}

export const cannotFilterMessages =
  'messages can be chosen by type only for Maelstrom nodes, and in simulation for built-in algorithms and stepped or async nodes';

const listedTypesMax = 30;

function missOf({ type, links }: MessageRule, { matched, types }: FilterCounts): Miss {
  const quoted = JSON.stringify(type);
  if (matched > 0) {
    const cause = `no message of the type ${quoted} happened to be lost, out of ${matched}`;
    return { cause, remedy: 'raise `loss`', mayBeChance: true };
  }
  if (types.has(type)) {
    return {
      cause: `messages of the type ${quoted} passed other links, but not ${links.map(linkText).join(', ')}`,
      remedy: 'change the `target` or the `direction`',
    };
  }
  const seen = [...types].sort().slice(0, listedTypesMax).join(', ') || 'none';
  return {
    cause: `no message had the type ${quoted} during the fault (types seen: ${seen})`,
    remedy: 'correct `type`, or move the fault to a time when such messages are sent',
  };
}

/** Applies the rule until `world.links.heal`. Its evidence is the number of affected messages. */
export function filterMessages(rule: MessageRule, { owner, world }: Firing): Observed {
  if (rule.links.length === 0) return noLinks;
  const counts = world.links.filter?.(owner, rule);
  if (counts === undefined) return { kind: 'skipped', reason: cannotFilterMessages };
  const links = rule.links.map(linkText);
  const label = rule.action === 'hold' ? 'messages held' : 'messages dropped';
  return {
    kind: 'installed',
    detail: { type: rule.type, style: rule.action, links },
    // Other messages pass, so the links are neither cut nor healthy.
    affected: { links, isCut: false },
    observe: () => observed({ [label]: counts.affected }, missOf(rule, counts)),
  };
}
