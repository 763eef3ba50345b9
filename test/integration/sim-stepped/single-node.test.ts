import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useProjects } from './support.ts';

describe('a hunt of a single stepped node', () => {
  const create = useProjects();

  it('does not wait for messages that a slow CPU could delay', async () => {
    const { cwd, dissent } = create('typescript');
    await dissent('hunt --nodes 1 --nemesis kill,slow-cpu --runs 8 --workers 1');
    const { claims } = JSON.parse(
      readFileSync(join(cwd, 'store/hunt/latest/results.json'), 'utf8'),
    );
    const { observation } = claims.find(({ name }) => name === 'slow-cpu');
    assert.deepEqual([observation.isOptional, observation.remedy], [true, 'test more nodes']);
  });
});
