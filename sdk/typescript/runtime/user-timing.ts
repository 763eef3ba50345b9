/** The marks and measures of `performance`, for one node or simulated process. */

export interface Entry {
  readonly name: string;
  readonly entryType: 'mark' | 'measure';
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

type Moment = string | number | undefined;

interface MeasureOptions {
  readonly start?: Moment;
  readonly end?: Moment;
  readonly duration?: number;
  readonly detail?: unknown;
}

export function queries(entries: () => readonly Entry[]) {
  const getEntries = (): Entry[] => entries().toSorted((a, b) => a.startTime - b.startTime);
  return {
    getEntries,
    getEntriesByType: (type: string) => getEntries().filter((one) => one.entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      getEntries().filter((one) => one.name === name && one.entryType === (type ?? one.entryType)),
  };
}

/** Returns the functions of `performance` that keep entries. `onEntry` gets each new one. */
export function userTiming(onEntry?: (entry: Entry) => void) {
  let entries: Entry[] = [];

  function add(fields: Entry): Entry {
    const entry = Object.defineProperty(fields, 'toJSON', { value: () => ({ ...fields }) });
    entries.push(entry);
    onEntry?.(entry);
    return entry;
  }

  function mark(name: string, options?: { startTime?: number; detail?: unknown }): Entry {
    const { startTime = performance.now(), detail = null } = options ?? {};
    return add({ name, entryType: 'mark', startTime, duration: 0, detail });
  }

  function timeOf(moment: Moment): number | undefined {
    if (typeof moment !== 'string') return moment;
    const found = entries.findLast((one) => one.entryType === 'mark' && one.name === moment);
    if (found !== undefined) return found.startTime;
    throw new DOMException(`The "${moment}" performance mark has not been set`, 'SyntaxError');
  }

  function measure(name: string, from?: string | MeasureOptions, to?: string): Entry {
    const options: MeasureOptions = typeof from === 'string' ? { start: from } : (from ?? {});
    const { duration, detail = null } = options;
    const start = timeOf(options.start);
    const implied = start === undefined || duration === undefined ? undefined : start + duration;
    const end = timeOf(to ?? options.end) ?? implied ?? performance.now();
    const startTime = start ?? end - (duration ?? end);
    return add({ name, entryType: 'measure', startTime, duration: end - startTime, detail });
  }

  const clearing = (type: Entry['entryType']) => (name?: string) => {
    entries = entries.filter((one) => one.entryType !== type || one.name !== (name ?? one.name));
  };

  const [clearMarks, clearMeasures] = [clearing('mark'), clearing('measure')];
  return { ...queries(() => entries), mark, measure, clearMarks, clearMeasures };
}

export type UserTiming = ReturnType<typeof userTiming>;

export const userTimingNames = Object.keys(userTiming()) as readonly (keyof UserTiming)[];
