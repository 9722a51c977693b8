/** Renders the steps of a trial's script, with a button that copies them. */

import { html, type Markup } from '../escape.ts';
import { renderSection } from '../parts.ts';
import { formatScriptSteps } from './script-steps.ts';
import type { TrialData } from './trial-data.ts';

const STEPS_MAX = 300;

export function renderScriptSection(data: TrialData): Markup | null {
  const lines = formatScriptSteps(data, STEPS_MAX);
  if (lines.length === 0) return null;
  const button = html`<button type="button" class="copy" data-copy="${lines.join('\n')}">Copy the steps</button>`;
  return renderSection(
    'Steps to reproduce',
    [html`<pre class="script">${lines.map((line) => html`<span>${`${line}\n`}</span>`)}</pre>`, button],
    'script',
  );
}
