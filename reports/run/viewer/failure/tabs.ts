/** Tabs, of which the URL keeps the selected one. */

import { setHashParam, watchHashParam } from '../../../kit/viewer/address.ts';
import { h } from '../../../kit/viewer/dom.ts';

/** Panels without content have no tab. One that dispatches `reveal` is selected. */
export function tabs(
  contents: Readonly<Record<string, readonly (HTMLElement | null)[]>>,
  first: string,
  onSelect: () => void,
): HTMLElement {
  const all = Object.entries(contents)
    .filter(([, parts]) => parts.some(Boolean))
    .map(([title, parts]) => {
      const name = title.toLowerCase();
      const id = `panel-${name}`;
      const tab = h('button', { type: 'button', role: 'tab', 'aria-controls': id }, title);
      const panel = h('div', { id, role: 'tabpanel', 'aria-label': title }, ...parts);
      return { name, tab, panel };
    });
  const show = (wanted: string | undefined): void => {
    const shown = all.some(({ name }) => name === wanted) ? wanted : first;
    for (const { name, tab, panel } of all) {
      tab.setAttribute('aria-selected', String(name === shown));
      panel.hidden = name !== shown;
    }
    onSelect();
  };
  for (const { name, tab, panel } of all) {
    const select = (): void => {
      show(name);
      setHashParam('tab', name);
    };
    tab.addEventListener('click', select);
    panel.addEventListener('reveal', select);
  }
  watchHashParam('tab', show);
  return h(
    'div',
    { class: 'tabs pane' },
    h('div', { role: 'tablist' }, ...all.map(({ tab }) => tab)),
    ...all.map(({ panel }) => panel),
  );
}
