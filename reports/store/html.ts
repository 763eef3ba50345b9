/** The self-contained index page of a results directory (store). */

import { renderPage } from '../kit/html.ts';
import { storeSentence, storeWord } from './text.ts';
import type { StorePageData } from './types.ts';

/** All data is rendered as text, never as markup. */
export function renderStoreHtml(data: StorePageData): string {
  const { word } = storeWord(data);
  return renderPage({
    viewer: 'store',
    title: `${word} ${data.store}`,
    heading: word,
    sentence: storeSentence(data),
    elsewhere: 'the run folders of the store; `dissent store` lists them',
    data: new TextEncoder().encode(JSON.stringify(data)),
  });
}
