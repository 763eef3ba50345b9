/**
 * Starts a Toxiproxy, prints its pid and URL, and waits to be killed. Arguments: server kind, log
 * file.
 */

import { startToxiproxy } from '#src/cluster/toxiproxy/discover';

const prefer = process.argv[2] === 'real' ? 'real' : 'embedded';
const server = await startToxiproxy({ prefer, url: '', logFile: process.argv[3] });
process.stdout.write(`${JSON.stringify({ pid: server.pid, url: server.url })}\n`);
setInterval(() => {}, 1000);
