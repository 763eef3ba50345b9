/** Prepares a page for paper, on which nothing can be opened and the background is white. */

/** These would add many pages: the fields of each message, the charts of each round, the help. */
const staysCollapsed = '.seq details, .round, #help details, [data-name="words"]';

export function prepareForPrinting(): void {
  let opened: HTMLDetailsElement[] = [];
  addEventListener('beforeprint', () => {
    document.documentElement.classList.add('paper');
    opened = [...document.querySelectorAll('details')].filter(
      (one) => !one.open && !one.matches(staysCollapsed),
    );
    for (const one of opened) {
      one.open = true;
      // Some build their content on this event, which the browser would send only after printing.
      one.dispatchEvent(new Event('toggle'));
    }
  });
  addEventListener('afterprint', () => {
    document.documentElement.classList.remove('paper');
    for (const one of opened) one.open = false;
  });
}
