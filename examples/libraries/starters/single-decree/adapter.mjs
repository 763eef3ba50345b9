// A server that decides one value. See docs/single-decree.md in Dissent's manual.

const address = ({ host, port }) => `${host}:${port}`;

export default {
  name: 'mine',
  world: 'sim',
  repros: 'repros',
  // TODO: the server and its arguments. `number` is 1 for n1, and `dir` is its data directory.
  command: ({ number, dir, listen, peers }) => [
    './server',
    String(number),
    dir,
    address(listen.client),
    address(listen.peer),
    ...Object.values(peers).map(address),
  ],
  cwd: ({ dir }) => dir,
  // If it reads variables: env: ({ number }) => ({ ID: String(number) }),
  // If its addresses are fixed: listen: { client: [3001, 3002, 3003], peer: [8001, 8002, 8003] },
  // If it stores nothing: excludeFaults: ['kill'],
  leaderless: true,
  tolerates: 'minority',
  workloads: ['consensus'],
  // The server has no keys, so all proposals of a test go to one.
  defaults: { workloadOptions: { consensus: { activeKeys: 1, proposalsPerKey: 1_000_000 } } },
  connect(server) {
    const closing = new AbortController();
    return {
      // TODO: propose the value, and return the chosen one. Any error is indeterminate.
      async decide(_key, value) {
        const request = { method: 'POST', body: JSON.stringify(value), signal: closing.signal };
        const response = await fetch(`http://${address(server)}/`, request);
        const text = await response.text();
        if (!response.ok) throw new Error(text);
        return JSON.parse(text);
      },
      close: () => closing.abort(),
    };
  },
};
