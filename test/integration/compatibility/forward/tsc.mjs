// Stands in for `tsc -p FOLDER`, but checks only the files of that folder. The release checks read
// no other errors, and `npm run typecheck` has checked the sources that those files import.
import { globSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { API } from 'typescript/sync';

// The scripts take the codes 1 and 2 for a completed check.
process.on('uncaughtException', (error) => {
  console.error(error);
  process.exit(3);
});

const cwd = resolve(process.argv.at(-1));
const api = new API({ cwd });
const openProjects = [resolve(cwd, 'tsconfig.json')];
const [{ program }] = api.createSnapshot({ openProjects }).getProjects();
for (const name of globSync('*.ts', { cwd })) {
  const file = resolve(cwd, name);
  const source = readFileSync(file, 'utf8');
  for (const { pos, code, text } of [
    ...program.getSyntacticDiagnostics(file),
    ...program.getSemanticDiagnostics(file),
  ]) {
    const lines = source.slice(0, pos).split('\n');
    console.log(`${name}(${lines.length},${lines.at(-1).length + 1}): error TS${code}: ${text}`);
    process.exitCode = 1;
  }
}
api.close();
