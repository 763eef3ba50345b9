/** Which faults a history had. */

import { messageTypeIn } from '#nemesis/message-type';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';

const outcomeOf = (value: unknown): unknown =>
  Reflect.get(Object(Reflect.get(Object(value), 'outcome')), 'kind');

/** Whether a fault of one of these kinds was injected, and not only for one type of message. */
export const wasInstalled = (history: History, kinds: readonly string[]): boolean =>
  remarksIn(history).some(
    ({ type, f, value }) =>
      type === 'info' &&
      kinds.includes(f) &&
      outcomeOf(value) === 'installed' &&
      messageTypeIn(f, Reflect.get(Object(value), 'detail')) === undefined,
  );
