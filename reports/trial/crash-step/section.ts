/** Renders the report's section on a crash: the storage calls before it, what was unsynced, and the recovery. */

import type { CallRow } from '../../../diagnosis/io/crash/fold.ts';
import type { InterruptedStep } from '../../../diagnosis/io/crash/interrupted-step.ts';
import type { NodeRun } from '../../../diagnosis/io/crash/node-crashes.ts';
import type { EventDiagnosis } from '../../../diagnosis/io/diagnose-events.ts';
import { formatNames } from '../../../history/lists.ts';
import { pluralize } from '../../../runtime/text.ts';
import { type Content, html, type Markup } from '../../escape.ts';
import { renderParagraph, renderSection } from '../../parts.ts';
import { formatDuration, formatTime } from '../../times.ts';
import { renderEventCaption } from '../messages/io/caption.ts';
import type { TrialData } from '../trial-data.ts';
import { describeCalls, describeUnsynced, findCrashWords } from './wording.ts';

const OTHER_CRASHES_MAX = 4;

export function renderCrashStep(data: TrialData, { step, focus }: EventDiagnosis): Markup | null {
  if (step === null) return null;
  const { crash, before, unsynced, recovery } = step;
  const renderRow = (row: CallRow, headline: Content): Markup => {
    const caption = renderEventCaption(data, focus, row.main, { headline, quotesSource: row === before.at(-1) });
    return html`<div class="call">${caption}</div>`;
  };
  const renderCalls = (rows: readonly CallRow[]): Markup[] => rows.map((row) => renderRow(row, describeCalls(row)));
  const unsyncedRows = unsynced.rows.map((row) => renderRow(row, describeUnsynced(step, row)));
  const parts = [
    renderPart('Before', renderCalls(before), [before.length === 0 && 'No change of a file was seen.']),
    renderPart('Unsynced', unsyncedRows, [
      unsyncedRows.length === 0 &&
        'Nothing was seen. Data in the program’s own buffers or in mapped files does not show.',
      describeOmitted(unsynced.omittedCalls),
    ]),
    renderPart('Recovery', renderCalls(recovery.rows), [
      recovery.rows.length === 0 && 'It was not seen to open a file.',
      describeOmitted(recovery.omittedCalls),
      describeFailedRecovery(crash.after),
    ]),
  ];
  const body = [
    renderParagraph(describeCrash(step), 'sightings'),
    html`<div class="sequence crash-step">${parts}</div>`,
    renderParagraph(describeLimits(step), 'sequence-key'),
  ];
  return renderSection(`The files of ${crash.node} at the ${findCrashWords(crash).noun}`, body, 'crash-step');
}

const joinSentences = (sentences: readonly (string | false)[]): string | null =>
  sentences.filter(Boolean).join(' ') || null;

const renderPart = (title: string, rows: readonly Markup[], notes: readonly (string | false)[]): Markup =>
  html`<h3>${title}</h3><div>${rows}${renderParagraph(joinSentences(notes), 'call is-log')}</div>`;

const describeOmitted = (count: number): string | false => count > 0 && `Not shown: ${pluralize(count, 'more call')}.`;

function describeFailedRecovery({ servedAt, exitedAt, wasStopped }: NodeRun): string | false {
  if (servedAt < Infinity) return false;
  if (exitedAt === Infinity) return 'It never began to serve.';
  return `It ${wasStopped ? 'stopped again' : 'exited'} at ${formatTime(exitedAt)}, before it served.`;
}

function describeCrash({ crash, damage, before }: InterruptedStep): string | null {
  const { node, at, restartedAt } = crash;
  const lastEnd = Math.max(...before.flatMap(({ calls }) => calls.at(-1)?.end?.at ?? at));
  const pause =
    before.length > 0 && lastEnd < at ? `, ${formatDuration(at - lastEnd)} after it last changed or synced a file` : '';
  return joinSentences([
    `${node} ${findCrashWords(crash).happened} at ${formatTime(at)}${pause}, and started again at ${formatTime(restartedAt)}.`,
    crash.before.servedAt === Infinity && 'It had not finished its previous start.',
    damage !== undefined && `Ordeal ${damage} its data while it was down.`,
  ]);
}

function describeLimits({ others, isComplete }: InterruptedStep): string | null {
  const names = others.map(({ node, at }) => `${node} at ${formatTime(at)}`);
  return joinSentences([
    names.length > 0 && `Other crashes that may matter: ${formatNames(names, OTHER_CRASHES_MAX)}.`,
    !isComplete && 'The record leaves out some events, so calls may be missing here.',
  ]);
}
