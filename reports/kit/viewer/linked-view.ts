/** The time range that all charts show, kept in the URL. */

import { rangeOf, rangeText, setHashParam, watchHashParam } from './address.ts';
import { type TimeView, timeView } from './time-view.ts';

export function linkedView(durationMs: number): TimeView {
  const view = timeView(durationMs);
  watchHashParam('time', (value) => {
    const range = rangeOf(value);
    if (range !== undefined) view.show(...range);
    else if (view.zoomed) view.reset();
  });
  view.onChange((changed) => {
    if (changed) setHashParam('time', view.zoomed ? rangeText(view.fromMs, view.toMs) : undefined);
  });
  return view;
}
