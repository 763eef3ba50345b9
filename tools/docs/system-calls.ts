/** The system calls of the native kernel, from its dispatch tables and the shim's source. */

import { globSync, readFileSync } from 'node:fs';
import { x64Calls } from '#src/sim/runtime/native/arch/call-names';
import { implementedCalls } from '#src/sim/runtime/native/dispatch';
import { probeCalls } from '#src/sim/runtime/native/probes';

const block = (names: readonly string[]): string =>
  `\`\`\`text\n${names
    .toSorted()
    .join(' ')
    .replace(/(.{1,100})(?: |$)/g, '$1\n')}\`\`\``;

export function systemCalls(): string {
  const sources = globSync('packages/syscall-shim/source/*.c').map((file) =>
    readFileSync(file, 'utf8'),
  );
  const inShim = new Set(sources.join('').match(/(?<=(?:case|number ==) SYS_)\w+/g));
  const served = x64Calls.flatMap((name) =>
    name && (name in implementedCalls || inShim.has(name)) ? name : [],
  );
  return [
    block(served),
    'These fail without a note, as on an older kernel or without privileges:',
    block(Object.keys(probeCalls)),
  ].join('\n\n');
}
