import assert from 'node:assert/strict';
import { Dice } from '#src/adapter/stepped/explorer/dice';
import { Mail } from '#src/adapter/stepped/explorer/mail';
import { drawProfile } from '#src/adapter/stepped/explorer/profile';
import { scripted, send } from './set-up.ts';

describe('a message that a later one has overtaken', () => {
  function isOffered(links) {
    const { world, act, emit } = scripted({ episode: { links } });
    emit(send('n1', 'n2', 1), send('n1', 'n2', 2));
    const [first, { by, nth, shape }] = world.outbox;
    act({ do: 'deliver', node: 'n2', from: 'n1', by, nth, shape });
    const mail = new Mail(world, drawProfile(world.setup, 1), new Dice(1));
    mail.isEased = true;
    mail.post(first);
    return mail.take() === first;
  }

  // Its delivery would take the latest message of the same shape, and so lose those before that.
  it('is offered again only as a datagram', () => {
    assert.deepEqual(['datagram', 'fifo'].map(isOffered), [true, false]);
  });
});
