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
    why: 'Money moves although the client is told that there was not enough. Seen only by transactions that write before they look.',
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
    why: 'A holder that comes too late gives back the lock of somebody else, which is what tokens are for. Seen only where an old token is shown while another one holds it.',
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
    why: 'A compare-and-set from 0 is refused although 0 is there; reads are right. A refusal changes nothing, so a search for an order of what happened leaves it out: its reason has to be asked for.',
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
    why: 'From then on everybody is refused, which is an answer, and wrong.',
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
    why: 'Right for numbers and texts, which is all that most workloads write. Values have to be structures, spelt in another order now and then, and the refusal has to be judged.',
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
    why: 'The state is right, the answer is not: seen only where somebody looks at what a transaction says of its own changes.',
  },
];
