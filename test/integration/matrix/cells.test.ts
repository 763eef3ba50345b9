import { describeCells } from './cells.ts';

describe('the matrix on real processes,', () => describeCells('real'));
