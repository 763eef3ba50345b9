/**
 * The CPU time of the simulated test on each shipped server's page, as a whole command: two
 * executions, the checkers and the report. The servers must be installed.
 *
 *     npm run bench -- sim-servers [SERVER...]
 */

import { servers, simulateServer } from './sim-cost/servers.ts';

const named = process.argv.slice(2);
for (const server of named.length > 0 ? named : servers) {
  const { cpuSeconds, exitCode, stdout, stderr } = await simulateServer(server);
  console.log(`${server}: ${cpuSeconds.toFixed(0)} CPU s, exit code ${exitCode}`);
  if (exitCode !== 0) console.log(stdout + stderr);
}
