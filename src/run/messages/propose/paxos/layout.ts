/**
 * Finds the ballot, slot, key and value of Paxos's messages by their values. The fields of a tuple,
 * such as `P2A(from, ballot, slot, command)`, have no names.
 */

import { integerOf } from '../../../../system-kind/messages/values.ts';
import {
  bestOf,
  dataPathsIn,
  determines,
  fractionOf,
  hasOneSenderPerValue,
  isData,
  isEchoed,
  isFixedBy,
  isPositional,
  repetitionOf,
  textAt,
  valuesAt,
  variesOnLinks,
} from '../columns.ts';
import {
  isNumeric,
  isScalar,
  isStructure,
  type MessageType,
  parentOf,
  pathsIn,
  preferred,
  type Sample,
  sole,
} from '../samples.ts';
import { namedBallot, partsOfBallot } from './fields.ts';

type Layout = Partial<Record<'ballot' | 'group' | 'slot' | 'value', string | undefined>>;

/** Not all, because the owner of the first ballot may skip its first phase. */
const minPreparedFraction = 0.6;

const exampleAt = ({ fields }: MessageType, path: string): unknown => fields[0]?.get(path);

/** Whether a field holds integers with few gaps, as slots do. */
function isDense({ samples }: MessageType, path: string): boolean {
  const values = [...valuesAt(samples, path)];
  return values.every((one) => (integerOf(one) ?? Infinity) <= 1.5 * values.length);
}

/** Returns the field of a prepare that belongs to its proposer, and that accept requests repeat. */
function ballotOf(
  prepare: MessageType,
  accept: MessageType,
  types: readonly MessageType[],
): string | undefined {
  const { samples, fields } = prepare;
  const isOrdered = (path: string): boolean =>
    isScalar(exampleAt(prepare, path))
      ? /^\W?\d/.test(String(exampleAt(prepare, path)))
      : partsOfBallot(samples, path) !== undefined;
  const repeated = dataPathsIn(prepare).filter(
    (path) =>
      !isFixedBy('to', samples, path) &&
      isOrdered(path) &&
      repetitionOf({ type: prepare, path }, accept, minPreparedFraction, ['from']) !== undefined,
  );
  const outermost = repeated.filter((path) => !repeated.some((one) => path.startsWith(`${one}.`)));
  const named = namedBallot(fields) ?? '';
  const holdsName = (path: string): boolean => `${named}.`.startsWith(`${path}.`);
  return preferred(
    outermost,
    holdsName,
    (path) => variesOnLinks(samples, path) || isEchoed({ type: prepare, path }, types),
    (path) => hasOneSenderPerValue(samples, path),
    (path) => !isScalar(exampleAt(prepare, path)),
    (path) => !isDense(prepare, path),
  );
}

/** Returns the slot, key and value of an accept request, from the fields beside its ballot. */
function layoutOfAccept(accept: MessageType, ballot: string, prepare: MessageType): Layout {
  const { samples, fields } = accept;
  const shapeAt = (type: MessageType, path: string): string =>
    Object.keys(exampleAt(type, path) ?? {}).join();
  // The address of a process may vary, if the proposer starts one for each request.
  const isAddress = (path: string): boolean =>
    isStructure(exampleAt(accept, path)) && shapeAt(accept, path) === shapeAt(prepare, path);
  const others = pathsIn(fields, isData).filter(
    (path) =>
      path !== ballot &&
      parentOf(path) === parentOf(ballot) &&
      variesOnLinks(samples, path) &&
      !isAddress(path),
  );
  const prepared = pathsIn(prepare.fields, isScalar).map((path) => valuesAt(prepare.samples, path));
  const isPrepared = (path: string): boolean =>
    prepared.some((values) => valuesAt(samples, path).isSubsetOf(values));
  const integers = others.filter((path) => typeof exampleAt(accept, path) === 'number');
  const slots = integers.filter((path) => isDense(accept, path) || isPrepared(path));
  const group = sole(others.filter((path) => !integers.includes(path) && isPrepared(path)));
  const layouts = [...slots, ...(group ? [undefined] : [])].flatMap((slot) => {
    const place = [ballot, slot ?? [], group ?? []].flat();
    return others
      .filter(
        (value) =>
          !place.includes(value) &&
          determines(
            samples,
            (one) => textAt(one, place),
            (one) => textAt(one, value),
          ),
      )
      .map((value) => ({ ballot, group, slot, value }));
  });
  const found = preferred(
    layouts,
    ({ value }) => !isPrepared(value),
    ({ value }) => !isNumeric(exampleAt(accept, value)),
    ({ slot }) => slot !== undefined,
  );
  return found ?? { ballot, group, slot: preferred(slots, isPrepared) };
}

/** Finds the fields of the accept requests in a type whose ballot is known, if it has one. */
function layoutLike(
  accept: MessageType,
  model: Layout,
  type: MessageType,
  ballot: string | undefined,
): Layout {
  const layout: Layout = { ballot };
  const paths = pathsIn(type.fields, isData).filter((path) => variesOnLinks(type.samples, path));
  for (const role of ['value', 'group', 'slot'] as const) {
    const wanted = model[role];
    // Small integers occur in many fields, so each is compared together with a known field.
    const anchor = ballot ? 'ballot' : 'value';
    const known = layout[anchor];
    if (wanted === undefined || (known === undefined && role !== 'value')) continue;
    const proposed = valuesAt(accept.samples, known ? [model[anchor] as string, wanted] : wanted);
    const pathsWith = (path: string): string[] => (known ? [known, path] : [path]);
    const free = paths.filter(
      (path) =>
        !Object.values(layout).includes(path) && (!known || parentOf(path) === parentOf(known)),
    );
    const scoreOf = (path: string): number =>
      valuesAt(type.samples, pathsWith(path)).intersection(proposed).size;
    const isProposed = (path: string) => (one: Sample) =>
      proposed.has(textAt(one, pathsWith(path)));
    layout[role] = sole(
      bestOf(free, scoreOf).filter(
        (path) =>
          2 * scoreOf(path) > proposed.size || fractionOf(type.samples, isProposed(path)) > 0.9,
      ),
    );
  }
  return layout;
}

/**
 * Returns the types with their layouts, given the requests of both phases. Undefined if names have
 * found the whole ballot, or if no field behaves like one.
 */
export function withLayouts(
  types: readonly MessageType[],
  prepare: MessageType,
  accept: MessageType,
): MessageType[] | undefined {
  const named = namedBallot(prepare.fields);
  if (named?.includes('.') === false) return undefined;
  const path = ballotOf(prepare, accept, types);
  if (path === undefined || (named !== undefined && !named.startsWith(`${path}.`)))
    return undefined;
  const source = { type: prepare, path };
  const ballotIn = (type: MessageType): string | undefined =>
    type === prepare
      ? path
      : repetitionOf(source, type, minPreparedFraction, type === accept ? ['from'] : undefined);
  if (!isPositional(path))
    return types.map((type) => ({ ...type, layout: { ballot: ballotIn(type) } }));
  const model = layoutOfAccept(accept, ballotIn(accept) as string, prepare);
  return types.map((type) => {
    // In a decision, the sender or the slot may happen to look like a ballot.
    const [bare, full] = [undefined, ballotIn(type)].map((one) =>
      layoutLike(accept, model, type, one),
    ) as [Layout, Layout];
    const isDecision = bare.value && (bare.slot ?? bare.group) && !full.value;
    const layout = type === accept ? model : isDecision ? bare : full;
    return { ...type, layout: { group: undefined, slot: undefined, value: undefined, ...layout } };
  });
}
