/** Reads the stack traces that Go's runtime prints. */

export interface Frame {
  /** Such as `main.(*store).put`. */
  readonly name: string;
  /** Such as `example.com/kv/store.go:12`. */
  readonly place: string;
}

export const framesIn = (trace: string): readonly Frame[] =>
  [...trace.matchAll(/^(\S+)\(.*\)\n\t(\S+:\d+)/gm)].map(([, name = '', place = '']) => ({
    name,
    place,
  }));

/** Keeps the innermost frame of each function, so that a recursion does not hide its caller. */
export function withoutRecursion(frames: readonly Frame[]): readonly Frame[] {
  return frames.filter(({ name }, index) => frames.findIndex((f) => f.name === name) === index);
}

export const describeFrame = ({ name, place }: Frame): string => `at ${name} (${place})`;

/**
 * The path of the standard library has no dot in its first element. Loggers panic on behalf of
 * their callers.
 */
const isProgram = ({ name, place }: Frame): boolean =>
  (name.startsWith('main.') || /^[^/]*\.[^/]*\//.test(place)) &&
  !/^(go\.uber\.org\/zap|github\.com\/sirupsen\/logrus)\b|\.(Panic|Fatal)(f|ln)?$/.test(name);

export const programFrames = (frames: readonly Frame[]): readonly Frame[] =>
  frames.filter(isProgram);

/** The first frame of a module whose path has a domain, or of `main`. */
const frameByName = (frames: readonly Frame[]): Frame | undefined =>
  frames.find(({ name }) => isProgram({ name, place: name })) ??
  frames.find(({ name }) => !/^(?:panic$|runtime\.|log\.)/.test(name));

/** Of a module such as `kv`. The standard library has such names too, but is in GOROOT/src. */
const isLocalModule = ({ name, place }: Frame): boolean => {
  const [, path] = /^([\w/-]+)\.[^/]*$/.exec(name) ?? [];
  return (
    path !== undefined &&
    place.startsWith('/') &&
    !place.includes(`/src/${path}/`) &&
    !/\/src\/(?:runtime|internal)\//.test(place) &&
    !/\.(?:Panic|Fatal)(?:f|ln)?$/.test(name)
  );
};

/** The innermost frame outside the standard library and loggers. */
export const applicationFrame = (frames: readonly Frame[]): Frame | undefined =>
  frames.find((frame) => isLocalModule(frame) || isProgram({ ...frame, place: frame.name })) ??
  frameByName(frames);

export const crashStart = /^(?:panic|fatal error): .*/;

/**
 * The panic or fatal error with which `trace` begins, and its place in the program; undefined if no
 * stack follows.
 */
export function crashIn(trace: string): string | undefined {
  const [message] = crashStart.exec(trace) ?? [];
  const frames = framesIn(trace);
  const isNative = frames[0]?.place.startsWith('/') === true;
  const frame = (isNative ? applicationFrame(frames) : frames.find(isProgram)) ?? frames[0];
  return message && frame && `${message.slice(0, 500)} ${describeFrame(frame)}`;
}

/**
 * The Go functions on V8's stack, innermost first. It has no lines, and only the frames since the
 * last switch of goroutines.
 */
export const functionsIn = (stack: string): readonly string[] =>
  [...stack.matchAll(/^ +at (\S+) \(wasm:/gm)].map(([, name]) => `at ${name}`);
