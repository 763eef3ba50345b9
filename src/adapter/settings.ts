/** The option `settings`: arbitrary server settings, as `name=value` separated by semicolons. */

type Options = Readonly<Record<string, string | number | boolean>>;

/** For `flags`, in an adapter with the option `settings`. */
export const settingsFlag = {
  flag: '--settings <list>',
  option: 'settings',
  description: 'server settings, as name=value separated by semicolons',
} as const;

/** The entries of the option `settings` in order, each as `name=value`. */
export const settingList = ({ settings }: Options): readonly string[] =>
  String(settings ?? '')
    .split(';')
    .map((setting) => setting.trim().replace(/\s*=\s*/, '='))
    .filter(Boolean);

/** The option `settings` by name. The last value of a name wins. */
export const settingsOf = (options: Options): Readonly<Record<string, string>> =>
  Object.fromEntries(settingList(options).map((one) => one.split(/=(.*)/s, 2)));

/** For `checkOptions`: what is wrong with the option `settings`. */
export function settingsProblems(options: Options): Readonly<Record<string, string>> {
  const settings = settingList(options);
  if (options['url'] && settings.length > 0) {
    return { settings: 'cannot be applied to a database that is already running' };
  }
  return settings.every((setting) => /^[a-z\d][\w.-]*=.*$/i.test(setting))
    ? {}
    : { settings: 'must be name=value, separated by semicolons' };
}
