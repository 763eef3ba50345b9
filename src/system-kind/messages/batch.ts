/** Takes the messages out of the list that `events.batch` names. */

import { isRecord, namedMessage } from '#reports/trace/message-text';
import type { SentMessage } from './message.ts';
import { opened, scalarText, stepsOf, valueAt } from './values.ts';

/** The value of `events.batch` for an envelope whose whole content is the list. */
export const wholeContent = '$';

const isCompound = (value: unknown): boolean => Boolean(value) && scalarText(value) === undefined;

/**
 * Returns the messages of a batch, or undefined if the message has no such list. Each also gets the
 * other fields of the envelope, which may name its group.
 */
export function partsOf(sent: SentMessage, path: string | undefined): SentMessage[] | undefined {
  if (path === undefined || sent.isPart) return undefined;
  const steps = path === wholeContent ? [] : stepsOf(path);
  const list = opened(valueAt(sent.fields, steps));
  if (!Array.isArray(list)) return undefined;
  const items = list.map(opened);
  // Without a field name, only their types tell a list of messages from a tuple.
  if (!items.every((one) => (steps.length > 0 ? isCompound(one) : namedMessage(one))))
    return undefined;
  const { [steps[0] ?? '']: _, ...envelope } = isRecord(sent.fields) ? sent.fields : {};
  return items.map((item) => {
    const { label = 'message', qualified, fields = item } = namedMessage(item) ?? {};
    return {
      from: sent.from,
      to: sent.to,
      label,
      qualified,
      fields: isRecord(fields) ? { ...envelope, ...fields } : fields,
      isPart: true,
    };
  });
}
