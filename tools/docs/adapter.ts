/** Generates the tables of `docs/adapter-reference.md`. */

import { systemSchema } from '#src/adapter/problems';
import { fieldTexts } from '#src/adapter/yaml/field-texts';
import { maelstromSchema } from '#src/adapter/yaml/maelstrom';
import { yamlSchema } from '#src/adapter/yaml/schema';
import { steppedSchema } from '#src/adapter/yaml/stepped';
import { code, linked, onPage, table } from './markdown.ts';
import { commentOf, propertiesOf, usageOf } from './project.ts';

const interfacesByHeading: Readonly<Record<string, string>> = {
  'The argument `at`': 'At',
  Status: 'Status',
};

/** Marks a field of a system or a node that only one of the two languages has. */
function markOf(name: string): string {
  const isInYaml = [yamlSchema, steppedSchema, maelstromSchema].some(({ shape }) => name in shape);
  if (!isInYaml) return ' *code*';
  return name in systemSchema.shape ? '' : ' *YAML*';
}

export function adapterTable(heading: string): string {
  const type = interfacesByHeading[heading];
  if (type !== undefined) {
    const properties = propertiesOf('src/adapter/system.ts', type);
    return table(
      ['Property', 'Meaning'],
      properties.map((one) => [code(usageOf(one)), linked(commentOf(one))]),
    );
  }
  const texts = fieldTexts[heading];
  if (texts === undefined) throw new Error(`fieldTexts has no section ${heading}`);
  const isMarked = heading === 'System' || heading === 'Nodes';
  const rows = Object.entries(texts).map(([key, text]) => {
    const names = key.split(', ');
    const mark = isMarked ? markOf(names[0] ?? '') : '';
    return [`${names.map(code).join(', ')}${mark}`, onPage('adapter-reference.md', text)];
  });
  return table(['Field', 'Meaning'], rows);
}
