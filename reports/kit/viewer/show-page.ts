/** Renders a page from its embedded data, or shows why that failed. */

import { h } from './dom.ts';
import { prepareForPrinting } from './print.ts';

/** The browser restores the position before the script has built the page, which is then empty. */
function keepScrollPosition(): void {
  const { top } = Object(history.state) as { top?: number };
  if (top !== undefined) scrollTo({ top });
  addEventListener('click', ({ target }) => {
    const link = target instanceof Element ? target.closest('a[href^="."]') : null;
    if (link !== null) history.replaceState({ top: scrollY }, '');
  });
}

/** A page cannot find out whether its neighbours exist, so it says what its links need. */
function noteLinks(main: HTMLElement): void {
  if (location.protocol !== 'file:' || main.querySelector('a[href^="."]') === null) return;
  const text = 'Links to other reports work only while this file is in its results folder.';
  main.append(h('p', { class: 'note about-links' }, text));
}

/**
 * Fills the page, then sets an attribute that tests wait for. On failure it shows the error and
 * `elsewhere`, a sentence that names another source of the results.
 */
export function showPage(fill: (main: HTMLElement) => Promise<void>, elsewhere = ''): void {
  const main = document.querySelector('main');
  if (main === null) return;
  const end = (how: 'true' | 'failed'): void => {
    document.documentElement.dataset['ready'] = how;
  };
  // Its listeners must precede those of the charts, which redraw for the paper.
  prepareForPrinting();
  fill(main)
    .then(() => {
      noteLinks(main);
      keepScrollPosition();
      end('true');
    })
    .catch((error: unknown) => {
      const message = error instanceof Error ? error.message : String(error);
      const why = `This page cannot be shown: ${message}. ${elsewhere}`.trimEnd();
      main.replaceChildren(h('p', { role: 'alert' }, why));
      end('failed');
    });
}
