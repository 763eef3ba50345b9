/**
 * The commands and status checks of a YAML adapter. Commands run on the harness's machine, in the
 * adapter's folder.
 */

import { execa } from 'execa';
import { Poll } from '../poll.ts';
import type { At, Status } from '../system.ts';
import type { Values } from '../template.ts';
import { commandFor, nodeValues, valuesIn } from './placeholders.ts';
import type { Dial } from './requests.ts';
import { excerpt, fieldIn, isSuccess, parseJson, type Response, satisfies } from './responses.ts';
import type { Described, Probe, Rules } from './schema.ts';
import { errorCondition } from './suspicion.ts';

interface Ended {
  readonly stdout: string;
  readonly stderr: string;
  /** Undefined if the command did not start, or timed out. */
  readonly exitCode?: number | undefined;
  readonly failed: boolean;
  readonly shortMessage?: string | undefined;
}

export type Execute = (words: readonly string[], cwd: string, timeoutMs: number) => Promise<Ended>;

/** A validated YAML adapter. */
export interface Adapter {
  readonly described: Described;
  /** The folder of its file. */
  readonly cwd: string;
  readonly dial: Dial;
  /** Default: in a real process. */
  readonly execute?: Execute | undefined;
}

const commandTimeoutMs = 8_000;

const executeReal: Execute = ([file = '', ...args], cwd, timeout) =>
  execa(file, args, { cwd, reject: false, stdin: 'ignore', timeout });

const execute = (words: readonly string[], adapter: Adapter): Promise<Ended> =>
  (adapter.execute ?? executeReal)(words, adapter.cwd, commandTimeoutMs);

export async function run(words: readonly string[], adapter: Adapter): Promise<string> {
  const { failed, stdout, stderr, shortMessage } = await execute(words, adapter);
  if (!failed) return stdout;
  throw new Error([shortMessage, ...stderr.trim().split('\n').slice(-1)].join(': '));
}

interface Delivery {
  /** The node that receives a request. Default: the one whose placeholders it has. */
  readonly to?: At;
  /** Further placeholders. */
  readonly more?: Readonly<Record<string, string>>;
  /** For a request. */
  readonly timeoutMs?: number;
}

/** Runs a command or sends a request, with the placeholders of `at`. */
async function respond(
  probe: Probe,
  adapter: Adapter,
  at: At,
  { to = at, more = {}, timeoutMs }: Delivery = {},
): Promise<Response> {
  const { described, dial } = adapter;
  if (probe.run !== undefined) {
    const ended = await execute(commandFor(probe.run, described, at, more), adapter);
    if (ended.exitCode === undefined) throw new Error(ended.shortMessage);
    const text = ended.failed ? ended.stderr : ended.stdout;
    return { code: `exit code ${ended.exitCode}`, text, isError: ended.failed };
  }
  const address = to.listen[probe.port ?? 'client'] ?? to.listen.client;
  const channel = await dial(address, probe);
  try {
    const send = () => channel.send(probe, valuesIn(more, nodeValues(described, at)));
    return await (timeoutMs === undefined ? send() : new Poll(send).within(timeoutMs));
  } finally {
    channel.close();
  }
}

/** Like `respond`, but throws an excerpt of a response that is no success. */
export async function succeeded(
  step: Probe & Pick<Rules, 'ok'>,
  adapter: Adapter,
  at: At,
  delivery: Delivery = {},
): Promise<Response> {
  const response = await respond(step, adapter, at, { timeoutMs: commandTimeoutMs, ...delivery });
  const values = valuesIn(delivery.more ?? {}, nodeValues(adapter.described, at));
  const isDone =
    isSuccess(response, step.ok, values) &&
    ((step.ok ?? step.run) !== undefined || errorCondition(response, true) === undefined);
  if (isDone) return response;
  throw new Error(excerpt(response));
}

/**
 * A follower may omit them, as protobuf's JSON omits zeros. If a leader does, the path is wrong.
 */
function numbersIn(
  response: Response,
  probe: Probe,
  values: Values,
  leads: boolean,
): Partial<Status> {
  const numbers = (['term', 'committed'] as const).flatMap((name) => {
    const path = probe[name];
    if (path === undefined) return [];
    const found = String(fieldIn(response, path, values));
    if (/^-?\d+$/.test(found))
      return Number.isSafeInteger(Number(found)) ? [[name, Number(found)]] : [];
    if (leads)
      throw new Error(
        `leads.${name}: the response has no integer at ${path}: ${excerpt(response)}`,
      );
    return [];
  });
  return Object.fromEntries(numbers);
}

/** Whether the node responds as the probe expects, and what it responded. */
export async function probed(probe: Probe, adapter: Adapter, at: At): Promise<Status> {
  const response = await respond(probe, adapter, at);
  const text = response.text ?? '';
  const { status, has, field, is = true } = probe;
  // An error status may carry the text or field all the same.
  const hasFailed =
    response.isError && (probe.run !== undefined || (status ?? has ?? field) === undefined);
  if (
    !hasFailed &&
    (status ?? has) === undefined &&
    field !== undefined &&
    parseJson(text) === undefined
  ) {
    throw new Error(`the response is not JSON: ${excerpt(response)}`);
  }
  const matches =
    !hasFailed && satisfies(response, { ...probe, is }, nodeValues(adapter.described, at));
  const shard = probe.shard === undefined ? undefined : new RegExp(probe.shard).exec(text)?.[1];
  return {
    leads: matches,
    answer: `it responded ${excerpt(response)}`,
    ...(shard && { shard }),
    ...numbersIn(response, probe, nodeValues(adapter.described, at), matches),
  };
}
