/**
 * Renders recent nightly runs as a strip of cells, oldest first. Each shows its outcome and its number of distinct
 * failures.
 */

import { pluralize } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { renderOutcomeBadge } from '../outcome-badge.ts';
import type { OutcomeStripCell } from './trends.ts';

/** `urlOf` maps a run's id to its page, or to null if the reader cannot reach it. */
export function renderOutcomeStrip(runs: readonly OutcomeStripCell[], urlOf: (runId: string) => string | null): Markup {
  const cells = runs.map(({ night: runId, outcome, failures }) => {
    const tooltip = `${runId}: ${outcome}, ${pluralize(failures, 'distinct failure')}`;
    const content = html`${renderOutcomeBadge(outcome)}<b>${failures}</b><span class="day">${runId.slice('YYYY-'.length)}</span>`;
    const url = urlOf(runId);
    return html`<li class="sign ${outcome}" title="${tooltip}">${url === null ? content : html`<a href="${url}">${content}</a>`}</li>`;
  });
  return html`<figure class="strip"><figcaption>Outcome and number of distinct failures, oldest first</figcaption><ol>${cells}</ol></figure>`;
}
