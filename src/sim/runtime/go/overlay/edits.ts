/** Edits of Go sources for `go build -overlay`. None adds a line, so stack traces stay right. */

export type Edit = readonly [from: RegExp, to: string | ((match: string) => string)];

/** By path. */
export type Edits = Readonly<Record<string, readonly Edit[]>>;

export const atStartOf = (name: string, code: string): Edit => [
  new RegExp(`^func ${name.replace(/[()*]/g, '\\$&')}\\(.*\\{$`, 'm'),
  `$& ${code};`,
];

/** Returns paths and contents. Throws the `refusal` if an edit does not match. */
export function editedFiles(
  edits: Edits,
  read: (path: string) => string,
  refusal: (reason: string) => Error,
): [path: string, text: string][] {
  const apply = (path: string, text: string, [from, to]: Edit): string => {
    if (text.search(from) < 0) throw refusal(`its file ${path} does not contain ${from}`);
    return typeof to === 'string' ? text.replace(from, to) : text.replace(from, to);
  };
  return Object.entries(edits).map(([path, list]) => [
    path,
    list.reduce((text, edit) => apply(path, text, edit), read(path)),
  ]);
}
