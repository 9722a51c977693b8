/**
 * Renders a report's buttons that download the history and the spec, and a command that exports the whole history. The
 * page may hold only a sample of the operations. Its script shows the history's button only if that sample gets the
 * same verdict, and hides the command if nothing is missing.
 */

import { html, type Markup } from '../escape.ts';
import { renderCopyableCommand, renderParagraph } from '../parts.ts';
import type { TrialData } from './trial-data.ts';

export function renderDownloads(data: TrialData): Markup {
  const { trial, verdict, operations } = data;
  const historyButton =
    operations.length === 0 ? null : html`<button type="button" data-download="history" hidden></button>`;
  const specButton =
    trial.spec === null ? null : html`<button type="button" data-download="spec">Download the spec (JSON)</button>`;
  const isInvisibleToClients =
    verdict.anomalies.length > 0 && verdict.anomalies.every(({ violation }) => violation !== 'linearizability');
  const caveat = isInvisibleToClients
    ? 'A history holds only what clients saw. This anomaly is not in their answers, so the history may pass.'
    : null;
  return html`<p class="downloads js-only">${historyButton}${specButton}</p>
${historyButton && html`<div id="whole-history">${renderExportHelp(data)}</div>${renderParagraph(caveat, 'note')}`}`;
}

function renderExportHelp({ trial, repeat: suggestedCommands, exportCommand }: TrialData): Markup | null {
  // Only an imported history has no workload.
  if (trial.workload === null)
    return renderParagraph('To check the whole history again, use the original file.', 'note');
  const checkCommand = suggestedCommands.find(({ name }) => name === 'check')?.command;
  const introduction =
    checkCommand === undefined ? 'To export the whole history:' : 'To export the whole history and check it:';
  const commandLine = checkCommand ?? exportCommand;
  if (commandLine === undefined) return null;
  return html`${renderParagraph(introduction, 'note')}<p>${renderCopyableCommand(commandLine, 'export the history')}</p>`;
}
