/** Draws the nodes in a ring, with their links and in-flight messages. */

import { lostCross } from '../../../reports/kit/viewer/charts/messages.ts';
import { s } from '../../../reports/kit/viewer/dom.ts';
import type { Message, NodeState, Recording } from '../recording.ts';
import { stateAt } from '../recording.ts';
import { linkName } from './acts.ts';

const size = { width: 560, height: 440, ring: 160, node: 36 } as const;

/** With more messages in flight, their labels would overlap. */
const labelsMax = 14;

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Picture {
  readonly element: SVGElement;
  show(recording: Recording, ms: number, cuts: ReadonlySet<string>): void;
}

function pointOf(at: number, count: number): Point {
  const angle = (2 * Math.PI * at) / count - Math.PI / 2;
  return {
    x: size.width / 2 + size.ring * Math.cos(angle) * 1.25,
    y: size.height / 2 + size.ring * Math.sin(angle),
  };
}

const between = (a: Point, b: Point, fraction: number): Point => ({
  x: a.x + (b.x - a.x) * fraction,
  y: a.y + (b.y - a.y) * fraction,
});

/** Where a line between two nodes leaves their circles. */
function edges(a: Point, b: Point): readonly [Point, Point] {
  const fraction = size.node / Math.hypot(b.x - a.x, b.y - a.y);
  return [between(a, b, fraction), between(a, b, 1 - fraction)];
}

const states = { down: 'down', paused: 'paused' } as const;

function nodeMark(name: string, { x, y }: Point) {
  const about = s('text', { x: String(x), y: String(y + 17), class: 'about' });
  const mark = s(
    'g',
    {},
    s('circle', { cx: String(x), cy: String(y), r: String(size.node) }),
    s('text', { x: String(x), y: String(y + 1), class: 'name' }, name),
    about,
  );
  return {
    mark,
    show: (state: NodeState, era: string | undefined) => {
      mark.setAttribute('class', `node ${state.is} ${state.role}`);
      const position = era === undefined ? '' : `${era}${state.term}`;
      about.textContent = state.is === 'up' ? position : states[state.is];
    },
  };
}

/** `onLink` is called when the user partitions or heals a link. */
export function createPicture(
  nodes: readonly string[],
  onLink: ((a: string, b: string) => void) | undefined,
): Picture {
  const places = new Map(nodes.map((node, at) => [node, pointOf(at, nodes.length)]));
  const placeOf = (node: string): Point => places.get(node) ?? { x: 0, y: 0 };
  const links = nodes.flatMap((a, i) =>
    nodes.slice(i + 1).map((b) => {
      const [from, to] = [placeOf(a), placeOf(b)];
      const d = `M${from.x} ${from.y}L${to.x} ${to.y}`;
      const title = s('title', {});
      const element = s(
        'g',
        onLink === undefined ? {} : { tabindex: '0', role: 'button' },
        s('path', { d, class: 'line' }),
        s('path', { d, class: 'reach' }),
        title,
      );
      element.addEventListener('click', () => onLink?.(a, b));
      element.addEventListener('keydown', (event) => {
        if (event.key === 'Enter') onLink?.(a, b);
      });
      return { name: linkName(a, b), label: `${a} to ${b}`, element, title };
    }),
  );
  const marks = nodes.map((node) => ({ node, ...nodeMark(node, placeOf(node)) }));
  const flying = s('g', { class: 'flying' });
  const element = s(
    'svg',
    { viewBox: `0 0 ${size.width} ${size.height}`, 'aria-label': 'the cluster' },
    ...links.map((link) => link.element),
    flying,
    ...marks.map(({ mark }) => mark),
  );
  return {
    element,
    show: (recording, ms, cuts) => {
      for (const { name, label, element: link, title } of links) {
        const isCut = cuts.has(name);
        link.setAttribute('class', isCut ? 'link cut' : 'link');
        title.textContent = `${label}: ${isCut ? 'cut' : 'works'}${onLink === undefined ? '' : '; click to change'}`;
      }
      for (const { node, show } of marks) show(stateAt(recording, node, ms), recording.era);
      const messages = messagesAt(recording.messages, ms);
      const named = messages.filter(({ purpose }) => purpose !== 'alive').length <= labelsMax;
      flying.replaceChildren(
        ...messages.map((message) =>
          dot(message, ms, placeOf, named && message.purpose !== 'alive'),
        ),
      );
    },
  };
}

/** The maximum message latency, except for a few messages that a fault delays. */
const longestMs = 1000;

/** The messages in flight at `ms`. `messages` is sorted by send time. */
function messagesAt(messages: readonly Message[], ms: number): Message[] {
  const found: Message[] = [];
  for (let at = messages.length - 1; at >= 0; at -= 1) {
    const message = messages[at] as Message;
    if (message.sentMs > ms) continue;
    if (message.sentMs < ms - longestMs) break;
    if ((message.endMs ?? Number.POSITIVE_INFINITY) > ms) found.push(message);
  }
  return found;
}

function dot(
  { from, to, name, purpose, sentMs, endMs, isLost }: Message,
  ms: number,
  placeOf: (node: string) => Point,
  isNamed: boolean,
): SVGElement {
  const fraction = endMs === undefined ? 0.5 : (ms - sentMs) / (endMs - sentMs || 1);
  // A lost message ends halfway.
  const [a, b] = edges(placeOf(from), placeOf(to));
  const { x, y } = between(a, b, isLost ? fraction / 2 : fraction);
  return s(
    'g',
    { class: `message ${purpose}` },
    isLost && fraction > 0.6
      ? lostCross(x, y)
      : s('circle', { cx: x.toFixed(1), cy: y.toFixed(1), r: purpose === 'alive' ? '3' : '5' }),
    isNamed ? s('text', { x: (x + 8).toFixed(1), y: (y - 6).toFixed(1) }, name) : null,
  );
}
