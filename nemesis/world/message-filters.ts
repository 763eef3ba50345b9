/** Drops or holds messages by their type, for any network that carries whole messages. */

/** One direction between two nodes. */
interface Link {
  readonly from: string;
  readonly to: string;
}

export interface MessageRule {
  readonly type: string;
  readonly links: readonly Link[];
  readonly action: 'drop' | 'hold';
  /** Called for each message of the type on these links. If omitted, all are affected. */
  readonly isAffected?: () => boolean;
}

/** What a rule has seen so far. */
export interface FilterCounts {
  /** The messages of its type on its links. */
  matched: number;
  /** Those that it has dropped or held. */
  affected: number;
  /** The types of all messages, on any link. */
  readonly types: Set<string>;
}

interface Filter {
  readonly rule: MessageRule;
  readonly counts: FilterCounts;
  readonly held: (() => void)[];
}

const isOn = ({ links }: MessageRule, { from, to }: Link): boolean =>
  links.some((link) => link.from === from && link.to === to);

export class MessageFilters {
  readonly #byOwner = new Map<string, Filter>();

  /** While it is false, a network need not decode its messages. */
  get isActive(): boolean {
    return this.#byOwner.size > 0;
  }

  covers(link: Link): boolean {
    return this.#byOwner.values().some(({ rule }) => isOn(rule, link));
  }

  add(owner: string, rule: MessageRule): Readonly<FilterCounts> {
    const counts = { matched: 0, affected: 0, types: new Set<string>() };
    this.#byOwner.set(owner, { rule, counts, held: [] });
    return counts;
  }

  /** Ends the owner's rule, and releases its held messages in their order. */
  remove(owner: string): void {
    const { held = [] } = this.#byOwner.get(owner) ?? {};
    this.#byOwner.delete(owner);
    for (const arriveAgain of held) arriveAgain();
  }

  /**
   * Decides the fate of a message that is about to be delivered. A batch has several `types`. After
   * `hold`, `arriveAgain` is called at the release, and must ask again: another rule may apply.
   */
  decide(
    link: Link,
    types: readonly string[],
    arriveAgain: () => void,
  ): MessageRule['action'] | 'pass' {
    for (const { counts } of this.#byOwner.values()) {
      for (const type of types) counts.types.add(type);
    }
    for (const { rule, counts, held } of this.#byOwner.values()) {
      if (!types.includes(rule.type) || !isOn(rule, link)) continue;
      counts.matched += 1;
      if (rule.isAffected?.() === false) continue;
      counts.affected += 1;
      if (rule.action === 'hold') held.push(arriveAgain);
      return rule.action;
    }
    return 'pass';
  }
}
