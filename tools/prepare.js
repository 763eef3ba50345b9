// npm's `prepare` hook. It builds the package only for an install from a git URL, where npm packs a
// temporary clone without running `prepack`, and sets `npm_package_resolved`. `npm ci` and
// `npm install` in the repository need no build, as the sources run directly. Nor does the first
// `npx dissent` there, which links the repository and sets the variable to the string "null". Plain
// JavaScript, because npm may run on a Node that does not read TypeScript.
import { execSync } from 'node:child_process';

const { npm_package_resolved: resolved = 'null' } = process.env;
if (resolved !== 'null') {
  execSync('npm run prepack', { stdio: 'inherit' });
} else if (process.features.typescript) {
  const { writeExampleGlue } = await import('./example-glue.ts');
  writeExampleGlue();
}
