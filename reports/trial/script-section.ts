/** Renders the steps of a trial's script, with a button that copies them. */

import { html, type Markup } from '../escape.ts';
import { renderSection } from '../parts.ts';
import { abridgeSteps, formatScriptSteps } from './script-steps.ts';
import type { TrialData } from './trial-data.ts';

const STEPS_MAX = 300;

export function renderScriptSection(data: TrialData): Markup | null {
  const steps = formatScriptSteps(data);
  if (steps.length === 0) return null;
  const lines = abridgeSteps(steps, STEPS_MAX);
  const button = html`<button type="button" class="copy" data-copy="${lines.join('\n')}">Copy the steps</button>`;
  return renderSection(
    'Steps to reproduce',
    [html`<pre class="script">${lines.map((line) => html`<span>${`${line}\n`}</span>`)}</pre>`, button],
    'script',
  );
}
