/** The badge that pages show for each of a trial's five outcomes. */

import type { TrialOutcome } from '../history/trial-records.ts';
import { html, type Markup, trustMarkup } from './escape.ts';
import { capitalize } from './wording.ts';

const ICONS: { readonly [outcome in TrialOutcome]: string } = {
  pass: '<circle cx="16" cy="16" r="14"/><path d="M9.5 16.5l4.5 4.5 8.5-9.5"/>',
  violation: '<path d="M10.2 2h11.6L30 10.2v11.6L21.8 30H10.2L2 21.8V10.2z"/><path d="M11 11l10 10M21 11L11 21"/>',
  unknown:
    '<circle cx="16" cy="16" r="14" stroke-dasharray="5 3.8"/><path d="M12 12.6a4 4 0 1 1 5.6 3.7c-1.1.5-1.6 1.2-1.6 2.5M16 22.6v.3"/>',
  vacuous: '<circle cx="16" cy="16" r="14"/><path d="M6.2 25.8L25.8 6.2"/>',
  broken: '<path d="M16 3L30.5 29h-29z"/><path d="M16 12.5v8M16 24.6v.3"/>',
};

/** Shows an outcome as an icon and a word, so that it does not depend on colour. */
export function renderOutcomeBadge(outcome: TrialOutcome): Markup {
  const icon = html`<svg viewBox="0 0 32 32" aria-hidden="true">${trustMarkup(ICONS[outcome])}</svg>`;
  return html`<span class="outcome ${outcome}">${icon}${capitalize(outcome)}</span>`;
}
