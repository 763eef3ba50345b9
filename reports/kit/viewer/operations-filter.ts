/** Toggles for the outcomes and functions of operations, which also serve as the legend. */

import { type OperationColumns, type OutcomeName, outcomeNames } from '../../run/types.ts';
import { grouped } from '../text.ts';
import { listOf, listText, setHashParam, watchHashParam } from './address.ts';
import { type ShapeName, shapeOf, shapePath } from './charts/shapes.ts';
import { h, s } from './dom.ts';

export interface OperationsFilter {
  readonly element: HTMLElement;
  /** Indexed like the names. */
  readonly outcomes: readonly boolean[];
  readonly fs: readonly boolean[];
}

const meanings: Readonly<Record<OutcomeName, string>> = {
  ok: 'succeeded',
  refused: 'precondition failed',
  fail: 'no effect',
  info: 'indeterminate',
};

const icon = (shape: ShapeName, className: string): SVGSVGElement =>
  s(
    'svg',
    { viewBox: '-8 -8 16 16', class: 'icon', 'aria-hidden': 'true' },
    s('path', { d: shapePath(shape, 0, 0, 4.6), class: className }),
  );

function counts(values: Uint8Array | Uint16Array, names: number): number[] {
  const found = Array.from({ length: names }, () => 0);
  for (const value of values) found[value] = (found[value] ?? 0) + 1;
  return found;
}

/** A toggle for one element of `on`. */
interface Toggle {
  readonly name: string;
  readonly button: HTMLElement;
  readonly isOn: () => boolean;
  readonly set: (isOn: boolean) => void;
}

function toggle(name: string, on: boolean[], at: number, ...label: (Node | string)[]): Toggle {
  const button = h('button', { type: 'button', class: 'chip', 'aria-pressed': 'true' }, ...label);
  const set = (isOn: boolean): void => {
    on[at] = isOn;
    button.setAttribute('aria-pressed', String(isOn));
  };
  return { name, button, isOn: () => on[at] === true, set };
}

/** The hidden ones are kept in the URL. */
function link(toggles: readonly Toggle[], changed: () => void): void {
  const hidden = (): string[] => toggles.filter((one) => !one.isOn()).map(({ name }) => name);
  for (const one of toggles) {
    one.button.addEventListener('click', () => {
      one.set(!one.isOn());
      setHashParam('hide', listText(hidden()));
      changed();
    });
  }
  let isFirst = true;
  watchHashParam('hide', (value) => {
    const names = listOf(value);
    for (const one of toggles) one.set(!names.includes(one.name));
    if (!isFirst) changed();
    isFirst = false;
  });
}

export function operationsFilter(
  operations: OperationColumns,
  changed: () => void,
): OperationsFilter {
  const outcomes = outcomeNames.map(() => true);
  const fs = operations.fNames.map(() => true);
  const byOutcome = counts(operations.outcome, outcomeNames.length);
  const byF = counts(operations.f, operations.fNames.length);
  const count = (value: number | undefined) => h('span', { class: 'count' }, grouped(value ?? 0));
  const outcomeButtons = outcomeNames.flatMap((name, at) =>
    name === 'refused' && byOutcome[at] === 0
      ? []
      : toggle(
          name,
          outcomes,
          at,
          icon('circle', `mark-${name}`),
          h('b', {}, name),
          ` ${meanings[name]} `,
          count(byOutcome[at]),
        ),
  );
  const fButtons = operations.fNames.map((name, at) =>
    toggle(`${name}()`, fs, at, icon(shapeOf(at), 'mark-f'), h('b', {}, name), ' ', count(byF[at])),
  );
  const element = h(
    'div',
    { class: 'chips', role: 'group', 'aria-label': 'Which operations are shown' },
    ...outcomeButtons.map(({ button }) => button),
    h('span', { class: 'gap' }),
    ...fButtons.map(({ button }) => button),
  );
  link([...outcomeButtons, ...fButtons], changed);
  return { element, outcomes, fs };
}
