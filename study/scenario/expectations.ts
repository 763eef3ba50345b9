/**
 * The table of scenario expectations, which drives the parser, its error messages and the
 * documentation.
 */

import { valueText } from '../../src/builtin/consensus/scenario/detail.ts';
import { membersLabel } from '../../src/builtin/consensus/scenario/logged.ts';
import {
  ballotName,
  type LogSlot,
  type Trait,
} from '../../src/builtin/consensus/scenario/terms.ts';
import type { ExpectationResult, Inspected } from './expectation.ts';
import { nodeNamed, nodesNamed, parseSelector, type Vocabulary } from './grammar.ts';
import { matches } from './mailbox.ts';
import { hasTraits } from './systems.ts';

export interface ExpectForm {
  readonly form: string;
  readonly example: string;
  /** The traits that a system needs for this expectation, if any. */
  readonly needs?: readonly Trait[];
  readonly regex: RegExp;
  /** Throws RangeError on unknown names. */
  readonly read: (
    groups: readonly string[],
    vocabulary: Vocabulary,
  ) => (world: Inspected) => ExpectationResult;
}

const same = (seen: string, wanted: string): ExpectationResult => ({ ok: seen === wanted, seen });

const outcomes: readonly ExpectForm[] = [
  {
    form: 'VALUE is chosen',
    example: 'Mango is chosen',
    needs: ['value'],
    regex: /^(\S+) is chosen$/,
    read:
      ([value]) =>
      ({ judge }) =>
        same(judge.chosen.get(1)?.label ?? 'nothing', String(value)),
  },
  {
    form: 'no value is chosen',
    example: 'no value is chosen',
    needs: ['value'],
    regex: /^no value is chosen$/,
    read:
      () =>
      ({ judge }) =>
        same(judge.chosen.get(1)?.label ?? 'nothing', 'nothing'),
  },
  {
    form: 'agreement is broken',
    example: 'agreement is broken',
    regex: /^agreement is broken$/,
    read:
      () =>
      ({ judge }) => ({
        ok: judge.broken !== undefined,
        seen: judge.broken ?? 'agreement holds',
      }),
  },
  {
    form: 'NODE knows VALUE | NODE knows nothing',
    example: 'C knows Apple',
    needs: ['value'],
    regex: /^(\w+) knows (\S+)$/,
    read: ([node, value], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => same(world.facts(name).log[0]?.label ?? 'nothing', String(value));
    },
  },
  {
    form: 'index N is committed | index N is not committed',
    example: 'index 2 is not committed',
    needs: ['log'],
    regex: /^index (\d+) is (committed|not committed)$/,
    read:
      ([index, what]) =>
      ({ judge }) =>
        same(judge.chosen.has(Number(index)) ? 'committed' : 'not committed', String(what)),
  },
  {
    form: 'nothing is committed',
    example: 'nothing is committed',
    needs: ['log'],
    regex: /^nothing is committed$/,
    read:
      () =>
      ({ judge }) =>
        same(judge.chosen.size === 0 ? 'nothing' : judge.outcome().words, 'nothing'),
  },
];

const acceptors: readonly ExpectForm[] = [
  {
    form: 'NODE promised BALLOT | NODE promised nothing',
    example: 'B promised 2.C',
    needs: ['ballots'],
    regex: /^(\w+) promised (\d+\.\w+|nothing)$/,
    read: ([node, ballot], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => {
        const { promised } = world.facts(name);
        return same(promised === undefined ? 'nothing' : ballotName(promised), String(ballot));
      };
    },
  },
  {
    form: 'NODE accepted VALUE in BALLOT | NODE accepted nothing',
    example: 'B accepted Apple in 1.A',
    needs: ['value'],
    regex: /^(\w+) accepted (\S+ in \d+\.\w+|nothing)$/,
    read: ([node, what], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => {
        const [place] = world.facts(name).accepted;
        const seen =
          place === undefined ? 'nothing' : `${place.label} in ${ballotName(place.ballot)}`;
        return same(seen, String(what));
      };
    },
  },
  {
    form: 'NODE accepted KEY=VALUE for slot N in BALLOT',
    example: 'C accepted x=1 for slot 1 in 2.C',
    needs: ['log', 'ballots'],
    regex: /^(\w+) accepted (\S+) for slot (\d+) in (\d+\.\w+)$/,
    read: ([node, label, slot, ballot], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => {
        const place = world.facts(name).accepted.find((p) => p.slot === Number(slot));
        const seen =
          place === undefined
            ? 'nothing undecided'
            : `${place.label} in ${ballotName(place.ballot)}`;
        return same(seen, `${label} in ${ballot}`);
      };
    },
  },
];

const leaders: readonly ExpectForm[] = [
  {
    form: 'nobody is leader',
    example: 'nobody is leader',
    needs: ['log'],
    regex: /^nobody is leader$/,
    read: () => (world) =>
      same(
        world.nodes.filter((n) => world.facts(n).role === 'leader').join(', ') || 'nobody',
        'nobody',
      ),
  },
  {
    form: 'NODE is leader | follower | candidate | down | stopped',
    example: 'A is leader',
    regex: /^(\w+) is (leader|follower|candidate|down|stopped)$/,
    read: ([node, role], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => {
        const health = world.health(name);
        return same(health === 'up' ? world.facts(name).role : health, String(role));
      };
    },
  },
  {
    form: "NODE's term is N",
    example: "A's term is 3",
    needs: ['votes'],
    regex: /^(\w+)'s term is (\d+)$/,
    read: ([node, term], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => same(String(world.facts(name).term), String(term));
    },
  },
  {
    form: "NODE's view is N",
    example: "A's view is 3",
    needs: ['views'],
    regex: /^(\w+)'s view is (\d+)$/,
    read: ([node, view], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => same(String(world.facts(name).term), String(view));
    },
  },
  {
    form: 'NODE voted for NODE | NODE voted for nobody',
    example: 'C voted for A',
    needs: ['votes'],
    regex: /^(\w+) voted for (\w+)$/,
    read: ([node, candidate], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => same(world.facts(name).vote ?? 'nobody', String(candidate));
    },
  },
];

/** Formats each entry like the expected one: as a term, a write, or both. */
function formatLog(log: readonly LogSlot[], wanted: readonly string[]): string {
  if (log.length === 0) return 'empty';
  return log
    .map(({ label, term }, i) => {
      const want = wanted[i] ?? wanted.at(-1) ?? '';
      if (/^\d+$/.test(want)) return String(term);
      return want.includes('@') ? `${label}@${term}` : label;
    })
    .join(' ');
}

const logs: readonly ExpectForm[] = [
  {
    form: 'log of NODE is TERM TERM ... | KEY=VALUE@TERM ... | KEY=VALUE no-op ... | empty',
    example: 'log of C is 1 1 2',
    needs: ['log'],
    regex: /^log of (\w+) is (.+)$/,
    read: ([node, text], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      const wanted = String(text).split(/[\s,]+/);
      return (world) => same(formatLog(world.facts(name).log, wanted), wanted.join(' '));
    },
  },
  {
    form: 'commit index of NODE is N',
    example: 'commit index of A is 3',
    needs: ['log'],
    regex: /^commit index of (\w+) is (\d+)$/,
    read: ([node, index], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => same(String(world.facts(name).commit), String(index));
    },
  },
  {
    form: 'KEY is VALUE at NODE',
    example: 'x is 1 at B',
    needs: ['log'],
    regex: /^(\w+) is (\S+) at (\w+)$/,
    read: ([key, value, node], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) =>
        same(valueText(world.valueAt(name, String(key)) ?? 'nothing'), String(value));
    },
  },
  {
    form: 'read of KEY at NODE is VALUE | unanswered | refused',
    example: 'read of x at A is unanswered',
    needs: ['requests'],
    regex: /^read of (\w+) at (\w+) is (\S+)$/,
    read: ([key, node, wanted], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      return (world) => {
        const result = world.lastRead(name, String(key));
        if (result === undefined) return { ok: false, seen: 'nobody read it there' };
        if (result.kind === 'open') return same('unanswered', String(wanted));
        return same(
          result.kind === 'refused' ? 'refused' : valueText(result.value ?? 'nothing'),
          String(wanted),
        );
      };
    },
  },
];

const members: readonly ExpectForm[] = [
  {
    form: 'members of NODE are NODE, NODE | joint NODE, NODE + NODE, NODE',
    example: 'members of A are A, B',
    needs: ['members'],
    regex: /^members of (\w+) are (?:joint (.+) \+ )?(.+)$/,
    read: ([node, old, now], vocabulary) => {
      const name = nodeNamed(node, vocabulary);
      const last = nodesNamed(now, vocabulary);
      const wanted =
        old === '' ? { members: last } : { members: nodesNamed(old, vocabulary), next: last };
      return (world) => {
        const { configuration } = world.facts(name);
        return same(membersLabel(configuration ?? { members: [] }), membersLabel(wanted));
      };
    },
  },
];

const mail: readonly ExpectForm[] = [
  {
    form: 'MESSAGES is in flight | MESSAGES is not in flight | MESSAGES waits for the disk',
    example: 'B -> A promise waits for the disk',
    regex: /^(.+) (is in flight|is not in flight|waits for the disk)$/,
    read: ([text, where], vocabulary) => {
      const select = parseSelector(String(text), vocabulary);
      return (world) => {
        const flying = world.mailbox.matching(select).length > 0;
        const waits = world.waiting().some((m) => matches(m, select));
        const seen = flying ? 'is in flight' : waits ? 'waits for the disk' : 'is not in flight';
        const ok = seen === where || (where === 'is not in flight' && !flying);
        return { ok, seen };
      };
    },
  },
];

/** In the order in which they are tried. */
export const expectForms: readonly ExpectForm[] = [
  ...outcomes,
  ...acceptors,
  ...leaders,
  ...members,
  ...mail,
  ...logs,
];

/** Throws RangeError that says what is expected. */
export function parseExpectation(
  text: string,
  vocabulary: Vocabulary,
): (world: Inspected) => ExpectationResult {
  const line = text.trim().replace(/\s+/g, ' ');
  const own = expectForms.filter(({ needs }) => hasTraits(vocabulary.system, needs));
  for (const { regex, read } of own) {
    const match = regex.exec(line);
    if (match !== null) {
      return read(
        match.slice(1).map((group) => group ?? ''),
        vocabulary,
      );
    }
  }
  throw new RangeError(
    `"${line}" cannot be expected; expectations of ${vocabulary.system.name} are:\n${own.map(({ form }) => `  ${form}`).join('\n')}`,
  );
}
