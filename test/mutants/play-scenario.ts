/**
 * Runs scenarios, and prints one JSON line each with whether its expectations hold. A failing
 * scenario has caught the mutant (see preload.ts).
 */

import { readFileSync } from 'node:fs';
import { parseScenario } from '#study/scenario/parse';
import { playScenario } from '#study/scenario/play';

function play(file: string): { readonly passed: boolean; readonly found: readonly string[] } {
  try {
    const played = playScenario(parseScenario(file, readFileSync(file, 'utf8')));
    const found = played.frames.flatMap(({ checks, line }) =>
      checks
        .filter(({ ok }) => !ok)
        .map(({ text, seen }) => `line ${line}: expected ${text}; found ${seen}`),
    );
    return { passed: played.passed, found };
  } catch (error) {
    // A step is impossible, because the message that it names was never sent.
    return { passed: false, found: [String(error)] };
  }
}

for (const file of process.argv.slice(2)) {
  process.stdout.write(`${JSON.stringify({ file, ...play(file) })}\n`);
}
