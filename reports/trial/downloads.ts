/**
 * Offers the history and the spec. The page's script shows the history's button only if the file keeps its verdict, and
 * hides the command if the file is also complete.
 */

import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { html, type Markup } from '../escape.ts';
import { command, paragraph } from '../parts.ts';
import type { TrialData } from './trial-data.ts';

export function downloads(data: TrialData): Markup {
  const { trial, verdict, operations } = data;
  const history = operations.length === 0 ? null : html`<button type="button" data-download="history" hidden></button>`;
  const spec =
    trial.spec === null ? null : html`<button type="button" data-download="spec">Download the spec (JSON)</button>`;
  const isOfNodes =
    verdict.anomalies.length > 0 && verdict.anomalies.every(({ violation }) => violation !== 'linearizability');
  const caveat = isOfNodes
    ? 'A history holds only what clients saw. This anomaly is not in their answers, so the history may pass.'
    : null;
  return html`<p class="downloads js-only">${history}${spec}</p>
${history && html`<div id="whole-history">${wholeHistory(data)}</div>${paragraph(caveat, 'note')}`}`;
}

function wholeHistory({ trial, repeat }: TrialData): Markup | null {
  if (trial.workload === null) return paragraph('To check the whole history again, use the original file.', 'note');
  const check = repeat.find(({ name }) => name === 'check')?.command;
  const [words, text] =
    check === undefined
      ? ['To export the whole history (if you have the trial as a bundle, run “ordeal import” on it first):', null]
      : ['To export the whole history and check it:', check];
  const line = text ?? `${ordealCommand('export', trial.id)} > history.ndjson`;
  return html`${paragraph(words, 'note')}<p>${command(line, 'export the history')}</p>`;
}
