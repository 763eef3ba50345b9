/** The options that all SQL systems have. */

import { type Flag, type Options, settingsFlag, settingsProblems } from '../../adapter/system.ts';
import type { Dialect, IsolationLevel } from './dialect.ts';

export const sqlOptions = ({ levels }: Dialect) => ({
  isolation: levels.toReversed(),
  /** Server settings, as `name=value` separated by semicolons. */
  settings: '',
  url: '',
});

export const sqlFlags: readonly Flag[] = [
  {
    flag: '--isolation <level>',
    option: 'isolation',
    description: 'the isolation level, such as repeatable-read (default: serializable)',
  },
  settingsFlag,
  { flag: '--url <url>', option: 'url', description: 'tests a database that is already running' },
];

export const isolationOf = ({ isolation }: Options): IsolationLevel => isolation as IsolationLevel;

export const urlOf = ({ url }: Options): string => String(url ?? '');

export const endpoints = (options: Options): readonly string[] => [urlOf(options)].filter(Boolean);

export function sqlOptionProblems({ schemes }: Dialect, options: Options): Record<string, string> {
  const url = urlOf(options);
  if (url !== '' && !schemes.includes(URL.parse(url)?.protocol ?? '')) {
    return { url: `must be a URL such as ${schemes[0]}//user:password@host:port/database` };
  }
  const { pathname = '', hash = '' } = URL.parse(url) ?? {};
  // A part of the password would be taken for the port, and printed.
  if (`${pathname}${hash}`.includes('@'))
    return { url: 'must have / and # in its password escaped, as %2F and %23' };
  return settingsProblems(options);
}
