#!/usr/bin/env node
// A Maelstrom counter on one node. It keeps a file in the directory that a variable names, or else in its working directory.
import { appendFileSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

process.chdir(process.argv[3]);
const file = `${process.env[process.argv[2]] ?? '.'}/counter`;
appendFileSync(file, '', { flush: true });
let value = readFileSync(file).length;

for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'add') {
    appendFileSync(file, 'x'.repeat(body.delta), { flush: true });
    value += body.delta;
  }
  const response = {
    type: `${body.type}_ok`,
    in_reply_to: body.msg_id,
    ...(body.type === 'read' && { value }),
  };
  console.log(JSON.stringify({ src: dest, dest: src, body: response }));
}
