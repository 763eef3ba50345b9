/** Python modules that only define a web application, and so need a server to run it. */

const address = '--host {client.host} --port {client.port}';

const variable = /^(app|application|api)(?: *: *[\w.]+)? *= *[\w.]+\(/m;

/** A server calls a factory without arguments, so each parameter needs a default. */
const factory = /^def (\w+_app)\((?:\s*(?:\*|\w+[^,=()]*=[^,()]+)(?:,|(?=\))))*\s*\)/m;

export interface WebProject {
  /** The text of its manifests. */
  readonly dependencies: string;
  /** Whether a module of the program calls a function, and so is the entry point instead. */
  readonly calls: (name: string) => boolean;
}

/** The interpreter's arguments, or undefined if the module has no application or runs it itself. */
export function webServerFor(
  module: string,
  text: string,
  { dependencies, calls }: WebProject,
): { readonly words: readonly string[]; readonly args: string } | undefined {
  const assigned = variable.exec(text)?.[1];
  const name = assigned ?? factory.exec(text)?.[1];
  if (name === undefined || /^if\b.*['"]__main__['"]|^[\w.]*(?:run|serve|main)\w*\(/m.test(text))
    return undefined;
  if (assigned === undefined && calls(name)) return undefined;
  const frameworks = /\b(?:flask|fastapi|starlette|litestar)\b/i;
  const callsFactory = /^\w+.*= *\w+_app\(/m.test(text);
  const framework = frameworks.exec(callsFactory ? `${text}\n${dependencies}` : text)?.[0];
  if (framework === undefined) return undefined;
  const flags = assigned === undefined ? ['--factory'] : [];
  return framework.toLowerCase() === 'flask'
    ? { words: ['-m', 'flask', '--app', `${module}:${name}`, 'run'], args: address }
    : { words: ['-m', 'uvicorn', ...flags, `${module}:${name}`], args: address };
}
