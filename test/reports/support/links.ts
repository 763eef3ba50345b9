/** The link at the top of a run's report. */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { unpack } from '#reports/kit/pack';

/** What the written report of a run calls its batch, and the file to which it links. */
export function batchLinkOf(folder: string): [title: string, file: string] | undefined {
  const html = readFileSync(join(folder, 'report.html'), 'utf8');
  const [, data = ''] = /id="report-data">([^<]+)/.exec(html) ?? [];
  const { partOf } = unpack(gunzipSync(Buffer.from(data, 'base64'))).test;
  return partOf && [partOf.title, resolve(folder, partOf.report)];
}
