/** Separates a request from a response that has the same name. */

import { meets } from '../../../system-kind/messages/values.ts';
import { respondsTo } from './behaviour.ts';
import { isBoolean, type MessageType, responseWord, type Sample, selected } from './samples.ts';

type When = NonNullable<MessageType['selector']['when']>;

const partOf = (type: MessageType, samples: readonly Sample[], when?: When): MessageType => ({
  ...type,
  selector: selected(type, when),
  samples,
  fields: samples.map(({ fields }) => fields),
});

/** Returns one type for each outer variant, such as `Request::Accept` and `Response::Accept`. */
function byVariant(type: MessageType): MessageType[] {
  const groups = Map.groupBy(type.samples, ({ message }) => message.qualified ?? message.label);
  if (groups.size === 1) return [type];
  return [...groups].map(([name, own]) => ({
    ...partOf(type, own),
    selector: { ...type.selector, type: name },
  }));
}

/** Returns the conditions that the first message meets, and that the second does not. */
function differences(own: Sample, other: Sample): When[] {
  return [...own.fields]
    .flatMap(([path, value]): When[] => {
      const isTag = isBoolean(value) || typeof value === 'string';
      if (!other.fields.has(path)) return [{ [path]: '*' }];
      return isTag && !/\d/.test(String(value)) ? [{ [path]: value as string | boolean }] : [];
    })
    .concat([...other.fields.keys()].map((path) => ({ [`${path}?`]: 0 })))
    .filter((when) => meets(own.message.fields, when) && !meets(other.message.fields, when));
}

/** Returns the requests and the responses within a type, if a field tells them apart. */
function byFields(type: MessageType): MessageType[] {
  const first = type.samples[0] as Sample;
  const { from, to } = first.message;
  const reply = type.samples.find(({ message }) => message.from === to && message.to === from);
  if (reply === undefined) return [type];
  for (const asks of differences(first, reply)) {
    const isRequest = ({ message }: Sample): boolean => meets(message.fields, asks);
    const { true: asked = [], false: others = [] } = Object.groupBy(type.samples, (one) =>
      String(isRequest(one)),
    );
    const requests = partOf(type, asked, asks);
    if (!respondsTo(partOf(type, others), requests)) continue;
    const responds = differences(reply, first).find((when) =>
      type.samples.every((one) => meets(one.message.fields, when) !== isRequest(one)),
    );
    if (responds) return [requests, partOf(type, others, responds)];
  }
  return [type];
}

/**
 * Splits the types that have both requests and responses. Of two types with one name, the one that
 * responds to the other gets the name of a response.
 */
export function withDirections(all: readonly MessageType[]): MessageType[] {
  const types = all.flatMap(byVariant).flatMap((one) => {
    const hasNamesake = all.some((other) => other !== one && other.name === one.name);
    return hasNamesake || responseWord.test(one.name) ? one : byFields(one);
  });
  return types.map((type) =>
    types.some((one) => one !== type && one.name === type.name && respondsTo(type, one))
      ? { ...type, name: `${type.name}reply` }
      : type,
  );
}
