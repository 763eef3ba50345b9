/** A command that can be copied with one click. */

import { h } from './dom.ts';

/** How long the button shows its confirmation, ms. */
const confirmationMs = 1500;

/** If the browser denies access to the clipboard, the command is selected instead. */
export function copyable(command: string): HTMLElement {
  const code = h('code', {}, command);
  const button = h('button', { type: 'button', class: 'quiet' }, 'Copy');
  const say = (word: string): void => {
    button.textContent = word;
    setTimeout(() => {
      button.textContent = 'Copy';
    }, confirmationMs);
  };
  button.addEventListener('click', () => {
    navigator.clipboard.writeText(command).then(
      () => say('Copied'),
      () => {
        getSelection()?.selectAllChildren(code);
        say('Selected');
      },
    );
  });
  return h('span', { class: 'copyable' }, code, ' ', button);
}
