/** Mutation sites, and the mutant schemata that contain them all. */

import { execFileSync } from 'node:child_process';
import { type Files, hashOf } from '../build.ts';

export type Operator =
  'drop-statement' | 'drop-jump' | 'drop-sync' | 'force-true' | 'force-false' | 'swap';

export interface Site {
  /** Edits to other functions do not change it. */
  readonly name: string;
  /** The rank of the name. */
  readonly id: number;
  readonly file: string;
  readonly fn: string;
  readonly line: number;
  readonly operator: Operator;
  /** Byte offsets. Those of a swap span all adjacent steps, so that ranges always nest. */
  readonly start: number;
  readonly end: number;
  /** The range after a swap, on one line. */
  readonly swapped: string;
}

/** The parser prints the fields from `file` on, separated by tabs, and outer sites first. */
export function findSites(parser: string, cwd: string, files: Files): Site[] {
  const output = execFileSync(parser, [...files.keys()], { cwd, encoding: 'utf8' });
  const occurrences = new Map<string, number>();
  const sites = output
    .split('\n')
    .filter(Boolean)
    .map((row) => {
      const [file = '', fn = '', line, operator, from, to, swapped = ''] = row.split('\t');
      const [start, end] = [Number(from), Number(to)];
      const key = [file, fn, operator, files.get(file)?.toString('utf8', start, end)].join();
      occurrences.set(key, (occurrences.get(key) ?? 0) + 1);
      const name = `m${hashOf([key, occurrences.get(key)]).slice(0, 8)}`;
      return {
        name,
        file,
        fn,
        line: Number(line),
        operator: operator as Operator,
        start,
        end,
        swapped,
      };
    });
  const names = sites.map(({ name }) => name).sort();
  return sites.map((site) => ({ ...site, id: names.indexOf(site.name) }));
}

/** Valid in Rust and Go. A condition's switch is reached only if it would change the value. */
function guardOf({ operator, swapped }: Site, on: string): readonly [string, string] {
  const guards = {
    'drop-statement': [`if !${on} { `, ' }'],
    'drop-jump': [`if !${on} { `, ' }'],
    'drop-sync': [`if ${on} { Ok(()) } else { `, ' }'],
    'force-true': ['((', `) || ${on})`],
    'force-false': ['((', `) && !${on})`],
    swap: [`if ${on} { ${swapped} } else { `, ' }'],
  } as const;
  return guards[operator];
}

/** The files that have sites, with their line numbers unchanged. `selector` names a function. */
export function schemata(files: Files, sites: readonly Site[], selector: string): Files {
  const mutated: Files = new Map();
  for (const [file, own] of Map.groupBy(sites, (site) => site.file)) {
    const bytes = files.get(file)?.toString('latin1').split('') ?? [];
    for (const site of own.toReversed()) {
      const [before, after] = guardOf(site, `${selector}(${site.id})`);
      bytes[site.start] = Buffer.from(before).toString('latin1') + bytes[site.start];
      bytes[site.end - 1] += after;
    }
    mutated.set(file, Buffer.from(bytes.join(''), 'latin1'));
  }
  return mutated;
}
