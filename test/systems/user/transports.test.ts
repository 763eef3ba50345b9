/** The gRPC and HTTP clients that carry a workload, against Node's servers and against `fetch`. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { buffer, text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { isAdapterBug } from '#src/adapter/mistakes';
import { connectGrpc, isRefusal } from '#src/adapter/system';
import { fetchClient } from '#src/adapter/yaml/http';
import { keepAliveClient } from '#src/adapter/yaml/keep-alive';

describe('client transports', () => {
  let owned: DisposableStack;
  beforeEach(() => {
    owned = new DisposableStack();
  });
  afterEach(() => owned.dispose());
  const closing = (resource) => owned.adopt(resource, () => resource.close());

  async function listening(server) {
    await once(closing(server).listen(0, '127.0.0.1'), 'listening');
    return { host: '127.0.0.1', port: server.address().port };
  }

  const grpcTo = async (onStream, settings = {}) =>
    closing(connectGrpc(await listening(createHttp2Server({ settings }).on('stream', onStream))));

  function echo(stream, { token = '' }) {
    stream.respond({ token }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).pipe(stream);
  }

  it("gRPC: keeps to the server's limits on streams, windows and header tables", async () => {
    const grpc = await grpcTo(echo, {
      maxConcurrentStreams: 2,
      initialWindowSize: 20_000,
      headerTableSize: 0,
    });
    const messages = [0, 1, 16_379, 16_380, 70_000, 1_500_000].map((size, i) =>
      Buffer.alloc(size, `${i}abcdef`),
    );
    const responses = await Promise.all(messages.map((message) => grpc.call('/s/m', message)));
    assert.ok(responses.every(({ message }, i) => message.equals(messages[i])));
  });

  it('gRPC: sends and receives metadata that spans frames', async () => {
    const token = '~'.repeat(20_000);
    const { metadata } = await (await grpcTo(echo)).call('/s/m', [], { Token: token });
    assert.equal(metadata.get('token'), token);
  });

  it('gRPC: completes a call after GOAWAY, and reconnects for the next', async () => {
    const sessions = new Set();
    const grpc = await grpcTo((stream, headers) => {
      sessions.add(stream.session);
      stream.session.close();
      echo(stream, headers);
    });
    for (const byte of [1, 2])
      assert.deepEqual([...(await grpc.call('/s/m', [byte])).message], [byte]);
    assert.equal(sessions.size, 2);
  });

  for (const [name, refuse] of Object.entries({
    GOAWAY: (stream) => stream.session.goaway(0, 1),
    REFUSED_STREAM: (stream) => stream.close(7),
  })) {
    it(`gRPC: repeats a call that ${name} has rejected`, async () => {
      let count = 0;
      const grpc = await grpcTo((stream, headers) => {
        count += 1;
        (count === 2 ? refuse : echo)(
          stream.on('error', () => {}),
          headers,
        );
      });
      for (const byte of [1, 2]) assert.equal((await grpc.call('/s/m', [byte])).message[0], byte);
      assert.equal(count, 3);
    });
  }

  it('gRPC: gives up on endless refusals, and never repeats a call after another reset', async () => {
    for (const [code, attempts] of [
      [7, 5],
      [2, 1],
    ]) {
      let count = 0;
      const grpc = await grpcTo((stream) => {
        count += 1;
        stream.on('error', () => {}).close(code);
      });
      await assert.rejects(grpc.call('/s/m', []), /reset/);
      assert.equal(count, attempts);
    }
  });

  it('gRPC: rejects a reset stream, a missing status and another protocol', async () => {
    const reset = await grpcTo((stream) =>
      stream.on('error', () => {}).destroy(new Error('broken')),
    );
    await assert.rejects(reset.call('/s/m', []), /reset/);
    const silent = await grpcTo((stream) => stream.resume().end(Buffer.alloc(5)));
    await assert.rejects(silent.call('/s/m', []), /without a gRPC status/);
    const http = closing(connectGrpc(await listening(createServer())));
    await assert.rejects(http.call('/s/m', []), /HTTP\/2/);
  });

  it('HTTP: never resends a request whose connection broke, even a reused one', async () => {
    const breaks = {
      close: (socket) => socket.end(),
      reset: (socket) => socket.resetAndDestroy(),
      torn: (socket) => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n1'),
      last: (socket) =>
        socket.end('HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 9\r\n\r\n1'),
      chunk: (socket) =>
        socket.end(
          'HTTP/1.1 200 OK\r\nconnection: close\r\ntransfer-encoding: chunked\r\n\r\n1\r\n1\r\n',
        ),
    };
    const seen = [];
    const { port } = await listening(
      createServer(({ url, socket }, response) => {
        seen.push(url);
        (breaks[url.slice(1)] ?? (() => response.end()))(socket);
      }),
    );
    const client = closing(keepAliveClient());
    for (const method of ['GET', 'PUT']) {
      for (const how of Object.keys(breaks)) {
        const send = (path) =>
          client.send(`http://127.0.0.1:${port}/${path}`, { method, headers: {} });
        await send('');
        await assert.rejects(send(how), (error) => !isRefusal(error) && !isAdapterBug(error));
        assert.deepEqual(seen.splice(0), ['/', `/${how}`]);
      }
    }
  });

  it('HTTP: keeps one connection, and sends nothing once it is closed', async () => {
    const sockets = [];
    const { port } = await listening(
      createServer(({ socket }, response) => response.end(String(sockets.push(socket)))),
    );
    const client = closing(keepAliveClient());
    const send = (method, headers = {}) =>
      client.send(`http://127.0.0.1:${port}/`, { method, headers, body: '1' });
    for (const method of ['DELETE', 'GET', 'PUT']) await send(method);
    await assert.rejects(send('PUT', { 'bad name': '' }), isAdapterBug);
    const pending = send('PUT');
    client.close();
    await Promise.all([assert.rejects(pending), once(sockets[0], 'close')]);
    assert.deepEqual([sockets.length, new Set(sockets).size], [3, 1]);
  });

  it('HTTP: skips interim responses that it did not ask for', async () => {
    const sockets = [];
    const { port } = await listening(
      createServer(({ socket }, response) => {
        response.writeContinue();
        response.end(String(sockets.push(socket)));
      }),
    );
    const client = closing(keepAliveClient());
    const request = { method: 'PUT', headers: {}, body: '1' };
    for (const count of ['1', '2']) {
      const response = await client.send(`http://127.0.0.1:${port}/`, request);
      assert.deepEqual([response.code, response.text], [200, count]);
    }
    assert.equal(new Set(sockets).size, 1);
  });

  it('HTTP: skips interim responses that arrive in pieces, but no body that looks like one', async () => {
    const interim = 'HTTP/1.1 100 Continue\r\n\r\n';
    const hints = 'HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n';
    const head = `HTTP/1.1 200 OK\r\ncontent-length: ${interim.length}\r\n\r\n`;
    async function trickle(socket) {
      for (const piece of [...`${hints}${interim}${head}`.split(''), interim]) {
        socket.write(piece);
        await setImmediate();
      }
    }
    const { port } = await listening(createServer(({ socket }) => void trickle(socket)));
    const client = closing(keepAliveClient());
    const response = await client.send(`http://127.0.0.1:${port}/`, { method: 'GET', headers: {} });
    assert.deepEqual([response.code, response.text], [200, interim]);
  });

  it('HTTP: leaves the dispatcher of fetch alone', async () => {
    const { Agent, getGlobalDispatcher } = await import('undici');
    assert.ok(!(getGlobalDispatcher() instanceof Agent));
  });

  it('HTTP: sends bodies and follows redirects as fetch does', async () => {
    const urlOf = async (serve) =>
      `http://127.0.0.1:${(await listening(createServer(serve))).port}`;
    const location = await urlOf(async (request, response) => {
      const { method, headers } = request;
      response.end(
        JSON.stringify([
          method,
          headers['content-type'],
          headers.authorization,
          await text(request),
        ]),
      );
    });
    const redirecting = await urlOf(async (request, response) => {
      await buffer(request);
      response.writeHead(Number(request.url.slice(1)), { location }).end('moved');
    });
    const clients = [keepAliveClient(), fetchClient()].map(closing);
    const urls = [
      location,
      ...[301, 302, 303, 307, 308, 503].map((code) => `${redirecting}/${code}`),
    ];
    for (const url of urls) {
      for (const how of [
        { method: 'POST' },
        { method: 'DELETE' },
        { method: 'GET' },
        { method: 'PUT', redirect: 'manual' },
      ]) {
        const request = { ...how, headers: { authorization: 'x' }, body: 'größe' };
        const responses = await Promise.all(clients.map((client) => client.send(url, request)));
        const [actual, expected] = responses.map((one) => ({
          ...one,
          header: one.header('Location') ?? null,
        }));
        assert.deepEqual(actual, expected);
      }
    }
  });
});
