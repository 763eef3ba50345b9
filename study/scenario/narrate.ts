/** Renders a scenario run as terminal text. */

import { unreachable } from '../../packages/core/errors.ts';
import { plain } from '../../reports/kit/text.ts';
import { wrap } from '../../reports/kit/wrap.ts';
import { quorumWords } from '../../reports/scenario/quorum-text.ts';
import type { Frame, FrameEvent, PlayedScenario } from '../../reports/scenario/types.ts';

const widthMax = 110;

export function narrate(played: PlayedScenario): readonly string[] {
  const { title, about, system, nodes, frames } = played;
  const head = [
    title,
    '='.repeat(title.length),
    ...(about === '' ? [] : wrap(about, widthMax)),
    '',
    `${system}, nodes ${nodes.join(', ')}; ${quorumWords(played)}.`,
  ];
  return [...head, ...frames.flatMap((frame, i) => frameLines(frame, frames[i - 1]))].map(plain);
}

function frameLines(frame: Frame, before: Frame | undefined): string[] {
  const first = before === undefined;
  const title = frame.text === '' ? '' : ` ${frame.text}`;
  const head = first ? ['', 'At the start'] : ['', `${frame.number}.${title}`];
  const changed = frame.nodes.filter(
    (node, i) => first || JSON.stringify(node) !== JSON.stringify(before.nodes[i]),
  );
  const quorums = frame.quorums.filter((line) => !before?.quorums.includes(line));
  const outcome = frame.outcome.words === before?.outcome.words ? [] : [frame.outcome.words];
  return [
    ...head,
    ...(frame.say === '' ? [] : wrap(frame.say, widthMax, '   ')),
    ...frame.events.flatMap(eventLines),
    ...changed.map(
      ({ node, health, rows }) =>
        `   | ${node}${health === 'up' ? '' : ` (${health})`}: ${rows.map(([name, value]) => `${name} ${value}`).join('; ')}`,
    ),
    ...quorums.map((line) => `   # ${line}`),
    ...outcome.map((line) => `   => ${line}`),
    ...frame.checks.map(({ text, ok, seen }) =>
      ok ? `   ok: ${text}` : `   NOT AS EXPECTED (line ${frame.line}): ${text}; found: ${seen}`,
    ),
  ];
}

function eventLines(event: FrameEvent): string[] {
  if (event.kind === 'at') return event.words.flatMap((line) => wrap(line, widthMax, '   '));
  const link = `${event.from} -> ${event.to}: ${event.label}`;
  switch (event.kind) {
    case 'sent':
      return [`   sends     ${link}`];
    case 'waiting':
      return [`   not yet   ${link} (${event.words})`];
    case 'received':
      return [
        `   receives  ${link}`,
        ...wrap(`before: ${event.before}`, widthMax, '      '),
        ...event.words.flatMap((line) => wrap(line, widthMax, '      ')),
      ];
    case 'lost':
    case 'doubled':
      return [`   ${event.kind.padEnd(9)} ${link} (${event.words})`];
    default:
      return unreachable(event);
  }
}
