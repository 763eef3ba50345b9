/** The pipes between a program and the harness. */

import { StringDecoder } from 'node:string_decoder';
import { limit } from '#packages/syscall-shim/protocol';
import type { Inode } from '../../fs/inodes.ts';
import type { VirtualProcess } from '../../kernel/process.ts';
import { hint } from '../call.ts';
import { hasQuietCalls } from '../schedule.ts';
import { Description } from './description.ts';
import { O, POLL } from './flags.ts';
import type { Forecast } from './forecast.ts';
import type { TaskIo } from './io.ts';
import { PipeEnd, pipeInode } from './pipe.ts';
import type { Waker } from './waker.ts';

export class StandardInput extends PipeEnd {
  /** Called once, when the program first reads or waits for input. */
  onRead: (() => void) | undefined;
  readonly #writer: PipeEnd;
  readonly #waker: Waker;

  constructor(waker: Waker) {
    super(pipeInode(), O.RDONLY, waker);
    this.#waker = waker;
    this.#writer = new PipeEnd(this.inode, O.WRONLY, waker).retain();
  }

  /** The harness never blocks, so the capacity does not apply. */
  push(bytes: Buffer): void {
    this.pipe.queue.push(bytes);
    this.announce(POLL.IN);
    this.#waker.schedule();
  }

  end(): void {
    this.#writer.release();
    this.#waker.schedule();
  }

  override predict(forecast: Forecast, fd: number, io: TaskIo): void {
    if (this.onRead === undefined) super.predict(forecast, fd, io);
  }

  /** Call when the program wants input from a description, which may be this pipe. */
  noteInterest(description: Description): void {
    const { onRead } = this;
    if (onRead === undefined || description.inode !== this.inode) return;
    this.onRead = undefined;
    onRead();
  }
}

/** For opening them again, as /dev/stdout. */
export const textOutputs = new WeakMap<Inode, TextOutput>();

export class TextOutput extends Description {
  readonly #process: VirtualProcess;
  readonly #onText: (text: string) => void;
  readonly #isLog: boolean;
  readonly #decoder = new StringDecoder();

  constructor(process: VirtualProcess, onText: (text: string) => void, isLog = false) {
    super(pipeInode(), O.WRONLY);
    this.#isLog = isLog && hasQuietCalls(process);
    this.#process = process;
    this.#onText = onText;
    textOutputs.set(this.inode, this);
  }

  override events(): number {
    return POLL.OUT;
  }

  override predict(forecast: Forecast): void {
    if (this.#isLog) forecast.hints |= hint.isLog;
    forecast.room = limit.predictedBytes;
  }

  override write(bytes: Buffer): number {
    if (!this.#isLog) this.#process.simulation.note(this.#process.key, bytes);
    const text = this.#decoder.write(bytes);
    if (text !== '') this.#onText(text);
    return bytes.length;
  }
}
