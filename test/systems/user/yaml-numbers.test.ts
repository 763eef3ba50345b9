import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { valuesIn } from '#src/adapter/yaml/placeholders';
import { dialOf } from '#src/adapter/yaml/requests';

describe('a placeholder in a structured body', () => {
  const echo = createServer((request, response) => request.pipe(response));
  before(() => once(echo.listen(0, '127.0.0.1'), 'listening'));
  after(() => echo.close().closeAllConnections());

  async function sent(body, id) {
    const request = { POST: '/', body };
    const address = { host: '127.0.0.1', port: echo.address().port };
    const channel = await dialOf({}, undefined)(address, request);
    return (await channel.send(request, valuesIn({ id }))).text;
  }

  it('is a string, unless it stands alone with the filter `number`', async () => {
    const body = { a: '{id}', b: ['{id|number}'], c: 'n{id|number}', '{id|number}': 1 };
    assert.equal(await sent(body, '2'), '{"2":1,"a":"2","b":[2],"c":"n2"}');
  });

  it('keeps every digit of a number, and refuses anything else', async () => {
    for (const id of ['18446744073709551615', '-0.5'])
      assert.equal(await sent(['{id|number}'], id), `[${id}]`);
    for (const id of ['n1', '', '1e999'])
      await assert.rejects(sent(['{id|number}'], id), /not a number/);
  });
});
