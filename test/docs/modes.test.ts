import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { hostNames, modeOf, schedulerNames } from '#packages/core/stepped-modes';

/**
 * The cells of the table in stepped-nodes.md whose first column has this heading, without markup.
 */
function rowsOf(heading) {
  const tables = readFileSync('docs/stepped-nodes.md', 'utf8').split('\n\n');
  const [, , ...rows] = tables.find((one) => one.startsWith(`| ${heading} |`)).split('\n');
  const plain = (cell) => cell.replace(/\[(.*?)\]\(.*?\)|`/g, '$1').trim();
  return rows.map((row) => row.split('|').slice(1).map(plain));
}

describe('the modes of stepped nodes', () => {
  it('have the schedulers of the manual', () => {
    assert.deepEqual(
      rowsOf('Scheduler').map(([name]) => name),
      Object.values(schedulerNames),
    );
    const loop = { sim: { stepLoop: {} } };
    assert.deepEqual(
      [{ ...loop, episode: {} }, loop, {}].map((test) => modeOf(test).scheduler),
      Object.keys(schedulerNames),
    );
  });

  it('have the hosts of the manual, each chosen by its option', () => {
    const rows = rowsOf('Host');
    const hostWith = (option) => modeOf({ sim: { stepLoop: { [option]: true } } }).host;
    assert.deepEqual(
      Object.fromEntries(rows.map(([name, option]) => [hostWith(option), name])),
      hostNames,
    );
    assert.equal(rows.length, Object.keys(hostNames).length);
  });
});
