/** The few sentences that a person would tell a colleague about a scorecard. */

import { duration, listed, plural } from '../kit/text.ts';
import { labelsOf, regressionText } from './text.ts';
import { type Cell, cellAt, type Difference, type Scorecard, severityOf } from './types.ts';

type Facts = Pick<
  Scorecard,
  'systems' | 'scenarios' | 'scorecard' | 'differences' | 'regressions' | 'columns'
>;

const networkGroups = ['partitions', 'partial connectivity'];

/** A choice between systems depends on which faults their user expects. */
function themeOf({ scenarios }: Facts, scenario: string): string {
  const group = scenarios.find(({ name }) => name === scenario)?.group ?? '';
  if (networkGroups.includes(group) || scenario.endsWith('-link')) return 'a flaky network';
  if (group === 'processes' || group === 'an aged cluster') return 'crashes and pauses';
  if (group === 'baseline') return 'a cluster without faults';
  if (group === 'gray failures') return 'slow disks';
  return group === 'clocks' ? 'bad clocks' : `the ${group} scenarios`;
}

function whenOf({ scenarios }: Facts, scenario: string): string {
  const { title = scenario, group } = scenarios.find(({ name }) => name === scenario) ?? {};
  if (group === 'baseline') return 'without faults';
  return title === scenario ? `in ${title}` : `when ${title[0]?.toLowerCase()}${title.slice(1)}`;
}

function behaviourOf(cell: Cell | undefined): string {
  if (cell?.outcome === 'unsafe') return 'is unsafe';
  if (cell?.outcome === 'down-until-healed') return 'is down until the fault heals';
  if (cell?.outcome !== 'recovers') return 'is unaffected';
  const downtime = duration(cell.downtimeMs);
  if (cell.isUnstable) return `fails again and again, for ${downtime} in all`;
  return cell.faultDowntimeMs ? `recovers in ${downtime}` : `loses ${downtime} after the healing`;
}

function gravestOf(facts: Facts, differences: readonly Difference[]): Difference | undefined {
  const weightOf = ({ scenario, worse, better }: Difference): number => {
    const [a, b] = [cellAt(facts, scenario, worse), cellAt(facts, scenario, better)];
    return (
      1e9 * severityOf(a?.outcome ?? 'not-tested') + (a?.downtimeMs ?? 0) - (b?.downtimeMs ?? 0)
    );
  };
  return differences.toSorted((a, b) => weightOf(b) - weightOf(a))[0];
}

function adviceFor(facts: Facts, theme: string, differences: readonly Difference[]): string {
  const label = labelsOf(facts.systems);
  const example = (among: readonly Difference[]): string => {
    const { scenario = '', better = '', worse = '' } = gravestOf(facts, among) ?? {};
    const [a, b] = [worse, better].map(
      (system) => `${label(system)} ${behaviourOf(cellAt(facts, scenario, system))}`,
    );
    return `${whenOf(facts, scenario)}, ${a}, while ${b}`;
  };
  const failed = facts.scorecard.filter(({ failure }) => failure).map(({ system }) => system);
  const unbeaten = facts.systems.filter(
    (system) =>
      differences.some(({ better }) => better === system) &&
      differences.every(({ worse }) => worse !== system),
  );
  const count = new Set(differences.map(({ scenario }) => scenario)).size;
  const more = count > 1 ? ` The systems differ in ${count} such scenarios.` : '';
  if (unbeaten.length === 0) {
    const first = gravestOf(facts, differences);
    const contrary = differences.filter(({ worse }) => worse === first?.better);
    const other = contrary.length > 0 ? `; but ${example(contrary)}` : '';
    return `For ${theme}, each has a weakness: ${example(differences)}${other}.`;
  }
  const won = example(differences.filter(({ better }) => unbeaten.includes(better)));
  // A system with a failure is never recommended, however available it is.
  const sound = unbeaten.filter((system) => !failed.includes(system)).map(label);
  const advice =
    sound.length > 0
      ? `choose ${sound.join(' or ')}`
      : `${listed(unbeaten.map(label))} would be better without the failure`;
  return `For ${theme}, ${advice}: ${won}.${more}`;
}

function failureSentences(facts: Facts): string[] {
  const label = labelsOf(facts.systems);
  const failed = facts.scorecard.filter(({ failure }) => failure !== undefined);
  return [...Map.groupBy(failed, ({ system }) => system)].map(([system, cells]) => {
    const [first] = cells.toSorted((a, b) => severityOf(b.outcome) - severityOf(a.outcome));
    const verbs = { violation: 'is unsafe', crash: 'crashes', liveness: 'has a liveness failure' };
    const { kind = 'violation', name = '' } = first?.failure ?? {};
    const more =
      cells.length > 1 ? `, and fails in ${plural(cells.length - 1, 'other scenario')}` : '';
    return `${label(system)} ${verbs[kind]} ${whenOf(facts, first?.scenario ?? '')} (${name})${more}.`;
  });
}

/** What all systems have in common, which no difference mentions. */
function commonSentences(facts: Facts): string[] {
  const { systems, scenarios } = facts;
  const label = labelsOf(systems);
  const cellsOf = (scenario: string) => systems.map((system) => cellAt(facts, scenario, system));
  const who = systems.length === 1 ? `${label(systems[0] ?? '')} is` : 'Every system is';
  const down = scenarios
    .filter(({ name }) => cellsOf(name).every((cell) => cell?.outcome === 'down-until-healed'))
    .map(({ name }) => whenOf(facts, name));
  const killed = cellsOf('leader-killed').flatMap((cell) =>
    cell?.outcome === 'recovers' ? `${label(cell.system)} ${duration(cell.downtimeMs)}` : [],
  );
  const few = [...down.slice(0, 2), ...(down.length > 2 ? [`in ${down.length - 2} more`] : [])];
  return [
    ...(down.length > 0 ? [`${who} down until the fault heals ${few.join(', and ')}.`] : []),
    ...(killed.length > 0 ? [`Losing the leader costs ${listed(killed)}.`] : []),
  ];
}

/** `guarded` is the number of cells that were compared with a stored outcome. */
export function findingsOf(facts: Facts, guarded = 0): string[] {
  const { systems, scenarios, scorecard, differences, regressions, columns } = facts;
  const byTheme = Map.groupBy(differences, ({ scenario }) => themeOf(facts, scenario));
  const compared = scenarios.filter(
    ({ name }) =>
      scorecard.filter((one) => one.scenario === name && one.outcome !== 'not-tested').length > 1,
  );
  const alike = compared.length - new Set(differences.map(({ scenario }) => scenario)).size;
  const other = differences.length > 0 ? 'the other ' : '';
  const guard =
    guarded > 0
      ? `No outcome is worse than the stored one, in ${plural(guarded, 'cell')}.`
      : 'No cell has a stored one of its system, so none is checked for a regression.';
  const hasStored = columns.some(({ storedIn }) => storedIn !== undefined);
  return [
    ...regressions.map((one) => `${regressionText(one)}.`),
    ...(hasStored && regressions.length === 0 ? [guard] : []),
    ...failureSentences(facts),
    ...[...byTheme].map(([theme, own]) => adviceFor(facts, theme, own)),
    ...(systems.length > 1 && alike > 0
      ? [`No significant difference is shown in ${other}${plural(alike, 'scenario')}.`]
      : []),
    ...commonSentences(facts),
  ];
}
