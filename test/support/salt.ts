/**
 * With `DISSENT_HUNT_SALT`, hunts generate another test for each seed, as they would after a change
 * to the generator. A test that then fails depends on a lucky seed. Child processes get the salt
 * through the bundle.
 */

import { registerHooks } from 'node:module';
import { join } from 'node:path';

export const salt = process.env['DISSENT_HUNT_SALT'] ?? '';
export const saltedModule = join(import.meta.dirname, 'salted-random.ts');

/** Whether an import is to be replaced by `saltedModule`. */
export const isSalted = (specifier: string, importer = ''): boolean =>
  salt !== '' &&
  specifier === '#packages/core/random/random' &&
  /\/src\/batch\/hunt\/(builtin|generate|states)\//.test(importer);

if (salt !== '') {
  registerHooks({
    resolve: (specifier, context, nextResolve) =>
      nextResolve(isSalted(specifier, context.parentURL) ? saltedModule : specifier, context),
  });
}
