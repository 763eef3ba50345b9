/** Recognizes the first line of a report in which a runtime or a program states its own failure. */

import { isFatalLevel, isRoutineLevel, parseLogLine } from './log-level.ts';

/**
 * - `abort`: the runtime ends the process.
 * - `panic`: a panic, a failed assertion or a detector's report, which the process may survive.
 * - `thread`: an exception has ended a thread or a task.
 * - `level`: the program logs at its fatal level.
 */
export type FatalKind = 'abort' | 'panic' | 'thread' | 'level';

/** Python prints a traceback after each of these. */
export const pythonThreadEnd =
  /Exception in thread (?!").{1,200}:$|Exception ignored in thread started by|^Process [\w:-]+-\d+:$|\bTask exception was never retrieved|Exception in callback (?:<|[\w.<>]+\(|\w+\.[\w.<>]+$)|Unhandled exception in client_connected_cb/;

/** Of Erlang and Elixir. */
const beamProcessEnd =
  /^=CRASH REPORT====|\bError in process (?:#PID)?<[\d.]+> .{0,200}exit value:|\[error\] +(?:(?:GenServer|Task|:gen_statem) .{1,200} terminating|Process .{1,200} raised an exception)$/;

/** Here the runtime itself says that the task was a connection's handler. */
const pythonConnectionEnd = /client_connected_cb|callback StreamReaderProtocol\./;
const pythonDisconnect =
  /^[\w.]*(?:Connection\w*|BrokenPipe|IncompleteRead|Timeout|Cancelled)Error\b/;
/** The Python SDK prints this for a task that a timeout or an `OSError` has ended. */
const asyncGlueDisconnect = 'was never retrieved (a network error)';
const beamDisconnect =
  /\{:?error, ?:?(?:closed|timeout|econn\w+|enotconn|epipe|etimedout|e(?:host|net)unreach)\}|\{:?(?:nodedown|timeout|noproc), ?[{'a-z]|\bnoconnection\b|\(EXIT\) (?:time out|no connection|no process)/;

const pythonTask = /^future: .*? coro=<(?:\S*\.)?(\w+)\(\)/m;
const pythonStreamCall = /asyncio[\\/]streams\.py", line \d+, in (?:read|drain|wait_closed)/;
const handlerName = /handle|serve|accept|client|conn|session/i;
const senderName = /heartbeat|replicat|elect|gossip|broadcast/i;

/**
 * Up to Python 3.11, asyncio reports a connection's handler like any other task. It ends in a call
 * on its stream, unless it wraps that. A task that opens a connection or sends by itself is no
 * handler: its end may stop replication.
 */
function isOldPythonHandler(report: string): boolean {
  const [, name] = pythonTask.exec(report) ?? [];
  if (
    name === undefined ||
    /python3\.(?:1[2-9]|[2-9]\d)|\b(?:open|create)_connection\b/.test(report)
  )
    return false;
  return handlerName.test(name) || (pythonStreamCall.test(report) && !senderName.test(name));
}

/**
 * Whether a report is of a connection's handler, or of an Erlang process, that ended because its
 * peer was unreachable. Both are meant to end that way.
 */
export function isDisconnect([first = '', ...rest]: readonly string[]): boolean {
  if (first.includes(asyncGlueDisconnect)) return true;
  if (pythonConnectionEnd.test(first) || isOldPythonHandler(rest.join('\n')))
    return pythonDisconnect.test(rest.findLast((line) => /^\S/.test(line)) ?? '');
  if (!beamProcessEnd.test(first)) return false;
  // The mailbox and the state follow the reason.
  const [reason = ''] = rest
    .join(' ')
    .replace(/\s+/g, ' ')
    .split(/ancestors:|Last message/, 1);
  return beamDisconnect.test(reason);
}

/** Most are not anchored, because another thread may have left its line unfinished. */
const reports: readonly (readonly [FatalKind, RegExp])[] = [
  // Rust, and Go's HTTP servers
  ['panic', /\bthread .{1,200} panicked at |\bpanicked at (?:'|\S+:\d)/],
  ['abort', /^memory allocation of \d+ bytes failed/],
  ['panic', /\bhttp2?: panic serving |\[Recovery\] .{1,40} panic recovered/],
  // Race detectors and sanitizers
  ['panic', /WARNING: (?:DATA RACE$|ThreadSanitizer: )|:\d+:\d+: runtime error: /],
  ['abort', /==\d+== ?(?:ERROR|WARNING): (?!Leak)\w+Sanitizer: /],
  // Java
  ['panic', /(?:^|: |" )java\.lang\.(?:OutOfMemory|StackOverflow)Error(?::|$| thrown)/],
  ['abort', /^# A fatal error has been detected by the Java|^Terminating due to java\.lang\./],
  ['panic', /\bAssertionError(?:$|[:([]| \[)/],
  ['thread', /Exception in thread ".{0,200}" /],
  ['thread', pythonThreadEnd],
  ['thread', beamProcessEnd],
  // Ruby, Perl and gevent
  ['thread', /terminated with exception \(report_on_exception is true\)/],
  ['thread', /^Thread \d+ terminated abnormally: |<Greenlet .{1,400}> failed with \w+$/],
  // Node
  ['panic', /UnhandledPromiseRejectionWarning: (?!Unhandled)|JavaScript heap out of memory/],
  // C, C++ and the shell that started them
  ['abort', /: Assertion [`'‘].*['’] failed|^terminate called |^libc\+\+abi: terminating/],
  [
    'abort',
    /^\*\*\* .{1,40} detected \*\*\*|^double free or corruption|^corrupted (?:size|double)/,
  ],
  ['abort', /^(?:free|malloc|realloc|munmap_chunk)\(\): (?:invalid|double|corrupted|unaligned)/],
  ['panic', /\d Segmentation fault\b/],
];

/** What follows a word in a setting, a count or the name of a handler. */
const mention =
  /^s?(?:["']?(?:=|: ?(?:0|false|true|none|abort|unwind)(?:$|[,;}]))|[ -](?:handl|hook|count|check))/i;
const negation = /\b(?:no|not|never|if|unless|whether)\b/i;

/** A program's own words, at the start of its message. */
const opening =
  /^(?:panic(?=[:!]|$| (?:at|in|occurred)\b)|panicked\b|segmentation fault|fatal(?: runtime)? error(?=:)|uncaught(?=:)|uncaught ?[\w.]*(?:exception|error|panic)\b|unhandled ?(?:promise )?rejection\b)/i;
/** These say the same anywhere in a message. */
const statement =
  /\binvariant\b[^,;=]{0,120}?(?<!\b0 )\b(?:broken|violated)\b|\bassertion (?:failed|error)\b/i;
/** These do so above the info level. */
const complaint =
  /\bpanicked\b|(?<=: )panic(?=: )|\buncaught (?:exception|error)(?=:| in\b)|(?<=: )segmentation fault/i;

function states(phrase: RegExp, text: string): boolean {
  const found = phrase.exec(text);
  if (found === null) return false;
  const end = found.index + found[0].length;
  const [before, lastWords] = [text.slice(0, found.index), found[0].split(' ').slice(-3, -1)];
  const near = [...before.trimEnd().split(' ').slice(-2), ...lastWords].join(' ');
  return !mention.test(text.slice(end)) && !negation.test(near);
}

/** Every rule needs one of these, and most lines have none. */
const hint =
  /pani|fata|ftl|pnc|crit|emerg|":\s?60\b|^F\d|uncaught|unhandled|assert|invariant|segmentation|exception|sanitizer|data race|runtime error|memory|overflow|^process |in process |crash report|greenlet|terminat|detected|corrupt|\(\): /i;

/** `line` has no colour codes. */
export function fatalKindOf(line: string): FatalKind | undefined {
  if (!hint.test(line)) return undefined;
  const report = reports.find(([, pattern]) => pattern.test(line));
  if (report !== undefined) return report[0];
  const { level, message } = parseLogLine(line);
  const isStated =
    line.startsWith('panic: ') ||
    states(opening, message) ||
    states(statement, line) ||
    (!isRoutineLevel(level) && states(complaint, line));
  if (isStated) return 'panic';
  if (isFatalLevel(level)) return /^d?p/.test(level ?? '') ? 'panic' : 'level';
  const isFatal = states(/^\W*fatal(?![\w-]| errors)/i, line) || states(/^fatal(?=:)/i, message);
  return isFatal && level === undefined ? 'level' : undefined;
}

/** These errors only pass on the failure of another thread, task or worker of their process. */
const passedOnFailure =
  /\bPoisonError\b|\b(?:[lL]ock|[mM]utex|previously been) poisoned\b|\bJoinError::Panic\b|`Err` value: Any \{|\ba scoped thread panicked|\bBroken(?:Process|Thread)Pool\b/;

/** These errors say that the other end of a channel has gone, which has other causes too. */
const closedChannel =
  /\b(?:Send|Recv)Error\b|`Err` value: (?:Disconnected|Closed)\b|\bon (?:a )?closed channel\b|\bio: read\/write on closed pipe|\bBrokenBarrierError\b|\bEvent loop is closed|\bcannot schedule new futures after|\bERR_(?:STREAM_DESTROYED|IPC_CHANNEL_CLOSED|WORKER_NOT_RUNNING)\b|\bRejectedExecutionException\b/;

/** Returns how surely a report follows from an earlier failure in its process, if it may. */
export function consequenceIn(report: string): 'certain' | 'possible' | undefined {
  if (passedOnFailure.test(report)) return 'certain';
  return closedChannel.test(report) ? 'possible' : undefined;
}

/** Whether a report's first line says that a panic has ended a thread or a request's handler. */
export const isThreadPanic = (line: string): boolean =>
  /\bpanicked at |\bpanic serving |\bUnhandledPromiseRejectionWarning: /.test(line);

/** How correct programs, too, give up when they are stopped or their disk fails. */
export const mayBeDeliberate = (kind: FatalKind | undefined): boolean =>
  kind === 'thread' || kind === 'level';
