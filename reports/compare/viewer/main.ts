/** Entry point of the script inside the report of a comparison. */

import { h } from '../../kit/viewer/dom.ts';
import { linkedView } from '../../kit/viewer/linked-view.ts';
import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { tooltip } from '../../kit/viewer/tooltip.ts';
import type { CompareReportData } from '../types.ts';
import { overTime } from './charts.ts';
import { linkSections } from './linked-sections.ts';
import { causeSections, costTable, faultTable, regionTable } from './overview.ts';
import { compareRounds } from './rounds.ts';
import { compareSettings } from './settings.ts';
import { compareFacts, compareSummary, runsSection } from './summary.ts';
import { compareHelp, compareTables } from './tables.ts';

/** A collapsed section. */
const more = (name: string, title: string, ...content: readonly HTMLElement[]): HTMLElement =>
  h('details', { class: 'more', 'data-name': name }, h('summary', {}, title), ...content);

function page(data: CompareReportData): readonly HTMLElement[] {
  const shared = { view: linkedView(data.durationMs), tooltip: tooltip() };
  const count = data.rounds.flatMap(({ runs }) => runs).length;
  const runs = more('runs', `The ${count} runs, each with its own report`, runsSection(data));
  runs.toggleAttribute('open', data.valid !== true);
  return [
    compareSummary(data),
    h('div', { class: 'side-by-side' }, faultTable(data)),
    overTime(data, shared),
    h('div', { id: 'causes', class: 'side-by-side' }, costTable(data), ...causeSections(data)),
    ...(data.latencyByRegion ? [regionTable(data)] : []),
    runs,
    more('figures', `All ${data.table.length} metrics`, compareTables(data, shared.tooltip)),
    more('rounds', 'Every round over time', compareRounds(data, shared)),
    more(
      'settings',
      'Settings, and how to run it again',
      compareFacts(data),
      compareSettings(data),
    ),
    more('words', 'Glossary', compareHelp()),
    shared.tooltip.element,
  ];
}

showPage(async (main) => {
  main.replaceChildren(...page(await loadJson<CompareReportData>()));
  linkSections(main);
}, 'The same results are in results.json beside it.');
