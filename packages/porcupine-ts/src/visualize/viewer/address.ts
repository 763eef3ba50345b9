/**
 * Keeps the view in the URL fragment, so that it can be linked to:
 *
 *     history.html#key=k2&operation=396&from=120&to=180
 */

import type { State } from './state.ts';

/** Browsers throttle frequent URL updates. */
const debounceMs = 120;

const fragmentParams = (): URLSearchParams => new URLSearchParams(location.hash.slice(1));

const nameOf = ({ key }: State['part']): string => key ?? '';

/** The partition that the URL names, or the first. */
export function partInAddress({ page }: State): number {
  const key = fragmentParams().get('key');
  const found = page.parts.findIndex((part) => nameOf(part) === key);
  return Math.max(0, found);
}

/** Restores the selection and the range from the URL, if present. */
function restore(state: State): void {
  const params = fragmentParams();
  const operation = state.part.position.indexOf(Number(params.get('operation') ?? -1));
  if (operation >= 0) state.select(operation);
  const [from, to] = [Number(params.get('from')), Number(params.get('to'))];
  if (from < to) state.view.show(from, to);
  state.changed();
}

function write(state: State): void {
  const { part, selected, view } = state;
  const params = new URLSearchParams();
  if (nameOf(part) !== '') params.set('key', nameOf(part));
  if (selected !== undefined) params.set('operation', String(part.position[selected] ?? ''));
  params.set('from', view.from.toFixed(2));
  params.set('to', view.to.toFixed(2));
  // Use the full URL: in an embedded report, a bare fragment resolves against the parent page.
  history.replaceState(null, '', `${location.href.split('#')[0]}#${params.toString()}`);
}

/** Restores the view from the URL, and updates the URL on user input. */
export function link(state: State): void {
  restore(state);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const scheduleWrite = (): void => {
    clearTimeout(timer);
    const { hash } = location;
    timer = setTimeout(() => {
      // A fragment that the reader has opened since must survive until the page reloads.
      if (location.hash === hash) write(state);
    }, debounceMs);
  };
  for (const kind of ['pointerup', 'keyup', 'wheel', 'change'])
    addEventListener(kind, scheduleWrite);
  addEventListener('hashchange', () => location.reload());
}
