/** The HTML report of a scenario: a message sequence diagram that can be stepped through. */

import { renderPage } from '../kit/html.ts';
import type { PlayedScenario } from './types.ts';

/** All data is rendered as text, never as markup. */
export const renderScenario = (played: PlayedScenario): string =>
  renderPage({
    viewer: 'scenario',
    title: played.title,
    heading: played.title,
    sentence: played.about,
    elsewhere: 'the output that dissent scenario prints',
    data: new TextEncoder().encode(JSON.stringify(played)),
  });
