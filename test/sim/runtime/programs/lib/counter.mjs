// oxlint-disable-next-line import/no-cycle -- the loader must handle cycles
import { describe } from './cycle.mjs';

export let count = 0;
export const increment = () => ++count;
export default function name() {
  return `counter, ${describe()}`;
}
console.log('counter loaded');
