import { describeCells } from '../cells.ts';

describe('the matrix in simulation,', () => describeCells('sim'));
