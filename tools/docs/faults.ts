/** Generates the tables of `docs/faults.md` from the schemas of the shipped faults. */

import { faults, shippedKinds } from '#nemesis/index';
import { code, linked, onPage, table } from './markdown.ts';
import { rowsOf } from './options.ts';

const shipped = () => [...faults.values()].filter(({ kind }) => shippedKinds.includes(kind));

/** Faults that share a parameter share its row. */
function parameterTable(): string {
  const all = shipped().flatMap(({ kind, schema }) =>
    rowsOf(schema)
      .filter(([name]) => name !== code('kind'))
      .map((row) => ({ kind, row })),
  );
  const rows = [...Map.groupBy(all, ({ row }) => row.join()).values()].flatMap((same) =>
    same
      .slice(0, 1)
      .map(({ row: [name, values, usual, text] }) => [
        same.map(({ kind }) => code(kind)).join(', '),
        name,
        values,
        usual,
        onPage('faults.md', linked(text)),
      ]),
  );
  return table(['Kind', 'Parameter', 'Values', 'Default', 'Meaning'], rows);
}

export const faultTable = (heading: string): string =>
  heading === 'Parameters'
    ? parameterTable()
    : table(
        ['Kind', 'Effect'],
        shipped().map(({ kind, summary }) => [code(kind), summary]),
      );
