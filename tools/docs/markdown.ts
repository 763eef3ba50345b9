/** Markdown for the generated references. */

export const code = (text: string): string => `\`${text}\``;

/** Joins the text into one line, and escapes table delimiters and, outside code spans, HTML. */
const cell = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/`[^`]*`|</g, (found) => (found === '<' ? '&lt;' : found))
    .replaceAll('|', '\\|');

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [
    `| ${head.join(' | ')} |`,
    `|${'---|'.repeat(head.length)}`,
    ...rows.map((row) => `| ${row.map(cell).join(' | ')} |`),
  ].join('\n');

/** Turns the `docs/page.md` of help texts into links. */
export const linked = (text: string): string =>
  text.replace(/\bdocs\/([\w-]+\.md)(#[\w-]+)?/g, '[$1]($1$2)');

/** Shortens the links of a text to sections of the page on which it stands. */
export const onPage = (page: string, text: string): string =>
  text.replaceAll(`[${page}](${page}#`, '[below](#').replaceAll(`](${page}#`, '](#');
