/** Shows the log line of a stepped node's `apply` effect. */

/**
 * The line quotes the value, which is often JSON itself. Trace hashes include the line, so only its
 * display drops that level of escapes. Control characters stay escaped.
 */
export const withPlainValue = (line: string): string =>
  line.replace(
    /^(event: applied \d+ )"([{[].*?)"?$/s,
    (_, start: string, value: string) => start + value.replace(/\\(["\\])/g, '$1'),
  );
