/**
 * mocha's spec output, the slowest files, the skipped tests with their reasons, a JUnit file, and
 * the closing line `N passed, N failed, N skipped`. With `DISSENT_EXPECTED_SKIPS`, a regular
 * expression, a skip whose reason does not match it is a failure.
 */

import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import Mocha from 'mocha';
import { sampleCpuByFile } from './cpu-by-file.ts';

const escapeXml = (text: string): string =>
  text
    // Control characters are not allowed in XML, not even escaped.
    // biome-ignore lint/suspicious/noControlCharactersInRegex: those are the ones to remove
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f]/g, '')
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;');

/** In parallel mode `isPending()` misses the tests of a nested suite. */
const isSkipped = ({ state }: Mocha.Test): boolean => state !== 'passed' && state !== 'failed';

function testCase(test: Mocha.Test): string {
  const head = `<testcase classname="${escapeXml(test.parent?.fullTitle() ?? '')}" name="${escapeXml(test.title)}" file="${escapeXml(test.file ?? '')}" time="${(test.duration ?? 0) / 1000}"`;
  if (isSkipped(test)) return `${head}><skipped/></testcase>`;
  if (test.state === 'passed') return `${head}/>`;
  const error = test.err;
  return `${head}><failure message="${escapeXml(error?.message ?? '')}">${escapeXml(error?.stack ?? '')}</failure></testcase>`;
}

/** As `skip` in `skip.ts` wrote it into a title. */
const reasonOf = (test: Mocha.Test): string =>
  /\[skipped: (.*)\]/s.exec(test.fullTitle())?.[1] ?? `no reason given: ${test.fullTitle()}`;

function isExpected(test: Mocha.Test): boolean {
  const expected = process.env['DISSENT_EXPECTED_SKIPS'];
  return expected === undefined || (expected !== '' && new RegExp(expected).test(reasonOf(test)));
}

function listSkips(heading: string, tests: readonly Mocha.Test[]): void {
  if (tests.length > 0) console.log(`\n${heading}`);
  for (const [reason, some] of Map.groupBy(tests, reasonOf)) {
    const files = new Set(some.map(({ file = '' }) => file.replace(`${process.cwd()}/`, '')));
    console.log(`  ${some.length} in ${[...files].join(', ')}: ${reason}`);
  }
}

type SecondsByFile = ReadonlyMap<string, number>;

function listSlowest(cpu: SecondsByFile, wall: SecondsByFile): void {
  const total = cpu.values().reduce((sum, seconds) => sum + seconds, 0);
  const column = (seconds?: number): string => (seconds?.toFixed(1) ?? '-').padStart(8);
  const ranked = [...(cpu.size > 0 ? cpu : wall)].toSorted((a, b) => b[1] - a[1]);
  console.log('Slowest files, with their hooks and child processes:\n   CPU s  wall s');
  if (cpu.size > 0) console.log(`${column(total)}${column()}  (total)`);
  for (const [file] of process.env['CI'] ? ranked : ranked.slice(0, 15))
    console.log(`${column(cpu.get(file))}${column(wall.get(file))}  ${file}`);
}

export default class Reporter extends Mocha.reporters.Spec {
  readonly #tests: Mocha.Test[] = [];
  readonly #cpu = sampleCpuByFile();
  readonly #wall = new Map<string, number>();
  readonly #output: string;

  constructor(runner: Mocha.Runner, options?: Mocha.MochaOptions) {
    super(runner, options);
    this.#output = options?.reporterOptions?.output ?? 'test-results.xml';
    runner.on('test end', (test) => this.#tests.push(test));
    // The summary may follow only half an hour later, or never if the run is stopped.
    runner.on('fail', (_test, error) =>
      console.log(String(error.stack).slice(0, 2000).replace(/^/gm, '        ')),
    );
    const addTime = ({ file, duration }: Mocha.Runnable): void => {
      if (!file) return;
      const name = relative('.', file);
      this.#wall.set(name, (this.#wall.get(name) ?? 0) + (duration ?? 0) / 1000);
    };
    runner.on('test end', addTime).on('hook end', addTime);
  }

  /** `failures` includes failed hooks and files that did not load. */
  override done(failures: number, exit?: (failures: number) => void): void {
    const tests = this.#tests;
    const pending = tests.filter(isSkipped);
    const skipped = pending.filter(isExpected);
    const unexpected = pending.filter((test) => !isExpected(test));
    const failed = failures + unexpected.length;
    const passed = tests.filter((test) => test.state === 'passed').length;
    listSlowest(this.#cpu, this.#wall);
    listSkips('Skipped:', skipped);
    listSkips('Skipped unexpectedly, and counted as failed:', unexpected);
    writeFileSync(
      process.env['JUNIT_FILE'] ?? this.#output,
      `<?xml version="1.0" encoding="UTF-8"?>\n<testsuite name="dissent" tests="${tests.length}" failures="${failed}" errors="0" skipped="${skipped.length}" time="${(this.stats.duration ?? 0) / 1000}">\n${tests.map(testCase).join('\n')}\n</testsuite>\n`,
    );
    console.log(`\n${passed} passed, ${failed} failed, ${skipped.length} skipped`);
    exit?.(failed);
  }
}
