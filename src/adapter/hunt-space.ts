/** What an adapter lets hunts vary, and which faults it excludes. */

import { defaultOptions } from './groups.ts';
import { fixedSize } from './listen/declared.ts';
import type { HuntSpace, Options, System } from './system.ts';

export function huntSpaceOf(system: System, options: Options = {}): HuntSpace {
  const declared =
    typeof system.hunt === 'function'
      ? system.hunt({ ...defaultOptions(system), ...options })
      : system.hunt;
  // Copies of a store that does not replicate would contradict each other.
  const isSingle = system.defaults?.nodes === 1 && system.groups === undefined;
  const size = fixedSize(system) ?? (isSingle ? 1 : undefined);
  return size === undefined ? (declared ?? {}) : { nodes: [size], ...declared };
}

/**
 * The fault kinds that the adapter lists in `excludeFaults`, given the options of a test. An
 * unfinished system has no persistence yet, so it is not restarted.
 */
export function exclusionsOf(system: System, options: unknown = {}): readonly string[] {
  const { excludeFaults = [] } = system;
  const listed =
    typeof excludeFaults === 'function'
      ? excludeFaults({ ...defaultOptions(system), ...Object(options) })
      : excludeFaults;
  return system.implemented === undefined ? listed : [...listed, 'kill'];
}
