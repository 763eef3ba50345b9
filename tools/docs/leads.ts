/** Generates the classification of the protocol rules in `docs/protocol-rules.md#leads`. */

import { protocolRules } from '#checkers/protocol/all';
import { table } from './markdown.ts';

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

export const leadTable = (): string =>
  table(
    ['Rule', 'A violation is', 'Reason'],
    [...protocolRules.values()].map(({ name, standing }) =>
      'safeDesign' in standing
        ? [`\`${name}\``, 'a lead', sentence(standing.safeDesign)]
        : [`\`${name}\``, 'a failure', sentence(standing.necessity)],
    ),
  );
