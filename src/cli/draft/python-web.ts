/** Python modules that only define a web application, and so need a server to run it. */

const address = '--host {client.host} --port {client.port}';

/** The interpreter's arguments, or undefined if the module has no application or runs it itself. */
export function webServerFor(
  module: string,
  text: string,
  dependencies: string,
): { readonly words: readonly string[]; readonly args: string } | undefined {
  const name = /^(app|application|api)(?: *: *[\w.]+)? *= *[\w.]+\(/m.exec(text)?.[1];
  if (name === undefined || /^if\b.*['"]__main__['"]|^[\w.]*(?:run|serve|main)\w*\(/m.test(text))
    return undefined;
  const frameworks = /\b(?:flask|fastapi|starlette|litestar)\b/i;
  const isFactory = /^\w+.*= *\w+_app\(/m.test(text);
  const framework = frameworks.exec(isFactory ? `${text}\n${dependencies}` : text)?.[0];
  if (framework === undefined) return undefined;
  return framework.toLowerCase() === 'flask'
    ? { words: ['-m', 'flask', '--app', `${module}:${name}`, 'run'], args: address }
    : { words: ['-m', 'uvicorn', `${module}:${name}`], args: address };
}
