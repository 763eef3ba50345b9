/** The page of published measurements that were repeated. */

import type { Chart } from '../curves/chart.ts';
import { distributionChart } from '../curves/distribution.ts';
import { sheetHtml } from '../curves/render.ts';
import type { Section } from '../curves/sheet.ts';
import { significant } from '../kit/text.ts';
import { criterion, statusOf, total } from './text.ts';
import type { Figure, ReproducedExperiment } from './types.ts';

function chartOf(name: string, figure: Figure): Chart {
  const { title, lines } = figure;
  const names = { name, title, legend: lines.map((line) => line.name) };
  if (figure.kind === 'times') {
    const sorted = lines.map(({ values }) => values.toSorted((a, b) => a - b));
    return distributionChart(
      names,
      sorted.map((values, system) => ({ system, values, count: values.length })),
    );
  }
  const least = lines.map((one) => `${one.name}: at least ${significant(Math.min(...one.values))}`);
  const middleOf = (step: number): number => (figure.fromMs + (step + 0.5) * figure.stepMs) / 1000;
  return {
    ...names,
    description: `${title}. ${least.join('; ')}`,
    x: { label: 'time (s)' },
    y: { label: '' },
    series: lines.map(({ values }, system) => ({
      system,
      look: 'line',
      points: values.map((y, step) => ({ x: middleOf(step), y })),
    })),
  };
}

function sectionOf(experiment: ReproducedExperiment): Section {
  const { name, summary, source, setup, findings, figure } = experiment;
  const rows = findings.map((one) => [one.what, one.published, one.measured, statusOf(one)]);
  const reasons = findings.flatMap(({ what, holds, why }) =>
    holds || !why ? [] : `${what}: ${why}`,
  );
  return {
    title: summary,
    findings: [source],
    charts: figure ? [chartOf(name, figure)] : [],
    table: { heads: ['result', 'published', 'here', ''], rows, isText: true },
    notes: [...reasons, setup],
  };
}

export const renderReproduced = (experiments: readonly ReproducedExperiment[]): string =>
  sheetHtml({
    sheet: {
      valid: true,
      setup: 'reproduce',
      headline: total(experiments),
      warnings: [],
      findings: [],
      sections: experiments.map(sectionOf),
      notes: [criterion, 'Measured with the built-in algorithms in deterministic simulation.'],
      command: undefined,
    },
    elsewhere: 'the output that dissent reproduce prints',
  });
