/** Words the gaps of a pass, and renders them for a trial's report and a nightly run's page. */

import { type Gap, rankGaps } from '../history/gaps/gap.ts';
import { html, type Markup } from './escape.ts';
import { renderCollapsed, renderList } from './parts.ts';
import { capitalize } from './wording.ts';

/** "No node restarted. Add the fault kill." */
export const describeGap = ({ text, remedy }: Gap): string =>
  [text, remedy].flatMap((sentence) => (sentence === '' ? [] : `${capitalize(sentence)}.`)).join(' ');

/** Commands and keys stand between backticks. */
const renderGap = (gap: Gap): Markup =>
  html`${describeGap(gap)
    .split(/`([^`]+)`/)
    .map((part, position) => (position % 2 === 1 ? html`<code>${part}</code>` : part))}`;

/** The most important ones are open, and the rest is folded, together with `details`. */
export function renderRankedGaps(gaps: readonly Gap[], details: readonly string[] = []): Markup | null {
  const { shown, rest } = rankGaps(gaps);
  if (shown.length === 0) return null;
  const fold = renderCollapsed(
    rest.length > 0 ? `${rest.length} more` : 'Details',
    renderList([...rest.map(renderGap), ...details]),
  );
  return html`<div class="gaps"><b>Not tested:</b> ${renderList(shown.map(renderGap))}${fold}</div>`;
}
