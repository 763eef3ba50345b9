/** Finds the application's frame in the backtrace of a Rust panic. */

/** Backtraces for panics, but not for every error value, which would be slow. */
export const rustBacktraces = { RUST_BACKTRACE: '1', RUST_LIB_BACKTRACE: '0' } as const;

interface Frame {
  readonly name: string;
  /** Only with debug information. */
  place?: string;
}

const linesMax = 400;
const nameLine = /^ +\d+: +(?:0x[\da-f]+ - )?(\S.*?)(?:::h[\da-f]{16})?$/;
const placeLine = /^ {10,}at (?:\.\/)?(.+?:\d+)(?::\d+)?$/;

export const isRustFrame = (line: string): boolean => nameLine.test(line) || placeLine.test(line);

const isStandard = (place: string): boolean =>
  /^(?:\/rustc\/|\/rust\/deps\/|library\/(?:core|std|alloc)\/)|\/rustlib\/src\/|\/rustc-[\d.]+\//.test(
    place,
  );

const isDependency = (place: string): boolean =>
  /\/(?:registry\/src\/[^/]+\/[\w-]+-\d[^/]*|git\/checkouts|cargo\/registry)\//.test(place);

const crateOf = ({ name }: Frame): string | undefined =>
  /(?<!\w)(\w+)(?:\[\w+\])?::/.exec(name)?.[1];

/** A name without a crate is the C library's. */
const isRuntime = (frame: Frame): boolean =>
  frame.place === undefined
    ? [undefined, 'core', 'std', 'alloc', '__rustc'].includes(crateOf(frame))
    : isStandard(frame.place) || !frame.place.includes('.rs:');

/** Other threads may log between the frames. */
function framesAfter(lines: readonly string[], from: number): Frame[] {
  const frames: Frame[] = [];
  for (const line of lines.slice(from + 1, from + linesMax)) {
    if (line.startsWith('note: ') || line.includes(' panicked at ')) break;
    const [name, place, last] = [
      nameLine.exec(line)?.[1],
      placeLine.exec(line)?.[1],
      frames.at(-1),
    ];
    if (name !== undefined) frames.push({ name });
    else if (place !== undefined && last !== undefined) last.place ??= place;
  }
  return frames;
}

/** `<a::Log>::append::<u8>` and `<a::Log as Store>::append::{closure#0}` are `a::Log::append`. */
const functionOf = ({ name }: Frame): string =>
  name.replace(/^<(.*?)(?: as .*)?>(?=::\w)/, '$1').replace(/::\{.*|::<(?!impl ).*|\s/g, '');

const fileAndLine = (place: string): string => place.slice(place.lastIndexOf('/') + 1);

/**
 * The place of the panic that begins at line `from`, for which Rust has printed `raisedAt`. A
 * dependency's line stays in it, because one call can fail many of its assertions.
 */
export function applicationPlace(lines: readonly string[], from: number, raisedAt: string): string {
  if (!isStandard(raisedAt) && !isDependency(raisedAt)) return raisedAt;
  const frames = framesAfter(lines, from).filter((frame) => !isRuntime(frame));
  const own = frames.find(({ place }) => place !== undefined && !isDependency(place))?.place;
  const [first] = frames;
  const inner = isDependency(raisedAt) ? raisedAt : first?.place;
  if (own !== undefined) return inner && inner !== own ? `${own}, in ${fileAndLine(inner)}` : own;
  if (inner !== undefined || first === undefined) return inner ?? raisedAt;
  return `${functionOf(first)}, in ${fileAndLine(raisedAt)}`;
}
