/**
 * Converts the manual, which is written to be read on GitHub and in the package, into the sources
 * of the site. A linked file outside `docs/` becomes a page too, so that no link needs the network.
 */

import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative } from 'node:path';

const index = 'docs/README.md';
/** The lists of the index would repeat the sidebar on the home page, so they get their own. */
const contents = 'contents.md';
const isImage = (file: string): boolean => /\.(png|svg)$/.test(file);

function pathInSite(file: string): string {
  const path = file.startsWith('docs/') ? relative('docs', file) : join('repository', file);
  return isImage(file) || file.endsWith('.md') ? path : `${path}.md`;
}

/** Code comes first, so that a link inside it stays text. */
const codeOrLink = /^ *```.*?^ *```$|`[^`\n]*`|(?<=\]\()(?![a-z]+:)([^)#\s]+)(?=(#?))/gms;

/** Between these comments, each heading of the third level begins a tab. */
const withTabs = (text: string): string =>
  text.replace(/^<!-- tabs -->\n(.*?)^<!-- end of tabs -->\n/gms, (_, tabs: string) =>
    tabs.replace(/^.+/gm, (line) =>
      line.startsWith('### ') ? `=== "${line.slice(4)}"` : `    ${line}`,
    ),
  );

/** GitHub needs a backslash before a pipe in a table's code. The generator would print it. */
const withPlainPipes = (text: string): string =>
  text.replace(/^\|.*/gm, (row) => row.replace(/`[^`]*`/g, (code) => code.replaceAll('\\|', '|')));

/** A source file, or those of a folder. */
function listing(root: string, path: string): string {
  const code = (file: string): string =>
    `~~~${extname(file).slice(1)}\n${readFileSync(join(root, file), 'utf8')}\n~~~\n\n`;
  const isFile = (file: string): boolean => statSync(join(root, file)).isFile();
  if (isFile(path)) return `# ${path}\n\n${code(path)}`;
  const files = globSync(`${path}/*.*`, { cwd: root }).filter(isFile).sort();
  return `# ${path}\n\n${files.map((file) => `## ${basename(file)}\n\n${code(file)}`).join('')}`;
}

const unsearched = '---\nsearch:\n  exclude: true\n---\n\n';

/** Listings, release notes and lists of links would outrank a term's explanation. */
const isSearched = (file: string): boolean =>
  file.endsWith('.md') && ![index, 'CHANGELOG.md'].includes(file);

/** The contents by their path in the site. Throws if a linked file does not exist. */
export function sourcesOf(root: string): Map<string, string | Buffer> {
  const files = new Set(globSync('docs/**/*.md', { cwd: root }));
  const follow = (page: string, link: string, hasAnchor: boolean): string => {
    const target = join(dirname(page), link);
    if (!existsSync(join(root, target)))
      throw new Error(`${page}: the link ${link} leads to no file`);
    files.add(target);
    const path = target === index && hasAnchor ? contents : pathInSite(target);
    return relative(dirname(pathInSite(page)), path);
  };
  const convert = (file: string): string => {
    if (!file.endsWith('.md')) return listing(root, file);
    const linked = readFileSync(join(root, file), 'utf8')
      .replace(/^\[Contents\]\(.*\)\n/m, '')
      .replace(codeOrLink, (code, link?: string, hash?: string) =>
        link ? follow(file, link, hash === '#') : code,
      );
    return withTabs(withPlainPipes(linked));
  };
  const sources = new Map<string, string | Buffer>();
  for (const file of files) {
    const header = isSearched(file) ? '' : unsearched;
    const content = isImage(file) ? readFileSync(join(root, file)) : header + convert(file);
    sources.set(pathInSite(file), content);
  }
  const [home = '', ...lists] = String(sources.get(pathInSite(index))).split(/^(?=## )/m);
  sources.set(pathInSite(index), home);
  sources.set(contents, `${unsearched}# All pages\n\n${lists.join('')}`);
  return sources;
}

/** The sections and lists of the manual's index, in the format of the generator's `nav`. */
export function sidebarOf(root: string): readonly object[] {
  const [, ...sections] = readFileSync(join(root, index), 'utf8').split(/^## /m);
  const groups = sections.map((section) => ({
    [section.slice(0, section.indexOf('\n'))]: [...section.matchAll(/^- \[(.*?)\]\((.*?)\)/gm)].map(
      ([, title = '', link = '']) => ({ [title]: pathInSite(join('docs', link)) }),
    ),
  }));
  return [{ Home: pathInSite(index) }, ...groups, { 'All pages': contents }];
}
