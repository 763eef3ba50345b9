/** Every relative link of the manual works, in the installed package too. */

import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, matchesGlob } from 'node:path';

const { files } = JSON.parse(readFileSync('package.json', 'utf8'));
// npm always packs these.
const patterns = [...files, 'README.md', 'LICENSE', 'package.json'];

const isPacked = (path: string): boolean =>
  statSync(path).isDirectory()
    ? globSync(`${path}/**`).some((file) => statSync(file).isFile() && isPacked(file))
    : patterns.some((one) => matchesGlob(path, one) || matchesGlob(path, `${one}/**`));

const proseOf = (page: string) => readFileSync(page, 'utf8').replace(/^```[\s\S]*?^```/gm, '');

/** As GitHub derives them from headings. */
function anchorsOf(page: string): string[] {
  const anchors = [...proseOf(page).matchAll(/^#+ (.*)/gm)].map(([, title]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return anchors.map((anchor, i) => {
    const earlier = anchors.slice(0, i).filter((other) => other === anchor).length;
    return earlier === 0 ? anchor : `${anchor}-${earlier}`;
  });
}

const linksOf = (page: string): string[] =>
  [
    ...proseOf(page)
      .replace(/`[^`\n]*`/g, 'code')
      .matchAll(/\]\(([^)\s]+)\)/g),
  ]
    .map(([, link]) => link)
    .filter((link) => !/^[a-z]+:/.test(link));

function problemOf(page: string, link: string): string | undefined {
  const [path, anchor] = link.split('#');
  const target = path === '' ? page : join(dirname(page), path);
  if (!existsSync(target)) return 'does not exist';
  if (!isPacked(target)) return 'is not in the package';
  return anchor === undefined || anchorsOf(target).includes(anchor)
    ? undefined
    : 'has no such heading';
}

describe('the links of the manual', () => {
  const pages = ['README.md', 'AGENTS.md', 'ARCHITECTURE.md', ...globSync('docs/**/*.md')];

  it('lead to files of the package, and to headings that exist', () => {
    const problems = pages.flatMap((page) =>
      linksOf(page).flatMap((link) => {
        const problem = problemOf(page, link);
        return problem === undefined ? [] : [`${page}: ${link} ${problem}`];
      }),
    );
    assert.deepEqual(problems, []);
  });

  it('are reported if broken', () => {
    assert.deepEqual(
      ['nowhere.md', '../src/index.ts', 'concepts.md#nothing', 'concepts.md#history'].map((link) =>
        problemOf('docs/README.md', link),
      ),
      ['does not exist', 'is not in the package', 'has no such heading', undefined],
    );
  });

  it('list every page in the table of contents, which is the sidebar of the site', () => {
    const listed = [...proseOf('docs/README.md').matchAll(/^- \[.*?\]\((.*?)\)/gm)].map(
      ([, link]) => link,
    );
    assert.deepEqual(
      globSync('*.md', { cwd: 'docs' })
        .filter((page) => !listed.includes(page))
        .sort(),
      ['README.md'],
    );
  });

  it('lead from every page back to the table of contents', () => {
    const pages = globSync('docs/*.md').filter((page) => page !== 'docs/README.md');
    assert.deepEqual(
      pages.filter((page) => !linksOf(page).includes('README.md')),
      [],
    );
  });

  it('exist wherever a help text or message names a page', () => {
    const named = globSync('{src,nemesis,workloads,reports,checkers,study}/**/*.ts').flatMap(
      (file) => readFileSync(file, 'utf8').match(/(?<![\w/])docs\/[\w-]+\.md(#[\w-]+)?/g) ?? [],
    );
    assert.deepEqual(
      [...new Set(named)].filter((link) => problemOf('README.md', link) !== undefined),
      [],
    );
  });
});
