/** Each end of the simulator's HTTP/2 observes what Node's own does, with either as its peer. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import { connectHttp2 } from '#src/sim/runtime/net/http2/connect';
import { createHttp2Server } from '#src/sim/runtime/net/http2/server';
import { testServers } from '../../systems/user/yaml-support.ts';

/** Above the initial window. */
const large = 'x'.repeat(200_000);
const post = { ':method': 'POST' };

const closing = (emitter) => new Promise((resolve) => emitter.once('close', resolve));

function thrownBy(action): string | undefined {
  try {
    action();
    return undefined;
  } catch (error) {
    return error.code;
  }
}

/** Resolves when the stream has closed. */
async function streamEvents(stream) {
  const seen = { bytes: 0, ended: 0, aborted: 0, status: undefined, error: undefined };
  stream.on('data', ({ length }) => (seen.bytes += length));
  stream.on('end', () => (seen.ended += 1));
  stream.on('aborted', () => (seen.aborted += 1));
  stream.on('response', (headers) => (seen.status = headers[':status']));
  stream.on('error', ({ code, message }) => (seen.error = `${code}: ${message}`));
  await closing(stream);
  // In Node, whether 'end' precedes an error depends on when its frames are flushed.
  if (seen.error !== undefined) seen.ended = 0;
  return { ...seen, closed: stream.closed, rstCode: stream.rstCode, wasAborted: stream.aborted };
}

async function sessionEvents(session) {
  const seen = { error: undefined };
  session.on('error', ({ code, message }) => (seen.error = `${code}: ${message}`));
  await closing(session);
  return { ...seen, closed: session.closed, destroyed: session.destroyed };
}

/** Calls back once the client has seen the response's headers. */
const afterResponse = (action) => (stream, context) => {
  stream.respond();
  void context.response.then(() => action(stream, context));
};

/**
 * `serve` gets the server's stream, and `drive` the client's. Both may `note` a value. Unless the
 * case `endsSession`, the client then closes it.
 */
const cases = {
  "the server's close() before its response": { serve: (stream) => stream.close(7) },
  'a body': { serve: (stream) => stream.end(large) },
  ...Object.fromEntries(
    [204, 205, 304].map((status) => [
      `status ${status} without end()`,
      { serve: (stream) => stream.respond({ ':status': status }) },
    ]),
  ),
  'HEAD without end()': { headers: { ':method': 'HEAD' }, serve: (stream) => stream.respond() },
  "the server's close() after a large body": {
    serve(stream, { note }) {
      stream.end(large).close();
      note(stream.closed);
    },
  },
  "the client's close() after a large body": {
    headers: post,
    drive(stream, { note }) {
      stream.end(large).close();
      note(stream.closed);
    },
  },
  ...Object.fromEntries(
    [0, 7, 8].flatMap((code) => [
      [
        `the server's close(${code})`,
        { headers: post, serve: afterResponse((one) => one.close(code)) },
      ],
      [
        `the client's close(${code})`,
        {
          headers: post,
          serve: (stream) => stream.respond(),
          drive: (stream) => stream.on('response', () => stream.close(code)),
        },
      ],
    ]),
  ),
  ...Object.fromEntries(
    [undefined, new Error('broken')].flatMap((error) => [
      [
        `the server's stream.destroy(${error ?? ''})`,
        { headers: post, serve: afterResponse((stream) => stream.destroy(error)) },
      ],
      [
        `the server's session.destroy(${error ?? ''})`,
        { endsSession: true, serve: afterResponse((stream) => stream.session.destroy(error)) },
      ],
      [
        `the client's session.destroy(${error ?? ''})`,
        {
          endsSession: true,
          serve: (stream) => stream.respond(),
          drive: (stream) => stream.on('response', () => stream.session.destroy(error)),
        },
      ],
    ]),
  ),
  "the server's session.destroy(code)": {
    endsSession: true,
    serve: afterResponse((stream) => stream.session.destroy(11)),
  },
  "the server's session.close()": {
    endsSession: true,
    serve(stream) {
      stream.session.close();
      stream.end('bye');
    },
  },
  'a lost socket': {
    headers: post,
    endsSession: true,
    serve: afterResponse((_, { socket }) => socket.destroy()),
  },
  'headers of HTTP/1': {
    serve(stream, { note }) {
      for (const name of ['Connection', 'transfer-encoding'])
        note(thrownBy(() => stream.respond({ [name]: 'close' })));
      stream.end('ok');
    },
    drive({ session }, { note }) {
      for (const name of ['connection', 'keep-alive', 'upgrade', 'te'])
        note(thrownBy(() => session.request({ [name]: 'gzip' })));
    },
    headers: { te: 'trailers' },
  },
};

describe('simulated HTTP/2', () => {
  const { listen } = testServers();

  async function observed(test, connectTo, create) {
    const { headers = {}, serve, drive, endsSession } = test;
    const server = create();
    const address = `http://127.0.0.1:${(await listen(server)).port}`;
    const accepted = Promise.withResolvers();
    const response = Promise.withResolvers();
    const notes = { client: [], server: [] };
    let socket: unknown;
    server.on('connection', (one) => (socket = one));
    server.on('stream', (stream) => {
      accepted.resolve({ stream: streamEvents(stream), session: sessionEvents(stream.session) });
      serve?.(stream, {
        socket,
        response: response.promise,
        note: (one) => notes.server.push(one),
      });
    });
    const session = connectTo(address);
    const sessionEnd = sessionEvents(session);
    await once(session, 'remoteSettings');
    // With nothing in flight, a closing socket is not reset.
    await new Promise((resolve) => session.ping(resolve));
    const stream = session.request(headers).on('response', response.resolve);
    const streamEnd = streamEvents(stream);
    drive?.(stream, { note: (one) => notes.client.push(one) });
    const peer = await accepted.promise;
    const streams = { client: await streamEnd, server: await Object(peer).stream };
    if (!endsSession) session.close();
    const sessions = { client: await sessionEnd, server: await Object(peer).session };
    return { streams, sessions, notes };
  }

  for (const [title, test] of Object.entries(cases)) {
    it(`agrees with Node on ${title}`, async () => {
      const expected = await observed(test, connect, createServer);
      assert.deepEqual(await observed(test, connectHttp2, createServer), expected);
      assert.deepEqual(await observed(test, connect, createHttp2Server), expected);
      assert.deepEqual(await observed(test, connectHttp2, createHttp2Server), expected);
    });
  }
});
