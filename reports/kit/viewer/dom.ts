/** Builds elements without parsing markup, so that no text of a history can become an element. */

export type Child = Node | string | null;

type Attributes = Readonly<Record<string, string>>;

function fill(element: Element, attributes: Attributes, children: readonly Child[]): void {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.filter((child) => child !== null));
}

/** An HTML element. Attribute names must be literals, never data. */
export function h<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag);
  fill(element, attributes, children);
  return element;
}

/** An SVG element. */
export function s<Tag extends keyof SVGElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: readonly Child[]
): SVGElementTagNameMap[Tag] {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  fill(element, attributes, children);
  return element;
}

/** An entry of a legend. */
export const key = (className: string, text: string): HTMLElement =>
  h('span', { class: 'key' }, h('i', { class: className }), text);

export interface TableColumn {
  readonly head: Child;
  /** The tooltip of the column header. */
  readonly title?: string;
  readonly number?: boolean;
}

/**
 * A table with a caption for screen readers. Rows may be marked. It scrolls horizontally on a
 * narrow page. Each cell carries its column's name, for styles that stack the cells instead.
 */
export function table(
  caption: string,
  columns: readonly TableColumn[],
  rows: readonly { readonly cells: readonly Child[]; readonly mark?: string }[],
): HTMLElement {
  const kind = (at: number): Attributes => (columns[at]?.number ? { class: 'number' } : {});
  const heads = columns.map(({ head, title }, at) =>
    h('th', { scope: 'col', ...kind(at), ...(title === undefined ? {} : { title }) }, head),
  );
  const body = rows.map(({ cells, mark }) =>
    h(
      'tr',
      mark === undefined ? {} : { class: mark },
      ...cells.map((cell, at) =>
        h('td', { ...kind(at), 'data-head': heads[at]?.textContent ?? '' }, cell),
      ),
    ),
  );
  return h(
    'div',
    { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': caption },
    h(
      'table',
      {},
      h('caption', {}, caption),
      h('thead', {}, h('tr', {}, ...heads)),
      h('tbody', {}, ...body),
    ),
  );
}

/** Scrolls to an element, and selects the tab that holds it. */
export function reveal(element: Element | null, block: ScrollLogicalPosition = 'start'): void {
  element?.dispatchEvent(new Event('reveal', { bubbles: true }));
  element?.scrollIntoView({ block });
}
