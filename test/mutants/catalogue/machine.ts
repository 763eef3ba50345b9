/**
 * State-machine bugs. All replicas apply them identically, so no log invariant detects them: a
 * workload must exercise the operation, and a checker must verify its result.
 */

import type { Mutant } from '../mutant.ts';

const kv = 'packages/core/kv/kv.ts';
const objects = 'packages/core/kv/objects.ts';

export const machineMutants: readonly Mutant[] = [
  {
    id: 'C23',
    title: 'a transaction whose precondition fails is not rolled back',
    class: 'B',
    algorithm: 'both',
    breaks: ['bank'],
    edits: [
      {
        file: kv,
        find: "        if (command.f !== 'txn') return execute(direct, command);",
        replace:
          "        if (command.f !== 'txn' || command.steps.length > 0) return execute(direct, command);",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['bank'],
    why: 'Money is transferred although the client is told that the funds were insufficient. Only transactions that write before they check expose it.',
  },
  {
    id: 'C24',
    title: 'any fencing token releases a lock',
    class: 'B',
    algorithm: 'both',
    breaks: ['lock'],
    edits: [
      {
        file: objects,
        find: '  if (!isHeld || token !== newest) return false;',
        replace: '  if (!isHeld) return false;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['lock'],
    why: "A former holder releases another client's lock, which tokens exist to prevent. Needs a release with a stale token while another client holds the lock.",
  },
  {
    id: 'C25',
    title: 'treats falsy values as missing',
    class: 'B',
    algorithm: 'both',
    breaks: ['refusals'],
    edits: [
      {
        file: kv,
        find: '    get: (key) => values.get(key) ?? null,',
        replace: '    get: (key) => values.get(key) || null,',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['register'],
    why: 'A compare-and-set from 0 fails although the value is 0; reads are correct. A failed operation has no effect, so the search for a linearization omits it: the failed precondition itself must be checked.',
  },
  {
    id: 'C26',
    title: 'a released lock stays held',
    class: 'B',
    algorithm: 'both',
    breaks: ['refusals'],
    edits: [
      {
        file: objects,
        find: '  view.set(key, [newest, false]);',
        replace: '  view.set(key, [newest, true]);',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['lock'],
    why: 'Every later acquire gets a response, but is wrongly rejected.',
  },
  {
    id: 'C27',
    title: 'compare-and-set compares structured values by identity',
    class: 'B',
    algorithm: 'both',
    breaks: ['store'],
    edits: [
      {
        file: kv,
        find: '      if (!equalJson(view.get(keyOf(command.key)), command.from ?? null)) return false;',
        replace: '      if (view.get(keyOf(command.key)) !== (command.from ?? null)) return false;',
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['store'],
    why: 'Correct for numbers and strings, which are all that most workloads write. Needs structured values, sometimes with reordered keys, and a checker that verifies failed preconditions.',
  },
  {
    id: 'C28',
    title: 'add returns the previous value within a transaction',
    class: 'B',
    algorithm: 'both',
    breaks: ['store'],
    edits: [
      {
        file: kv,
        find: "      return ['add', key, add(view, key, decodeNumber(step[2]))];",
        replace:
          "      return ['add', key, add(view, key, decodeNumber(step[2])) - decodeNumber(step[2])];",
      },
    ],
    reach: 'real+sim',
    source: 'own',
    workloads: ['store'],
    why: "The state is correct but the result is not. Only a checker that verifies the results of a transaction's own updates detects it.",
  },
];
