/** Entry point of the script inside report.html. */

import { gapsOfRun } from '#packages/core/claim';
import { claimsSection } from '../../kit/viewer/claims.ts';
import { h } from '../../kit/viewer/dom.ts';
import { numbered } from '../../kit/viewer/fault-words.ts';
import { help } from '../../kit/viewer/help.ts';
import { linkedView } from '../../kit/viewer/linked-view.ts';
import { load } from '../../kit/viewer/load.ts';
import { messagesSection } from '../../kit/viewer/sequence/diagram.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import { summary } from '../../kit/viewer/summary.ts';
import { timeline } from '../../kit/viewer/timeline.ts';
import { tooltip } from '../../kit/viewer/tooltip.ts';
import type { ReportData } from '../types.ts';
import { anomaliesSection } from './anomalies.ts';
import { clientsSection } from './clients.ts';
import { resourcesSection } from './resources.ts';
import {
  assertionsSection,
  checkersSection,
  controlsSection,
  costSection,
  faultsSection,
  latencySection,
  regionsSection,
} from './tables.ts';

function page(data: ReportData): readonly HTMLElement[] {
  const view = linkedView(data.durationMs);
  const shared = { view, tooltip: tooltip() };
  const faults = numbered(data.results.faults, data);
  const overTime = timeline(data, faults, shared);
  const messages = messagesSection(data, faults, overTime);
  const hasFailed = data.results.evidence !== undefined;
  const { claims = [] } = data.results;
  const evidence = claimsSection(claims, gapsOfRun(claims));
  const isInconclusive = data.verdict.kind === 'unknown';
  return [
    summary(data, overTime.show),
    isInconclusive ? evidence : null,
    anomaliesSection(data, view),
    hasFailed ? messages : null,
    overTime.element,
    faultsSection(data, faults, view),
    clientsSection(data),
    h('div', { class: 'columns' }, latencySection(data), costSection(data)),
    regionsSection(data),
    resourcesSection(data),
    isInconclusive ? null : evidence,
    checkersSection(data),
    assertionsSection(data),
    hasFailed ? null : messages,
    controlsSection(data),
    help(),
    shared.tooltip.element,
  ].filter((part) => part !== null);
}

showPage(async (main) => {
  main.replaceChildren(...page(await load()));
}, 'The same results are in results.json and summary.md beside it.');
