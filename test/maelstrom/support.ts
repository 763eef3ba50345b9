/** Runs Maelstrom nodes for a few seconds. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Results } from '#reports/run/results';
import { runTest } from '#src/run/run-test';
import { buildSpec, type TestRequest } from '#src/run/spec/build-spec';

const file = (name: string): string => (name.includes('.') ? name : `${name}.js`);

export const example = (name: string): string => `examples/maelstrom/${file(name)}`;
export const broken = (name: string): string => `test/maelstrom/nodes/${file(name)}`;

export interface NodesRequest extends Partial<TestRequest> {
  readonly bin: string;
  readonly args?: readonly string[];
  readonly latency?: number;
}

/** Runs `runTest` in a temporary store. */
export async function runNodes({ bin, args, latency, ...request }: NodesRequest): Promise<Results> {
  const store = mkdtempSync(join(tmpdir(), 'dissent-maelstrom-'));
  try {
    const systemOptions = { bin, ...(args && { args }), ...(latency && { latency }) };
    const spec = buildSpec({ system: 'maelstrom', systemOptions, time: 3, ...request }, 1);
    return (await runTest(spec, { store })).results;
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

/** The names of all anomalies that were found. */
export const anomaliesIn = ({ checkers }: Results): readonly string[] =>
  Object.values(checkers).flatMap(({ anomalies = [] }) => anomalies.map(({ name }) => name));
