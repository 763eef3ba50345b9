// A library that the test plays through stdin and stdout; see ../own-sockets.test.ts.
import { createInterface } from 'node:readline';
import { Refused, Replica } from '../../../../sdk/typescript/dissent-server.ts';

const replica = new Replica();
replica.serve(async (command) => {
  console.log(command);
  if (command.endsWith('/refuse')) throw new Refused();
  if (command.endsWith('/fail')) throw new Error('lost\nleadership');
  if (command.endsWith('/block')) await new Promise(() => {});
});
for await (const line of createInterface({ input: process.stdin })) {
  const [call, text] = line.split(' ');
  replica[call](call === 'apply' ? Buffer.from(text).toJSON() : text, 3);
  console.log(replica.snapshot());
}
