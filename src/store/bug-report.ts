/** The Markdown bug report in a packed failure, for maintainers who do not know Dissent. */

import { maskOptions } from '#packages/core/credentials';
import { shellWord } from '#packages/core/shell-word';
import { reproductionText } from '#reports/hunt/failure-lines';
import { faultInWords, subjectOf } from '#reports/kit/fault-sentence';
import { duration, plural, printableLines, seconds } from '#reports/kit/text';
import { fenced, md } from '#reports/run/markdown';
import { failureTitle } from '#reports/verdict/failure-title';
import type { Repro } from '../batch/hunt/repro/repro.ts';
import type { OwnFiles } from './own-files.ts';

export const bugReportFile = 'bug-report.md';

const faultsListed = 8;

export interface PackedFailure extends Pick<Repro, 'failure' | 'again'> {
  readonly own: OwnFiles;
  /** The name of the archive. */
  readonly archive: string;
  readonly version?: string | undefined;
  /** The name of its HTML report, if it has one. */
  readonly page?: string | undefined;
}

function faultList({ schedule }: Repro['spec']): string {
  if (schedule.length === 0) return 'No fault is needed.';
  const lines = schedule.slice(0, faultsListed).map((entry, i) => {
    const { at, on, fault, target } = entry;
    const when = on === undefined ? `At ${seconds(at)}` : `On ${JSON.stringify(on)}`;
    const what = faultInWords(fault.kind, subjectOf({ target, resolved: [] }), fault);
    return `${i + 1}. ${md(`${when}, for ${duration(entry.for)}: ${what}.`)}`;
  });
  const more = schedule.length - lines.length;
  return [...lines, ...(more > 0 ? [`\nThe test has ${plural(more, 'more fault')}.`] : [])].join(
    '\n',
  );
}

function setUp({ own: { spec }, version }: PackedFailure): string {
  const options = JSON.stringify(maskOptions(spec.systemOptions));
  const lines = [
    `System: ${[spec.system, version ?? []].flat().join(' ')}, ${plural(spec.nodes, 'node')}${options === '{}' ? '' : `, with ${options}`}`,
    `Workload: ${spec.workload}, ${plural(spec.clients, 'client')}, ${duration(spec.time * 1000)}`,
    `Environment: ${{ sim: 'a deterministic simulation', real: 'real processes' }[spec.world]}`,
  ];
  return lines.map((line) => `- ${md(line)}`).join('\n');
}

export function bugReport(packed: PackedFailure): string {
  const { failure, again, own, archive, page } = packed;
  const lacking = [...own.missing, ...Object.keys(own.omitted)];
  const paragraphs = [
    `# ${md(`${own.spec.system}: ${failureTitle(failure)}`)}`,
    'Dissent, a fault-injection test harness, observed this:',
    printableLines(failure.explanation)
      .map((line) => `    ${line}`)
      .join('\n'),
    page && `${md(page)} shows the operations, faults and logs on a timeline.`,
    '## Test',
    setUp(packed),
    faultList(own.spec),
    '## Reproduce',
    'With Dissent installed, unpack the archive, and run the `replay` command that this prints:',
    fenced(`npx dissent store unpack ${shellWord(archive)}`),
    again && `The failure was ${reproductionText(again)}.`,
    lacking.length > 0 &&
      `Provide these files first; the archive lacks them: ${md(lacking.join(', '))}.`,
  ];
  return `${paragraphs.filter(Boolean).join('\n\n')}\n`;
}
