import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { uses, usesOf, ways, worldsOf } from '../integration/matrix/ways.ts';

describe('the matrix of ways and uses', () => {
  it('has every way that the manual recommends', () => {
    const [choices] = readFileSync('docs/connect.md', 'utf8').split('\n## ');
    const pages = [...choices.matchAll(/^\|.*?\]\((.*?)\)/gm)].map(([, page]) => page);
    assert.deepEqual(new Set(pages), new Set(ways.map(({ page }) => page)));
  });

  it('has each way and each use in the gate', () => {
    const gated = ways.map((way) =>
      usesOf(way).filter((use) => worldsOf(way).some((one) => way.gate.includes(`${use} ${one}`))),
    );
    assert.ok(gated.every(({ length }) => length > 0));
    assert.deepEqual(new Set(gated.flat()), new Set([...uses, 'check']));
  });
});
