/**
 * Draws nights as a strip, oldest first: each has its outcome's colour and icon, and its number of distinct failures.
 */

import { html, type Markup } from '../escape.ts';
import { outcomeBadge } from '../outcome-badge.ts';
import { plural } from '../wording.ts';
import type { NightMark } from './trends.ts';

/** `addressOf` gives a night's page, if the reader has one. */
export function nightStrip(marks: readonly NightMark[], addressOf: (night: string) => string | null): Markup {
  const cells = marks.map(({ night, outcome, failures }) => {
    const words = `${night}: ${outcome}, ${plural(failures, 'distinct failure')}`;
    const content = html`${outcomeBadge(outcome)}<b>${failures}</b><span class="day">${night.slice(5)}</span>`;
    const address = addressOf(night);
    return html`<li class="sign ${outcome}" title="${words}">${address === null ? content : html`<a href="${address}">${content}</a>`}</li>`;
  });
  return html`<figure class="strip"><figcaption>Outcome and number of distinct failures, oldest night first</figcaption><ol>${cells}</ol></figure>`;
}
