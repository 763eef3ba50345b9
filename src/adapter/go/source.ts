/** What the field `go` of an adapter names. */

import { dirname, resolve } from 'node:path';
import type { GoServer, Options, System } from '../system.ts';

export interface GoSource {
  /** An absolute directory, or with `version` an import path. */
  readonly package: string;
  readonly version: string | undefined;
  readonly tags: readonly string[];
  /** The absolute directory of the user's shims. */
  readonly shims: string | undefined;
}

/** The option that replaces the version in `go: package@version`. */
export const versionOption = 'serverVersion';

export const localPackage = /^(\.\.?($|\/)|\/)/;
export const versionPattern = /^\w[\w.+-]*$/;
export const remotePackage = /^\w[\w.~/-]*@\w[\w.+-]*$/;

const fieldsOf = (go: string | GoServer): GoServer =>
  typeof go === 'string' ? { package: go } : go;

export const simulatedEnvironment = ({ go }: System): GoServer['env'] =>
  go === undefined ? {} : fieldsOf(go).env;

export const runtimeOf = ({ go }: System): GoServer['runtime'] =>
  go === undefined ? undefined : fieldsOf(go).runtime;

export const hasVersions = ({ go }: System): boolean =>
  go !== undefined && !localPackage.test(fieldsOf(go).package);

/** `file` is the adapter's; omitted for a system that ships. */
export function goSourceOf({ go }: System, options: Options, file = '.'): GoSource | undefined {
  if (go === undefined) return undefined;
  const { package: named, tags: always = [], assertionTags = [], shims } = fieldsOf(go);
  const tags = options['assertions'] === true ? [...always, ...assertionTags] : always;
  const cwd = dirname(resolve(file));
  const common = { tags, shims: shims === undefined ? undefined : resolve(cwd, shims) };
  if (localPackage.test(named)) {
    return { ...common, package: resolve(cwd, named), version: undefined };
  }
  const [path = '', declared] = named.split('@');
  const version = String(options[versionOption] ?? declared).replace(/^(?=\d+\.\d)/, 'v');
  return { ...common, package: path, version };
}

export const describeSource = ({ package: path, version }: GoSource): string =>
  version === undefined ? path : `${path}@${version}`;
