/** The memory of a suspended guest, as a debugger sees it. */

import { readFileSync } from 'node:fs';
import { address, command } from '#packages/syscall-shim/protocol';
import { abi } from '../arch/abi.ts';
import type { Guest } from '../guest.ts';
import { pageBytes, pageFloor } from '../platform.ts';

export interface RealMapping {
  readonly start: number;
  readonly end: number;
  /** As in `r-xp`. */
  readonly permissions: string;
  readonly offset: number;
  /** On the host. Undefined for private anonymous memory. */
  readonly path: string | undefined;
}

/** The readable ones. `AddressSpace` lacks their permissions: `mprotect` stays in the shim. */
export function mappingsOf({ channel }: Guest): RealMapping[] {
  const text = readFileSync(`/proc/${channel.realPid}/maps`, 'utf8');
  return [...text.matchAll(/^(\w+)-(\w+) (r...) (\w+) \S+ \d+ *(\/.*)?/gm)]
    .map(([, start, end, permissions = '', offset, path]) => ({
      start: Number(`0x${start}`),
      end: Number(`0x${end}`),
      permissions,
      offset: Number(`0x${offset}`),
      path,
    }))
    .filter(({ start }) => start < address.shim || start === address.vdso);
}

function readPrefix(guest: Guest, at: number, size: number): Buffer {
  const { channel } = guest;
  if (channel.ask(command.read, at, size) >= 0) return Buffer.from(channel.data);
  const inPage = pageFloor(at) + pageBytes - at;
  const first = size > inPage ? readPrefix(guest, at, inPage) : Buffer.alloc(0);
  if (first.length === 0) return first;
  return Buffer.concat([first, readPrefix(guest, at + inPage, size - inPage)]);
}

export const readBytesMax = 65_536;

/** Without breakpoints. Ends early at an unreadable page, or after `readBytesMax`. */
export function readMemory(guest: Guest, at: number, size: number): Buffer {
  if (!Number.isSafeInteger(at) || !(size > 0)) return Buffer.alloc(0);
  const bytes = readPrefix(guest, at, Math.min(size, readBytesMax));
  for (const [instruction, original] of guest.stops.originals) {
    const place = instruction + abi.breakpoint.offset;
    if (place >= at && place < at + bytes.length) bytes[place - at] = original;
  }
  return bytes;
}
