/** Links between numbered nodes, written as in the papers. */

import type { Node } from '../../nemesis/world/world.ts';

/** `1-2 2-3`: n1 with n2, and n2 with n3. */
export const linksOf = (text: string): (readonly [Node, Node])[] =>
  text.split(' ').map((pair) => {
    const [a = '', b = ''] = pair.split('-');
    return [`n${a}`, `n${b}`];
  });
