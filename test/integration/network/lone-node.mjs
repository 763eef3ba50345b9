/** A key-value node that replicates nothing. It listens on its peer port and dials the addresses that it is given. */

import { connect } from 'node:net';

// An import would also load undici, which doubles the cost of a start.
const { createServer } = process.getBuiltinModule('node:http');

const [host, port, peerPort, ...peers] = process.argv.slice(2);
const values = new Map();

async function serve(request, response) {
  if (request.method === 'PUT') values.set(request.url, (await request.toArray()).join(''));
  response.end(values.get(request.url) ?? 'null');
}

createServer(serve).listen(Number(port), host);
if (peerPort !== 'none') createServer(serve).listen(Number(peerPort), host);
setInterval(() => {
  for (const peer of peers) {
    const [peerHost, at] = peer.split(':');
    connect(Number(at), peerHost)
      .on('error', () => {})
      .resume()
      .end('GET /ping HTTP/1.0\r\n\r\n');
  }
}, 200);
