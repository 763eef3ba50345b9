/** Cuts a traced replay down to what its report embeds. */

import { shorten } from '../kit/text.ts';
import { fieldsAt } from './fields.ts';
import { fileNames } from './places.ts';
import type { Place, RecordedStep, SourceLine, SourceRecording } from './types.ts';

/** As docs/source-lines.md states them. An entry is an effect, or the change of one field. */
const limits = { entries: 20_000, stepsAfter: 200, context: 8, lines: 5000, characters: 200 };

const cut = (text: string): string =>
  text.length > limits.characters ? `${text.slice(0, limits.characters)}…` : text;

const entriesOf = ({ records }: RecordedStep): number =>
  records.reduce((sum, { changes }) => sum + (changes ? Object.keys(changes).length : 1), 0);

/** The steps that lead to `failureMs`, and a few later ones. */
function windowOf(steps: readonly RecordedStep[], failureMs: number): [from: number, to: number] {
  let to = steps.findLastIndex(({ timeMs }) => timeMs <= failureMs) + 1;
  let [from, room] = [to, limits.entries];
  const take = (step: RecordedStep | undefined, reserved: number): boolean => {
    if (step === undefined || room - entriesOf(step) < reserved) return false;
    room -= entriesOf(step);
    return true;
  };
  while (to - from < limits.stepsAfter && take(steps[to], limits.entries / 2)) to += 1;
  while (take(steps[from - 1], 0)) from -= 1;
  return [from, to];
}

/** Replaces steps by one start for each node, which has their resulting state. */
const folded = (steps: readonly RecordedStep[]): RecordedStep[] =>
  [...Map.groupBy(steps, ({ node }) => node)].map(([node, own]) => ({
    node,
    timeMs: steps.at(-1)?.timeMs ?? 0,
    isStart: true,
    records: [{ stack: [], changes: Object.fromEntries(fieldsAt(own, Infinity).values) }],
  }));

type ReadSource = (file: string) => string | undefined;

/** By file and line number. At the limit, the first places have their excerpts. */
function excerptsOf(places: readonly Place[], read: ReadSource): Map<string, Map<number, string>> {
  const files = [...new Set(places.map(({ file }) => file))];
  const texts = new Map(files.map((file) => [file, read(file)?.split(/\r\n?|\n/)]));
  const excerpts = new Map(files.map((file) => [file, new Map<number, string>()]));
  let room = limits.lines;
  for (const { file, line } of places) {
    const [text, excerpt] = [texts.get(file), excerpts.get(file)];
    for (let offset = -limits.context; offset <= limits.context && room > 0; offset += 1) {
      const code = text?.[line + offset - 1];
      if (code === undefined || excerpt?.has(line + offset)) continue;
      excerpt?.set(line + offset, cut(code));
      room -= 1;
    }
  }
  return excerpts;
}

/** `read` is called once for each file that the lines or the kept steps name. */
export function recordingOf(
  lines: readonly SourceLine[],
  traced: readonly RecordedStep[],
  read: ReadSource,
): SourceRecording {
  const all = traced.filter(({ records, isStart }) => isStart || records.length > 0);
  const failureMs = lines.length > 0 ? Math.max(...lines.map(({ timeMs }) => timeMs)) : Infinity;
  const [from, to] = windowOf(all, failureMs);
  const steps = [...folded(all.slice(0, from)), ...all.slice(from, to)];
  const located = [...lines, ...steps.flatMap(({ records }) => records).reverse()];
  const excerpts = excerptsOf(
    located.flatMap(({ stack }) => stack),
    read,
  );
  const names = fileNames([...excerpts.keys()]);
  const renamed = <T extends { readonly stack: readonly Place[] }>(one: T): T => ({
    ...one,
    stack: one.stack.map(({ file, line, function: name }) => ({
      file: names.get(file) ?? '',
      line,
      ...(name && { function: shorten(name, limits.characters) }),
    })),
  });
  return {
    // Rounded as the times of events are, so that one instant is one position of the cursor.
    lines: lines.map((line) => renamed({ ...line, timeMs: Number(line.timeMs.toFixed(3)) })),
    steps: steps.map(({ node, timeMs, isStart, records }) => ({
      node,
      timeMs,
      isStart,
      records: records.map(renamed),
    })),
    files: [...excerpts].map(([file, excerpt]) => ({
      name: names.get(file) ?? '',
      lines: Object.fromEntries(excerpt),
    })),
    fromMs: all[from - 1]?.timeMs,
    toMs: all[to]?.timeMs,
  };
}
