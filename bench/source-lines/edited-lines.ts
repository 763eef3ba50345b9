/** Finds the functions in which a bug's project differs from its twin. */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { functionsByLine } from '../generated-mutants/mutations.ts';

/** The numbers and the text of each function's lines, by its name. */
function functionsIn(source: string): Map<string, { lines: number[]; text: string }> {
  const texts = source.split('\n');
  const groups = Map.groupBy(functionsByLine(source), ([, name]) => name);
  return new Map(
    [...groups].map(([name, own]) => {
      const lines = own.map(([line]) => line);
      return [name, { lines, text: lines.map((line) => texts[line - 1]).join('\n') }];
    }),
  );
}

/**
 * Returns all lines of the edited functions, as `raft.ts:42`. Takes the folders of two projects.
 */
export function editedLines(bug: string, twin: string): Set<string> {
  const places = globSync('*.ts', { cwd: bug }).flatMap((file) => {
    const [edited = '', correct = ''] = [bug, twin].map((one) =>
      readFileSync(join(one, file), 'utf8'),
    );
    if (edited === correct) return [];
    const originals = functionsIn(correct);
    return [...functionsIn(edited)]
      .filter(([name, { text }]) => originals.get(name)?.text !== text)
      .flatMap(([, { lines }]) => lines.map((line) => `${file}:${line}`));
  });
  return new Set(places);
}
