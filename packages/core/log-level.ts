/** Splits a log line into its level and its message, in the formats of common loggers. */

export interface LogLine {
  /** In lower case, as the logger spells it. */
  readonly level: string | undefined;
  readonly message: string;
}

const fatalLevel = /^(?:fatal|fata|ftl|d?panic|pani|pnc|critical|crit|emerg|60)$/;
const routineLevel = /^(?:trace|trc|debug|debg|dbg|fine|info|inf|notice|log|[123]0)$/;
const otherLevel = /^(?:warn|warning|wrn|error|erro|err|severe|detail|statement)$/;

export const isFatalLevel = (level = ''): boolean => fatalLevel.test(level);
export const isRoutineLevel = (level = ''): boolean => routineLevel.test(level);

const isLevel = (word: string): boolean =>
  [fatalLevel, routineLevel, otherLevel].some((levels) => levels.test(word.toLowerCase()));

function inJson(line: string): LogLine | undefined {
  if (!line.startsWith('{"')) return undefined;
  const level = /"(?:@?level|levelname|log\.level|lvl|severity)": ?"?(\w+)/.exec(line)?.[1];
  const message = /"(?:msg|@?message)": ?"((?:[^"\\]|\\.)*)/.exec(line)?.[1] ?? '';
  return { level: level?.toLowerCase(), message };
}

function inLogfmt(line: string): LogLine | undefined {
  const [, level] = /^(?:\w+=(?:"[^"]*"|[^\s"]*) ){0,4}?(?:level|lvl)=(\w+) /.exec(line) ?? [];
  if (level === undefined) return undefined;
  return { level: level.toLowerCase(), message: / msg="?(.*)/.exec(line)?.[1] ?? '' };
}

function inGlog(line: string): LogLine | undefined {
  const [, letter, message = ''] = /^([IWEF])\d{4,8} \d\d:[\d:.]+ [^\]]*\] (.*)/.exec(line) ?? [];
  if (letter === undefined) return undefined;
  return { level: { I: 'info', W: 'warn', E: 'error', F: 'fatal' }[letter], message };
}

/** A time, a thread, a logger's name or a separator. */
const headerField =
  /\d|^[[(<]|\w(?:\.|::)\w|^\W+$|^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|UTC|GMT|[AP]M)$/;
const headerLength = 200;

/** A level is in capitals, in brackets, or between tabs. */
const levelField = /(?<![\w=.'"/-])[A-Z]{3,9}(?![\w=./-])|(?<=[[<\t])[A-Za-z]{3,9}(?= *[\]>\t])/g;

/** From the first word that is no header field. */
function withoutHeader(text: string): string {
  const words = text.slice(0, headerLength).matchAll(/\[[^\]]*\]|\S+/g);
  return text.slice(words.find(([word]) => !headerField.test(word))?.index ?? text.length);
}

function inText(line: string): LogLine {
  const found = line
    .slice(0, headerLength)
    .matchAll(levelField)
    .find(([word]) => isLevel(word));
  const bare = { level: undefined, message: withoutHeader(line) };
  if (found === undefined) return bare;
  const [before, after] = [line.slice(0, found.index), line.slice(found.index + found[0].length)];
  // After its first field, a header may hold one plain word: the name of a host or a logger.
  const rest = withoutHeader(before);
  const isHeader =
    rest === '' || (rest !== before && withoutHeader(rest.replace(/^\S+/, '')) === '');
  if (!isHeader || /^ (?:section|path)\b/i.test(after) || !/\w/.test(after)) return bare;
  // PostgreSQL's FATAL, with two spaces, ends only one session.
  const level = /^FATAL: {2}\S/.test(line.slice(found.index)) ? 'error' : found[0].toLowerCase();
  return { level, message: withoutHeader(after) };
}

export const parseLogLine = (line: string): LogLine =>
  inJson(line) ?? inLogfmt(line) ?? inGlog(line) ?? inText(line);
