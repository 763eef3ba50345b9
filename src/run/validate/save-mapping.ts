/**
 * Adds a proposed `events.messages` to a YAML adapter, and leaves the rest of its text as it is.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { isMap, isScalar, parse, parseDocument, type YAMLMap } from 'yaml';
import { BadInput, messageOf, Undecided } from '#packages/core/errors';
import { shortPath } from '#packages/core/short-path';
import type { AdapterCheck } from './adapter-check.ts';
import { unconfirmedLine } from './message-check.ts';

const columnAt = (text: string, at: number): number => at - text.slice(0, at).lastIndexOf('\n') - 1;

/** After the line that ends at or contains the offset. */
function withLines(text: string, at: number, lines: readonly string[], indent: number): string {
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const whole = text.endsWith('\n') ? text : text + newline;
  const end = whole.indexOf('\n', at - 1) + 1;
  return (
    whole.slice(0, end) +
    lines.map((line) => ' '.repeat(indent) + line + newline).join('') +
    whole.slice(end)
  );
}

const inline = (lines: readonly string[]): string => JSON.stringify(parse(lines.join('\n')));

function withField(
  text: string,
  { flow, items, range: [start, end] }: YAMLMap.Parsed,
  lines: readonly string[],
): string {
  if (!flow) return withLines(text, end, lines, columnAt(text, start));
  const field = inline(lines).slice(1, -1) + (items.length > 0 ? ',' : '');
  return text.slice(0, start + 1) + field + text.slice(start + 1);
}

function edited(text: string, proposal: string): string {
  const root = parseDocument(text).contents as YAMLMap.Parsed;
  const events: unknown = root.get('events', true);
  // The mark may be left from a mapping that the user has removed.
  const isMarked = isMap(events) && events.has('unconfirmed');
  const lines = proposal.split('\n').filter((line) => !isMarked || line !== unconfirmedLine);
  if (events === undefined) return withField(text, root, lines);
  const messages = lines.slice(1).map((line) => line.slice(2));
  if (isMap(events)) return withField(text, events as YAMLMap.Parsed, messages);
  if (!isScalar(events) || !events.range) return text;
  const [before, after] = [text.slice(0, events.range[0]).trimEnd(), text.slice(events.range[1])];
  const both = [`preset: ${String(events.value)}`, ...messages];
  if (root.flow) return `${before} ${inline(both)}${after}`;
  return withLines(before + after, before.length, both, columnAt(text, root.range[0]) + 2);
}

/**
 * Returns the adapter's YAML with the proposed `events` merged in. Undefined if the edit would mean
 * anything else, as it may with anchors.
 */
export function withProposal(source: string, proposal: string): string | undefined {
  const mark = source.startsWith('\ufeff') ? '\ufeff' : '';
  const text = edited(source.slice(mark.length), proposal);
  const { events, ...others } = parse(source.slice(mark.length), { merge: true });
  const kept = typeof events === 'string' ? { preset: events } : events;
  const expected = { ...others, events: { ...kept, ...parse(proposal).events } };
  const result = parseDocument(text, { merge: true });
  return result.errors.length === 0 && isDeepStrictEqual(result.toJS(), expected)
    ? mark + text
    : undefined;
}

/**
 * Writes the mapping that the checks propose into a YAML adapter, and returns the line that
 * says whether there was one. Throws BadInput, or Undecided if the mapping fails without faults.
 */
export function saveMapping(file: string | undefined, checks: readonly AdapterCheck[]): string {
  const refusal = (cause: string): BadInput => new BadInput(`No mapping was saved: ${cause}`);
  const proposal = checks.findLast((one) => one.proposal?.includes('\n  messages:'))?.proposal;
  if (proposal === undefined || file === undefined)
    return 'No mapping was saved, since none was proposed. To replace `events.messages`, remove it first.';
  const rejection = checks.find(({ rejectsProposal }) => rejectsProposal);
  if (rejection) throw new Undecided(`No mapping was saved: ${rejection.name}.`);
  const paste = '.\nnext: add the lines above yourself';
  if (!/\.(ya?ml|json)$/i.test(file)) throw refusal(`${shortPath(file)} is not YAML${paste}`);
  const text = withProposal(readFileSync(file, 'utf8'), proposal);
  if (text === undefined)
    throw refusal(`the \`events\` of ${shortPath(file)} cannot be extended safely${paste}`);
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw refusal(messageOf(error) + paste);
  }
  return `Saved the mapping in ${shortPath(file)}.\nnext: review it, and delete its line \`unconfirmed: true\`; until then, a violated rule alone fails no test`;
}
