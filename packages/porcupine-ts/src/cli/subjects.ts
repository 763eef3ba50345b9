/** The models that the command line has, and the initial values that each accepts. */

import { BadInput } from '../errors.ts';
import { show } from '../history/source.ts';
import type { Model } from '../model.ts';
import { keyed } from '../models/keyed.ts';
import {
  collectionSubjects as collections,
  isRecord,
  kvSubject,
  multiRegisterSubject,
  registerSubject,
  type Subject,
} from '../subjects/index.ts';

export type { Subject };

type Init = readonly [allowed: string, accepts: (init: unknown) => boolean];

const aList: Init = ['a list, such as [1, 2]', Array.isArray];
const ofType = (allowed: string, type: string): Init => [allowed, (init) => typeof init === type];

const subjects: Readonly<
  Record<string, readonly [create: (init: unknown) => Subject, init?: Init]>
> = {
  register: [registerSubject(false)],
  'cas-register': [registerSubject(true)],
  kv: [kvSubject, ofType('a text', 'string')],
  'multi-register': [multiRegisterSubject, ['{"name": value, ...}', isRecord]],
  mutex: [collections.mutex, ofType('true (held at first) or false', 'boolean')],
  set: [collections.set, aList],
  counter: [collections.counter, ofType('a number', 'number')],
  queue: [collections.queue, aList],
  stack: [collections.stack, aList],
};

export const modelNames: readonly string[] = Object.keys(subjects);

/** Throws BadInput for an unknown name and for an initial value that the model cannot have. */
export function subject(name: string | undefined, init: unknown): Subject {
  const known = name !== undefined && Object.hasOwn(subjects, name) ? subjects[name] : undefined;
  if (known === undefined) {
    throw new BadInput(`--model ${name ?? 'is missing'}. Allowed: ${modelNames.join(', ')}`);
  }
  const [create, [allowed, accepts] = ['', () => true]] = known;
  if (init === undefined || init === null || accepts(init)) return create(init);
  throw new BadInput(`--init ${show(init)}: allowed for ${name}: ${allowed}`);
}

/**
 * A model over all keys of a history, for inputs `{key, input}`, that describes operations without
 * their key.
 */
export const overKeys = (
  model: Model<unknown, unknown, unknown>,
): Model<unknown, { readonly key: string | number; readonly input: unknown }, unknown> => {
  const describe = model.describe?.bind(model);
  return {
    ...keyed(model),
    ...(describe && { describe: ({ input }, output) => describe(input, output) }),
  };
};
