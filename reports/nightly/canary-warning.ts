/**
 * The warning for a nightly run without a canary. A canary is a known bug that the run must catch; without one, a pass
 * may come from a checker that has stopped working.
 */

import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { html, type Markup } from '../escape.ts';
import { renderParagraph } from '../parts.ts';

export const NO_CANARY_WARNING =
  'No canary ran, so nothing shows that the checker works. To run one, add this line to the configuration:';
export const CANARY_SETTING = 'canaries: [{ bug: follower-read }]';

export function renderCanaryWarning({ items }: NightlyRun): Markup | null {
  if (items.some(({ kind }) => kind === 'canary')) return null;
  return renderParagraph(html`<b>Warning:</b> ${NO_CANARY_WARNING} <code>${CANARY_SETTING}</code>`, 'no-canary');
}
