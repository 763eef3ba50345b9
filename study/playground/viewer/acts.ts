/** The user's actions on the cluster, and their URL encoding: `1200.kill.n3_1500.start.n3`. */

export type ActionKind = 'cut' | 'join' | 'kill' | 'start' | 'pause' | 'resume' | 'write' | 'read';

export interface Action {
  readonly ms: number;
  readonly deed: ActionKind;
  readonly node: string;
  /** The other end of a link. */
  readonly other?: string;
}

const deeds: readonly string[] = [
  'cut',
  'join',
  'kill',
  'start',
  'pause',
  'resume',
  'write',
  'read',
];

export const encodeActions = (acts: readonly Action[]): string =>
  acts.map(({ ms, deed, node, other = '' }) => `${ms}.${deed}.${node}${other}`).join('_');

/** Parses actions, skipping malformed ones and unknown nodes. */
export function parseActions(text: string, nodes: readonly string[]): Action[] {
  return text.split('_').flatMap((part) => {
    const found = /^(\d+)\.([a-z]+)\.(n\d+)(n\d+)?$/.exec(part);
    const [, ms = '', deed = '', node = '', other] = found ?? [];
    const isLink = deed === 'cut' || deed === 'join';
    const fits =
      deeds.includes(deed) &&
      nodes.includes(node) &&
      isLink === (other !== undefined) &&
      (other === undefined || (nodes.includes(other) && other !== node));
    return fits
      ? [
          {
            ms: Number(ms),
            deed: deed as ActionKind,
            node,
            ...(other === undefined ? {} : { other }),
          },
        ]
      : [];
  });
}

/** Links that are partitioned at that time, as `n1n2`. */
export function cutsAt(acts: readonly Action[], ms: number): ReadonlySet<string> {
  const cut = new Set<string>();
  for (const { ms: atMs, deed, node, other } of acts) {
    if (atMs > ms || other === undefined) continue;
    if (deed === 'cut') cut.add(linkName(node, other));
    else cut.delete(linkName(node, other));
  }
  return cut;
}

export const linkName = (a: string, b: string): string => [a, b].toSorted().join('');
