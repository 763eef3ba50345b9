/** Entry point of the script inside the page of a store. */

import { loadJson } from '../../kit/viewer/load.ts';
import { showPage } from '../../kit/viewer/show-page.ts';
import type { StorePageData } from '../types.ts';
import { bugsSection } from './bugs.ts';
import { entriesSection, unrecognizedSection } from './entries.ts';
import { storeHeader, storeHelp } from './top.ts';
import { trendsSection } from './trends.ts';

const page = (data: StorePageData): readonly HTMLElement[] =>
  [
    storeHeader(data),
    bugsSection(data),
    trendsSection(data),
    entriesSection(data),
    unrecognizedSection(data),
    storeHelp(),
  ].filter((part) => part !== null);

showPage(async (main) => {
  main.replaceChildren(...page(await loadJson<StorePageData>()));
}, '`dissent store` lists the same entries.');
