/**
 * Checks that each move and probe of the explorer's adversary is needed by the bug that it names.
 *
 *     npm run bench -- moves [--only MOVES] [--episodes 3000] [--bug BUG [--nemesis KINDS]]
 *
 * It searches the bug's episodes, and forks each failing one at a use of the move. Some random
 * continuations make the move, and as many others skip it from then on. The bug needs the move if
 * the first kind fails far more often. One of those failures must then fail as a test, and that
 * test must pass with the bug's twin. The exit code is 1 if a move has no such evidence.
 *
 * --bug tries this bug of the catalogue instead of those in moves/bugs.ts, to find one for a move.
 */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { bugOfMove } from './moves/bugs.ts';
import { type Evidence, findEvidence } from './moves/evidence.ts';
import { loadBug, type Subject } from './moves/subject.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    episodes: { type: 'string', default: '3000' },
    bug: { type: 'string' },
    nemesis: { type: 'string' },
  },
});
const names = values.only?.split(',') ?? Object.keys(bugOfMove);
const unknown = names.find((name) => !Object.hasOwn(bugOfMove, name));
if (unknown !== undefined) throw new RangeError(`unknown move or probe: ${unknown}`);
const candidate = values.bug && { bug: values.bug, seed: 1, nemesis: values.nemesis?.split(',') };

using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-moves-'));
const subjects = new Map<string, Subject>();

async function evidenceOf(move: string): Promise<Evidence | undefined> {
  const need = candidate || bugOfMove[move];
  if (need === undefined) return undefined;
  const { bug, seed, nemesis } = need;
  const subject = subjects.get(bug) ?? (await loadBug(bug, folder.path));
  subjects.set(bug, subject);
  return findEvidence(subject, move, {
    firstSeed: seed,
    episodes: Number(values.episodes),
    nemesis,
  });
}

const rows = [['move or probe', 'bug', 'seed', 'fails with it', 'without it']];
for (const move of names) {
  const found = await evidenceOf(move);
  if (found === undefined) process.exitCode = 1;
  rows.push(
    found === undefined
      ? [move, 'none', '', '', '']
      : [move, found.bug, `${found.seed}`, found.failuresWith, found.failuresWithout],
  );
}
console.log(aligned(rows).join('\n'));
