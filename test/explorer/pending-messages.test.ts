import assert from 'node:assert/strict';
import { PendingMessages } from '#src/adapter/stepped/explorer/pending-messages';
import { profileOf } from '#src/adapter/stepped/explorer/profile';
import { Rng } from '#src/adapter/stepped/explorer/rng';
import { scripted, send } from './set-up.ts';

describe('a message that a later one has overtaken', () => {
  function isOffered(links) {
    const { state, act, emit } = scripted({ episode: { links } });
    emit(send('n1', 'n2', 1), send('n1', 'n2', 2));
    const [first, { by, nth, shape }] = state.outbox;
    act({ do: 'deliver', node: 'n2', from: 'n1', by, nth, shape });
    const messages = new PendingMessages(state, profileOf(state.setup, 1), new Rng(1));
    messages.areFaultsSuspended = true;
    messages.post(first);
    return messages.take() === first;
  }

  // Its delivery would take the latest message of the same shape, and so lose those before that.
  it('is offered again only as a datagram', () => {
    assert.deepEqual(['datagram', 'fifo'].map(isOffered), [true, false]);
  });
});
