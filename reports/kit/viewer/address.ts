/**
 * Keeps the state of the view in the URL fragment, so that a link shows the same view:
 *
 *     report.html#time=1760-6920&hide=read&operation=5123
 */

/** Browsers throttle pages that change their URL too often, ms. */
const quietMs = 120;

const written = (): URLSearchParams => new URLSearchParams(location.hash.slice(1));

/** Changes that are not in the URL yet. */
interface Pending {
  /** The fragment that they change. If the reader has opened another since, they are obsolete. */
  readonly fragment: string;
  readonly changes: Map<string, string | undefined>;
}

let pending: Pending | undefined;

function write(batch: Pending): void {
  if (batch !== pending) return;
  pending = undefined;
  if (batch.fragment !== location.hash) return;
  const parts = written();
  for (const [name, value] of batch.changes) {
    if (value === undefined) parts.delete(name);
    else parts.set(name, value);
  }
  replaceFragment(parts.toString());
}

/**
 * Replaces the fragment. The URL is absolute, because in an iframe `#...` resolves against the
 * embedding page.
 */
export function replaceFragment(text: string): void {
  const [page = ''] = location.href.split('#');
  history.replaceState(history.state, '', text === '' ? page : `${page}#${text}`);
}

/** Sets a parameter of the fragment; undefined removes it. */
export function setHashParam(name: string, value: string | undefined): void {
  if (pending?.fragment !== location.hash) {
    const batch: Pending = { fragment: location.hash, changes: new Map() };
    pending = batch;
    setTimeout(() => write(batch), quietMs);
  }
  pending.changes.set(name, value);
}

/** The current value of a parameter. */
export const getHashParam = (name: string): string | undefined => written().get(name) ?? undefined;

/** Calls back with the value of a parameter, now and on every change of the fragment. */
export function watchHashParam(name: string, use: (value: string | undefined) => void): void {
  const tell = (): void => use(getHashParam(name));
  tell();
  addEventListener('hashchange', tell);
}

/** Parses `1760-6920`; undefined if it is not a range. */
export function rangeOf(value: string | undefined): readonly [number, number] | undefined {
  const [from, to] =
    /^([\d.]+)-([\d.]+)$/
      .exec(value ?? '')
      ?.slice(1)
      .map(Number) ?? [];
  return from !== undefined && to !== undefined && from < to ? [from, to] : undefined;
}

/** With enough digits to distinguish the ends. */
export function rangeText(from: number, to: number): string {
  const digits = Math.max(0, Math.min(6, 3 - Math.floor(Math.log10(to - from))));
  return `${Math.max(0, from).toFixed(digits)}-${to.toFixed(digits)}`;
}

/** Encodes arbitrary names as one string. */
export const listText = (names: readonly string[]): string | undefined =>
  names.length === 0 ? undefined : names.map(encodeURIComponent).join();

export function listOf(value: string | undefined): readonly string[] {
  try {
    return value === undefined ? [] : value.split(',').map(decodeURIComponent);
  } catch {
    // The URL was edited by hand.
    return [];
  }
}
