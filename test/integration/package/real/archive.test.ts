import { assertRunsTypeScriptAdapter, newProject } from '../archive.ts';

describe('the archive on real processes', () => {
  it('runs a TypeScript adapter that imports the package', async () =>
    assertRunsTypeScriptAdapter(await newProject('real'), '--world real --nodes 2 --time 3'));
});
