/** Keeps a page's open sections in its URL: `#open=figures,rounds,round-2`. */

import { listOf, listText, setHashParam, watchHashParam } from '../../kit/viewer/address.ts';

/** Tracks every `details` with a `data-name`. The parameter is omitted in the initial state. */
export function linkSections(page: HTMLElement): void {
  const sections = [...page.querySelectorAll<HTMLDetailsElement>('details[data-name]')];
  const opened = (): string =>
    listText(sections.filter(({ open }) => open).map(({ dataset }) => dataset['name'] ?? '')) ?? '';
  const atFirst = opened();
  watchHashParam('open', (value) => {
    const names = new Set(listOf(value ?? atFirst));
    for (const section of sections) section.open = names.has(section.dataset['name'] ?? '');
  });
  const toggled = (): void => {
    const now = opened();
    setHashParam('open', now === atFirst ? undefined : now);
  };
  for (const section of sections) section.addEventListener('toggle', toggled);
}
