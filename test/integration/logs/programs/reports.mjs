const [, , what] = process.argv;
const fail = async () => {
  throw new RangeError('no entry');
};
if (what === 'rejection') void fail();
if (what === 'handled') fail().catch(console.error);
if (what === 'memory') for (const all = []; ;) all.push(Array(1e5).fill(0));
