/**
 * The HTTP forward proxy routes each request over its peer's link without buffering, and propagates
 * connection failures.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import {
  Agent,
  createServer,
  type IncomingMessage,
  type RequestListener,
  request,
  type Server,
} from 'node:http';
import {
  type AddressInfo,
  createServer as createTcpServer,
  type Server as TcpServer,
} from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { Address } from '#packages/core/address';
import { createForwarder } from '#src/adapter/http-forwarding';

describe('the forwarder', () => {
  const closing: (Server | TcpServer)[] = [];
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const routes = new Map<string, Address>();
  let proxy: Address;

  const listening = async (server: Server | TcpServer): Promise<Address> => {
    closing.push(server);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  };
  const peer = async (host: string, listener: RequestListener): Promise<void> => {
    routes.set(host, await listening(createServer(listener)));
  };
  before(async () => {
    proxy = await listening(createForwarder(() => routes));
  });
  after(() => {
    agent.destroy();
    for (const server of closing) {
      server.close();
      if ('closeAllConnections' in server) server.closeAllConnections();
    }
  });

  /** Sends a request as Go's HTTP client does with HTTP_PROXY set. */
  const send = (url: string, body?: string) => {
    const method = body === undefined ? 'GET' : 'POST';
    const outgoing = request({
      ...proxy,
      agent,
      method,
      path: url,
      headers: { host: new URL(url).host },
    });
    outgoing.end(body);
    return outgoing;
  };
  const responseTo = async (url: string, body?: string): Promise<IncomingMessage> => {
    const outgoing = send(url, body);
    const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
    // Later errors surface on the response.
    outgoing.on('error', () => undefined);
    return response;
  };
  const text = async (response: IncomingMessage): Promise<string> => {
    let all = '';
    for await (const part of response) all += String(part);
    return all;
  };

  it('routes each request on a keep-alive connection by its host', async () => {
    const echo =
      (name: string): RequestListener =>
      (incoming, reply) => {
        void text(incoming).then((body) =>
          reply.end(`${name} ${incoming.method} ${incoming.url} ${incoming.headers.host} ${body}`),
        );
      };
    await peer('198.51.100.1:2380', echo('one'));
    await peer('198.51.100.2:2380', echo('two'));
    const first = await responseTo('http://198.51.100.1:2380/raft?a=1', 'hello');
    const { localPort } = first.socket;
    assert.equal(await text(first), 'one POST /raft?a=1 198.51.100.1:2380 hello');
    const second = await responseTo('http://198.51.100.2:2380/version');
    assert.equal(second.socket.localPort, localPort);
    assert.equal(await text(second), 'two GET /version 198.51.100.2:2380 ');
  });

  it('refuses a host to which there is no link', async () => {
    const response = await responseTo('http://198.51.100.9:2380/version');
    assert.equal(response.statusCode, 502);
    await text(response);
  });

  it('streams response chunks as they arrive', async () => {
    let writeChunk: (part: string) => void = () => assert.fail('no request arrived');
    await peer('stream:1', (_incoming, reply) => {
      reply.flushHeaders();
      writeChunk = (part) => reply.write(part);
    });
    const response = await responseTo('http://stream:1/raft/stream/message/1');
    for (const part of ['first', 'second']) {
      writeChunk(part);
      const [seen] = (await once(response, 'data')) as [Buffer];
      assert.equal(String(seen), part);
    }
    response.destroy();
  });

  it('resets the connection instead of responding if the link refuses', async () => {
    const gone = createTcpServer();
    routes.set('gone:1', await listening(gone));
    gone.close();
    await once(gone, 'close');
    const [error] = (await once(send('http://gone:1/raft', 'x'), 'error')) as [Error];
    assert.match(error.message, /ECONNRESET|socket hang up/);
  });

  it('aborts a streaming response if the link is reset', async () => {
    await peer('breaks:1', (incoming, reply) => {
      reply.write('part');
      setTimeout(() => incoming.socket.resetAndDestroy(), 20);
    });
    const response = await responseTo('http://breaks:1/raft/stream/message/1');
    await assert.rejects(text(response), /aborted|ECONNRESET/);
    assert.equal(response.complete, false);
  });

  it('half-closes the link when the client disconnects, and drains it', async () => {
    let received = '';
    let ended = false;
    const upstream = createTcpServer({ allowHalfOpen: true }, (socket) => {
      socket.on('data', (part) => {
        received += String(part);
      });
      socket.on('end', () => {
        ended = true;
        // If the forwarder stopped reading, these writes would cause a reset.
        socket.write('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nlater\r\n', () =>
          setTimeout(() => socket.end('0\r\n\r\n'), 20),
        );
      });
      socket.on('error', () => assert.fail('the link was reset'));
    });
    routes.set('half:1', await listening(upstream));
    const closed = once(upstream, 'connection').then(([socket]) => once(socket as never, 'close'));
    const outgoing = send('http://half:1/raft/stream/message/1');
    outgoing.on('error', () => undefined);
    while (!received.includes('\r\n\r\n')) await delay(2);
    outgoing.destroy();
    await closed;
    assert.ok(ended);
    upstream.close();
  });
});
