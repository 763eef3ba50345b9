/** A mutant: a known kind of bug, described as find-and-replace edits to the built-in systems. */

export interface Edit {
  /** Path from the root of the repository. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

/**
 * `B`: black-box, visible to clients. `W`: white-box, visible only or first in traces. `L`:
 * liveness. `P`: performance.
 */
export type MutantClass = 'B' | 'W' | 'L' | 'P';

export interface Mutant {
  /** Its id in the list of known bugs, or a new one. */
  readonly id: string;
  readonly title: string;
  readonly class: MutantClass;
  /** The algorithm's name, or `both` for code that Raft and Multi-Paxos share. */
  readonly algorithm: string;
  /** The invariants and properties that it violates, the most direct one first. */
  readonly breaks: readonly string[];
  readonly edits: readonly Edit[];
  /**
   * `sim` if it needs reordering, duplication, or a clock or disk fault that only the simulator
   * has.
   */
  readonly reach: 'sim' | 'real+sim';
  /** Where such a bug was reported, or `own` if it is invented. */
  readonly source: string;
  /** The workloads that can expose it, in the order to try. */
  readonly workloads: readonly string[];
  /** Why it is a bug, and which execution exposes it. */
  readonly why: string;
  /** The test configuration required to trigger it. */
  readonly needs?: Needs;
}

export interface Needs {
  /** The cluster sizes that expose it. Default: any from 3. */
  readonly nodes?: readonly number[];
  /** Limits or options of the algorithm that it needs. */
  readonly options?: Readonly<Record<string, unknown>>;
  readonly limits?: Readonly<Record<string, number>>;
  readonly faults?: readonly string[];
}

/** An edit's find text is missing or ambiguous. */
export class MutantRotten extends Error {
  override readonly name = 'MutantRotten';
}

/** Applies the mutant's edits of `file` to `text`. Throws MutantRotten if one does not apply. */
export function applyEdits(mutant: Mutant, file: string, text: string): string {
  let out = text;
  for (const edit of mutant.edits) {
    if (edit.file !== file) continue;
    const count = out.split(edit.find).length - 1;
    if (count !== 1) {
      throw new MutantRotten(
        `mutant ${mutant.id} (${mutant.title}) cannot be applied to ${file}: this text occurs ${count} times, ` +
          `but must occur once:\n${edit.find}\n  next: update the edit in test/mutants/catalogue`,
      );
    }
    // A function, so that `$` in the replacement is literal.
    out = out.replace(edit.find, () => edit.replace);
  }
  return out;
}

/** The files that a mutant changes, each once. */
export const filesOf = (mutant: Mutant): readonly string[] => [
  ...new Set(mutant.edits.map(({ file }) => file)),
];
