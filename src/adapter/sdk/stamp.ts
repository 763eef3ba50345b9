/** The comment that records where a copy of the SDK came from, and reveals later edits. */

import { createHash } from 'node:crypto';
import { dissentVersion } from '#packages/core/format';

export interface Stamp {
  readonly release: string;
  /** Of the source that was copied. */
  readonly digest: string;
}

const stampLine = /^(?:\/\/|#) Copied from Dissent (\d[\w.+-]*) \(([0-9a-f]{16})\)\..*/m;

/** Ignores the stamp, and what git and editors change: line endings, a BOM and final newlines. */
export function digestOf(text: string): string {
  const content = text.replace(/\r\n?/g, '\n').replace(stampLine, '').trim();
  return createHash('sha256').update(content).digest('hex').slice(0, 16);
}

export function stampOf(text: string): Stamp | undefined {
  const [, release, digest] = stampLine.exec(text) ?? [];
  return release && digest ? { release, digest } : undefined;
}

/** Appends the stamp, so that the line numbers of a copy are those of its source. */
export function withStamp(name: string, source: string): string {
  const comment = name.endsWith('.py') ? '\n#' : '//';
  return `${source}\n${comment} Copied from Dissent ${dissentVersion} (${digestOf(source)}). \`dissent init\` updates it.\n`;
}
