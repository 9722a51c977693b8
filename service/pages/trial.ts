/** A trial's page. It shows a live view while the trial runs, and the report afterwards. */

import type { TrialRow } from '../../history/store/stored-trial.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderCollapsed, renderFacts, renderList, renderParagraph } from '../../reports/parts.ts';
import { appendTestedSystem, describeTrialSystem, formatSystemLabel } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { truncate } from '../../reports/wording.ts';
import { historySourceOf, isImportedHistory } from '../../trial/imported/history-source.ts';
import { isReplTrial } from '../../trial/repl/record.ts';
import { progressJson } from '../api/schemas.ts';
import type { Job } from '../queue/jobs.ts';
import { notesOf } from '../queue/tasks.ts';
import type { TrialService } from '../trial-service.ts';
import { action, navigation, nightLink, outcome, type Page, trialLink, when } from './layout.ts';

const NOTES_SHOWN = 20;

/** Whether the trial's page should show its report. It does once the trial is finished and has no active job. */
export function isReported(trialService: TrialService, id: string): boolean {
  const row = trialService.trial(id);
  return row.state === 'finished' && trialService.hasReport(row) && trialService.activeJob(id) === null;
}

/** Renders the navigation bar above a report. The bar has no icon, because reports are not allowed to load images. */
export function reportBar(trialService: TrialService, id: string, readOnly: boolean): Markup {
  const manage = html`<a class="manage" href="/trials/${id}/manage">${readOnly ? 'Download' : 'Rerun, download …'}</a>`;
  const night = trialService.nightOf(id);
  return navigation('/trials', readOnly, null, html`${night && nightLink(night.id)}${manage}`);
}

/** Actions for a trial that has a report. */
export function managePage(trialService: TrialService, id: string): Page {
  const row = trialService.trial(id);
  const body = html`<h1>${trialLink(id)}</h1>
<p>${outcome(row.outcome, row.state)}${appendTestedSystem('', describeTrialSystem(row))}</p>
${actions(row, null, trialService.hasReport(row))}`;
  return { title: id, under: '/trials', body };
}

export async function trialPage(trialService: TrialService, id: string): Promise<Page> {
  const row = trialService.trial(id);
  const job = trialService.parts.jobs.ofTrial(id);
  const busy = trialService.activeJob(id);
  const sentence = (await trialService.sentence(row))?.body ?? null;
  const bugs = trialService.parts.listing.line(id)?.bugs ?? [];
  const body = html`${head(row, bugs, sentence, busy === null ? (job?.error ?? null) : null)}
${job === null ? null : renderList(notesOf(job.task), 'reading')}
${busy === null ? null : livePanel(trialService, busy)}
${actions(row, busy, trialService.hasReport(row))}
${spec(row)}`;
  return { title: id, under: '/trials', body };
}

/** `failure` is the error of the trial's last job, if no job is active. */
function head(row: TrialRow, bugs: readonly string[], sentence: string | null, failure: string | null): Markup {
  const source = historySourceOf(row);
  const timeless = source?.notation?.traits?.timeless === true;
  const what = [formatSystemLabel(row.system, row.provenance.systemName), row.world, row.workload]
    .filter((part) => part !== null)
    .join(' · ');
  const told =
    sentence ??
    (row.state === 'running'
      ? 'This trial is running.'
      : source === null
        ? 'The recording of this trial was cut short. You can still judge the part that was recorded.'
        : failure === null
          ? 'This history has not been judged yet.'
          : `This history could not be judged: ${truncate(failure, 600)}`);
  const notes = (source?.notes ?? []).slice(0, NOTES_SHOWN).map((note) => truncate(note, 600));
  const about = renderFacts(
    [
      ['Trial', row.id],
      ['File', source && truncate(source.history, 60)],
      ['System', what],
      [bugs.length === 1 ? 'Planted bug' : 'Planted bugs', bugs.join(', ')],
      ['Seed', row.seed],
      ['Started (UTC)', when(row.startedAt)],
      ['Lasted', timeless || row.durationNs === null ? null : formatDuration(row.durationNs)],
    ],
    'facts',
  );
  return html`<header class="verdict ${row.outcome ?? 'none'}"><div class="verdict-line">${outcome(row.outcome, row.state)}</div>
<h1>${appendTestedSystem(told, describeTrialSystem(row))}</h1>${renderList(notes, 'reading')}${about}</header>`;
}

/** Renders the job's current state. The browser script then replays its events from the start. */
export function livePanel(trialService: TrialService, job: Job): Markup {
  const { events } = trialService.parts;
  const [first] = events.after(0, { job: job.number }, 1);
  const seen = first === undefined ? events.range().newest : first.id - 1;
  const progress = job.progress === null ? null : progressJson(job.progress);
  const live = (name: string, text: string | number): Markup => html`<span data-live="${name}">${text}</span>`;
  const phase = progress === null || progress.phase === 'ordeal' ? '' : progress.phase;
  const counters = renderFacts(
    [
      ...(['ok', 'fail', 'info'] as const).map((name) => [name, live(name, progress?.[name] ?? '–')] as const),
      ['per second', live('rate', '–')],
      ['leader', live('leader', progress?.leader ?? '–')],
    ],
    'facts',
  );
  const roles = Object.entries(progress?.roles ?? {}).map(
    ([node, role]) => html`<li class="role ${role}"><b>${node}</b> ${role}</li>`,
  );
  return html`<section class="live" id="live" data-job="${job.number}" data-after="${seen}" aria-labelledby="live-title"><h2 id="live-title">Live</h2>
<p class="live-violation" role="alert" data-live="violation">${events.violationOf(job.number)}</p>
<p class="live-state" role="status"><b data-live="state">${job.state}</b> ${live('phase', phase)}
${live('elapsed', progress === null ? '' : formatDuration(progress.elapsedMs * 1e6))}</p>
${counters}
<ul class="roles" data-live="roles" aria-label="Roles of the nodes">${roles}</ul>
<p>Faults now: ${live('faults', progress?.faults.join('; ') || 'none')}</p>
<div class="chart-box js-only"><canvas data-live="chart" role="img" aria-label="Operations per second while the trial runs"></canvas></div>
<noscript><p class="note">Without JavaScript, reload this page to update it.</p></noscript></section>`;
}

function actions(row: TrialRow, busy: Job | null, report: boolean): Markup {
  const path = `/trials/${row.id}`;
  const buttons: Markup[] = [];
  if (busy !== null)
    buttons.push(action(`/queue/${busy.number}/cancel`, busy.state === 'running' ? 'End it now' : 'Cancel'));
  if (row.state !== 'running' && busy === null) {
    buttons.push(action(`${path}/judge`, row.verdict === null || !report ? 'Judge what was recorded' : 'Judge again'));
    if (!isImportedHistory(row) && !isReplTrial(row)) buttons.push(action(`${path}/again`, 'Run again'));
  }
  const links = [
    ...(row.verdict === null
      ? []
      : [
          html`<a href="/api/v1/trials/${row.id}/bundle" download>bundle</a>`,
          html`<a href="/api/v1/trials/${row.id}/verdict">verdict (JSON)</a>`,
        ]),
    html`<a href="/api/v1/trials/${row.id}/operations">operations (JSON)</a>`,
    html`<a href="/compare?t=${row.id}">compare with …</a>`,
  ];
  const removal = [
    renderParagraph('This also deletes all of the trial’s recorded data.'),
    action(`${path}/delete`, `Delete ${row.id}`, null, 'danger'),
  ];
  return html`<section class="actions" aria-label="Actions"><div class="buttons">${buttons}</div>
${renderParagraph(
  links.map((link, at) => [at === 0 ? '' : ' · ', link]),
  'links',
)}
${row.state === 'running' || busy !== null ? null : renderCollapsed('Delete', removal, 'remove')}</section>`;
}

function spec(row: TrialRow): Markup {
  const text = html`<pre tabindex="0">${JSON.stringify(row.spec, null, 2)}</pre>`;
  return html`<section>${renderCollapsed(isImportedHistory(row) ? 'Where it came from' : 'The spec', text, 'spec')}</section>`;
}
