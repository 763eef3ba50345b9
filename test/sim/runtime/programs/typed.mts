import type { Server } from 'node:net';
import { parseArgs } from 'node:util';

interface Point {
  readonly x: number;
  readonly server?: Server;
}

function place({ x }: Point): string | undefined {
  return `${x} ${new Error().stack?.split('\n')[1]?.replace(/^.*\/|\)$/g, '')}`;
}

console.log(place({ x: 1 }), parseArgs({ allowPositionals: true }).positionals.length);
