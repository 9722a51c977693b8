/** Shows a form's mistakes above it, and marks their fields. */

import { html, type Markup } from '../../reports/escape.ts';

export interface Mistake {
  /** The name of the form's field. Null if no single field is wrong. */
  readonly field: string | null;
  readonly message: string;
}

export function renderMistakes(mistakes: readonly Mistake[]): Markup | null {
  if (mistakes.length === 0) return null;
  return html`<div class="error" id="mistakes" role="alert">${mistakes.map(({ message }) => html`<p>${message}</p>`)}</div>`;
}

/** The attributes of a field: its name, and a mark if it has a mistake. */
export function renderFieldName(name: string, mistakes: readonly Mistake[]): Markup {
  const isWrong = mistakes.some(({ field }) => field === name);
  return html`name="${name}"${isWrong ? html` aria-invalid="true" aria-describedby="mistakes" autofocus` : null}`;
}
