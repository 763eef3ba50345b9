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
import { failurePage } from './failure/page.ts';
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
  const { claims = [], evidence } = data.results;
  const tested = claimsSection(claims, gapsOfRun(claims));
  const metrics = [
    faultsSection(data, faults, view),
    clientsSection(data),
    h('div', { class: 'columns' }, latencySection(data), costSection(data)),
    regionsSection(data),
    resourcesSection(data),
  ];
  const checks = [checkersSection(data), assertionsSection(data)];
  const settings = [controlsSection(data), help()];
  if (evidence !== undefined) {
    document.body.classList.add('has-failed');
    const sections = { view, timeline: overTime, metrics, checks: [...checks, tested], settings };
    return [failurePage({ data, evidence, faults }, sections), shared.tooltip.element];
  }
  const isInconclusive = data.verdict.kind === 'unknown';
  return [
    summary(data),
    isInconclusive ? tested : null,
    anomaliesSection(data, view),
    overTime.element,
    ...metrics,
    isInconclusive ? null : tested,
    ...checks,
    messagesSection(data, overTime),
    ...settings,
    shared.tooltip.element,
  ].filter((part) => part !== null);
}

showPage(async (main) => {
  main.replaceChildren(...page(await load()));
}, 'The same results are in results.json and summary.md beside it.');
