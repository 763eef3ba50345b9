/**
 * Project conventions that the compiler cannot check: vocabulary, file headers and pure algorithms.
 */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Project jargon, and the standard terms to use instead. */
const fieldWords: Readonly<Record<string, string>> = {
  calms: 'fault-free intervals',
  hunch: 'speculative search',
  judge: 'verdict, run',
  judged: 'outcome',
  plot: 'fault pattern',
  plots: 'fault patterns',
  quest: 'search request',
  stretches: 'chunks, intervals',
  tally: 'results, counts',
};

/** The folders in which that jargon is banned. */
const renamed = ['src/batch/', 'nemesis/', 'src/cli/', 'src/store/', 'study/papers/'];

/** Paraphrases that comments must not use, and the field's terms for them. */
const paraphrases: readonly (readonly [RegExp, string])[] = [
  [/\b(whoever|nobody|somebody|everybody|anybody)\b/i, 'name the node, client or caller'],
  [/\bleft out\b/i, 'say omitted, or state the default'],
  [/\bas a rule\b/i, 'say usually, or by default'],
  [/\banswer(s|ed)?\b/i, 'say response, acknowledgement'],
  [/\bjudge[sd]?\b/i, 'say check'],
  [/\bthe lead\b|\bhand(s|ed)? over\b/i, 'say leadership, leadership transfer'],
  [/\bin vain\b|\bstandstill\b/i, 'say failed, stall'],
  [/\bends? by itself\b|\bended by itself\b/i, 'say exits, crashes'],
];

/** The sources whose comments avoid them: what a newcomer reads first, and types that users see. */
const plainlyWorded = [
  '{bench,reports,tools}/**/*.ts',
  'checkers/*.ts',
  'checkers/{causal,growth,linearizable,objects,transactions,weaker}/**/*.ts',
  'packages/porcupine-ts/{src,tools}/**/*.ts',
  'packages/{core,process-clock,seeded-random,toxiproxy-server}/**/*.ts',
  'src/*.ts',
  'src/adapter/*.ts',
  'src/adapter/{kv,running,simulated}/*.ts',
  'study/**/*.ts',
  'src/{builtin,run,systems}/**/*.ts',
  // Excludes the overlays of the Go runtime, whose strings hold Go source.
  'src/sim/**/!(overlay)/*.ts',
  'src/sim/*.ts',
  'src/{check,cli,cluster,maelstrom,store}/**/*.ts',
];

const sources = globSync('{src,packages,nemesis,workloads,checkers,reports,study}/**/*.ts', {
  cwd: root,
}).filter((file) => !file.includes('node_modules') && !file.includes('/test/'));

describe('tidy', () => {
  it('Node 20 can link the sources, and so reports that it is too old', () => {
    const newer = /^import [^;]*\b(glob(Sync)?|mkdtempDisposable\w*|zstd\w+)\b[^;]* from 'node:/m;
    const wrong = sources.filter(
      (file) => !file.includes('/tools/') && newer.test(readFileSync(join(root, file), 'utf8')),
    );
    assert.deepEqual(wrong, [], 'use the default import of the module');
  });

  it('identifiers use standard terms', () => {
    const wrong = sources
      .filter((file) => renamed.some((folder) => file.startsWith(folder)))
      .flatMap((file) => {
        // Strings are exempt, because they may be names in stored files.
        const code = readFileSync(join(root, file), 'utf8').replace(
          /\/\*[\s\S]*?\*\/|\/\/.*|'[^'\n]*'|`[^`]*`/g,
          '',
        );
        const words = code.split(/[^A-Za-z]+|(?=[A-Z])/).map((word) => word.toLowerCase());
        return Object.keys(fieldWords)
          .filter((word) => words.includes(word))
          .map((word) => `${file}: ${word}; say ${fieldWords[word]}`);
      });
    assert.deepEqual(wrong, []);
  });

  it('comments do not personify nodes and functions', () => {
    const wrong = sources
      .filter((file) => /^(src\/batch|study\/papers|nemesis\/schedule)\//.test(file))
      .filter((file) => {
        const comments = readFileSync(join(root, file), 'utf8').match(/\/\*[\s\S]*?\*\/|\/\/.*/g);
        return /\b(whoever|nobody|somebody|everybody|anybody)\b/i.test(comments?.join() ?? '');
      });
    assert.deepEqual(wrong, []);
  });

  it('comments use the terms of the field, not paraphrases', () => {
    const wrong = plainlyWorded.flatMap((pattern) => {
      const files = globSync(pattern, { cwd: root });
      assert.notDeepEqual(files, [], `no file matches ${pattern}`);
      return files.flatMap((file) => {
        const comments = readFileSync(join(root, file), 'utf8').match(/\/\*[\s\S]*?\*\/|\/\/.*/g);
        // Identifiers and code examples keep their released names.
        const prose = (comments ?? [])
          .join('\n')
          .replace(/`[^`]*`|\w+\(/g, '')
          .replace(/\s*\n\s*(\*|\/\/)\s*/g, ' ');
        return paraphrases.flatMap(([paraphrase, advice]) => {
          const [found] = paraphrase.exec(prose) ?? [];
          return found === undefined ? [] : [`${file}: "${found}"; ${advice}`];
        });
      });
    });
    assert.deepEqual(wrong, []);
  });

  it('every source file has a header comment', () => {
    const silent = sources.filter(
      (file) => !/^(#!.*\n)?\/(\*\*|\/) ?/.test(readFileSync(join(root, file), 'utf8')),
    );
    assert.deepEqual(silent, []);
  });

  it('subprocess entry points use package.json imports, which also resolve when installed', () => {
    const byPath =
      /import\.meta\.(url|dirname|filename)[^;]*\.ts'|\.ts'[^;]*import\.meta\.(url|dirname|filename)/;
    const wrong = sources.filter(
      (file) =>
        // A stand-alone package that locates its own worker.
        !file.startsWith('packages/porcupine-ts/') &&
        byPath.test(readFileSync(join(root, file), 'utf8').replace(/^(import|export) .*$/gm, '')),
    );
    assert.deepEqual(wrong, []);
  });

  it('algorithms have no clock, no randomness and no timers of their own', () => {
    const forbidden =
      /\b(Date\.now|Math\.random|performance\.now|setTimeout|setInterval|process\.|['"]node:)/;
    const impure = globSync('{src/builtin/consensus,study/algorithms}/**/*.ts', {
      cwd: root,
    }).filter((file) =>
      forbidden.test(
        readFileSync(join(root, file), 'utf8').replace(/\/\*[\s\S]*?\*\/|\/\/.*/g, ''),
      ),
    );
    assert.deepEqual(impure, []);
  });
});
