// oxlint-disable-next-line import/no-cycle -- the loader must handle cycles
import { count } from './counter.mjs';

export const describe = () => `count is ${count}`;
