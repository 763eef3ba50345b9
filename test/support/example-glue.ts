/** Gives the examples the current SDK before any test copies or builds one. */

import { writeExampleGlue } from '../../tools/example-glue.ts';

export const mochaGlobalSetup = (): void => writeExampleGlue();
