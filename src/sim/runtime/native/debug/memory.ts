/** The memory of a suspended guest, as a debugger sees it. */

import { address, command } from '#packages/syscall-shim/protocol';
import { abi } from '../arch/abi.ts';
import type { Guest } from '../guest.ts';
import { type RealMapping, readMappings } from '../memory/proc-maps.ts';
import { pageBytes, pageFloor } from '../platform.ts';

/** The readable ones. `AddressSpace` lacks their permissions: `mprotect` stays in the shim. */
export const mappingsOf = ({ channel }: Guest): RealMapping[] =>
  readMappings(channel.realPid).filter(
    ({ start, permissions }) =>
      permissions.startsWith('r') &&
      ((start >= address.program && start < address.shim) || start === address.vdso),
  );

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
