/** The page of the playground: a simulated cluster that runs in it, or a recorded one. */

import { renderPage } from '../../reports/kit/html.ts';
import type { PlaygroundData } from './data.ts';

export const renderPlayground = (data: PlaygroundData): string =>
  renderPage({
    viewer: 'playground',
    title: data.title,
    heading: data.title,
    sentence: 'A simulated cluster.',
    elsewhere: 'the output that dissent hunt prints',
    data: new TextEncoder().encode(JSON.stringify(data)),
  });
