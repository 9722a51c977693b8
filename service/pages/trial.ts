/** A trial's page. It shows a live view while the trial runs, and the report afterwards. */

import type { TrialRow } from '../../history/store/stored-trial.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { shortened } from '../../reports/wording.ts';
import { historySourceOf, isImportedHistory } from '../../trial/imported/history-source.ts';
import { progressJson } from '../api/schemas.ts';
import type { Job } from '../queue/jobs.ts';
import type { TrialService } from '../trial-service.ts';
import { action, navigation, outcome, type Page, seconds, trialLink, when } from './layout.ts';

const NOTES_SHOWN = 20;

/** Whether the trial's page should show its report. It does once the trial is finished and has no active job. */
export function isReported(trialService: TrialService, id: string): boolean {
  const row = trialService.trial(id);
  const job = trialService.parts.jobs.ofTrial(id);
  return (
    row.state === 'finished' && trialService.hasReport(row) && job?.state !== 'running' && job?.state !== 'waiting'
  );
}

/** Renders the navigation bar above a report. The bar has no icon, because reports are not allowed to load images. */
export function reportBar(id: string, readOnly: boolean): Markup {
  const manage = html`<a class="manage" href="/trials/${id}/manage">${readOnly ? 'Download' : 'Run again, download, delete …'}</a>`;
  return navigation('/trials', readOnly, null, manage);
}

/** Actions for a trial that has a report. */
export function managePage(trialService: TrialService, id: string): Page {
  const row = trialService.trial(id);
  const body = html`<h1>${trialLink(id)}</h1><p>${outcome(row.outcome, row.state)}</p>${actions(row, null, trialService.hasReport(row))}`;
  return { title: id, under: '/trials', body };
}

export async function trialPage(trialService: TrialService, id: string): Promise<Page> {
  const row = trialService.trial(id);
  const job = trialService.parts.jobs.ofTrial(id);
  const busy = job !== null && (job.state === 'running' || job.state === 'waiting') ? job : null;
  const sentence = (await trialService.sentence(row))?.body ?? null;
  const body = html`${head(row, trialService.parts.listing.line(id)?.bugs ?? [], sentence, busy === null ? (job?.error ?? null) : null)}
${busy === null ? null : livePanel(trialService, busy)}
${actions(row, busy, trialService.hasReport(row))}
${spec(row)}`;
  return { title: id, under: '/trials', body };
}

/** `failure` is the error of the trial's last job, if no job is active. */
function head(row: TrialRow, bugs: readonly string[], sentence: string | null, failure: string | null): Markup {
  const source = historySourceOf(row);
  const timeless = source?.notation?.traits?.timeless === true;
  const what = [row.system, row.world, row.workload].filter((part) => part !== null).join(' · ');
  const item = (name: string, text: string | Markup): Markup => html`<div><dt>${name}</dt><dd>${text}</dd></div>`;
  const told =
    sentence ??
    (row.state === 'running'
      ? 'This trial is running.'
      : source === null
        ? 'The recording of this trial was cut short. You can still judge the part that was recorded.'
        : failure === null
          ? 'This history has not been judged yet.'
          : `This history could not be judged: ${shortened(failure, 600)}`);
  return html`<header class="verdict ${row.outcome ?? 'none'}"><div class="verdict-line">${outcome(row.outcome, row.state)}</div>
<h1>${told}</h1>
${source === null || source.notes.length === 0 ? null : html`<ul class="reading" aria-label="How the file was read">${source.notes.slice(0, NOTES_SHOWN).map((note) => html`<li>${shortened(note, 600)}</li>`)}</ul>`}
<dl class="facts">${item('Trial', row.id)}${source === null ? null : item('File', shortened(source.history, 60))}${what === '' ? null : item('System', what)}${bugs.length === 0 ? null : item(bugs.length === 1 ? 'Planted bug' : 'Planted bugs', bugs.join(', '))}${row.seed === null ? null : item('Seed', String(row.seed))}${item('Started (UTC)', when(row.startedAt))}${timeless ? null : item('Lasted', seconds(row.durationNs))}</dl></header>`;
}

/** Renders the job's current state. The browser script then replays its events from the start. */
export function livePanel(trialService: TrialService, job: Job): Markup {
  const [first] = trialService.parts.events.after(0, { job: job.number }, 1);
  const seen = first === undefined ? trialService.parts.events.range().newest : first.id - 1;
  const progress = job.progress === null ? null : progressJson(job.progress);
  return html`<section class="live" id="live" data-job="${job.number}" data-after="${seen}" aria-labelledby="live-title"><h2 id="live-title">Live</h2>
<p class="live-state" role="status"><b data-live="state">${job.state}</b> <span data-live="phase">${progress === null || progress.phase === 'ordeal' ? '' : progress.phase}</span> <span data-live="elapsed">${progress === null ? '' : seconds(progress.elapsedMs * 1e6)}</span></p>
<dl class="facts"><div><dt>ok</dt><dd data-live="ok">${progress?.ok ?? '–'}</dd></div><div><dt>fail</dt><dd data-live="fail">${progress?.fail ?? '–'}</dd></div><div><dt>info</dt><dd data-live="info">${progress?.info ?? '–'}</dd></div><div><dt>per second</dt><dd data-live="rate">–</dd></div><div><dt>leader</dt><dd data-live="leader">${progress?.leader ?? '–'}</dd></div></dl>
<ul class="roles" data-live="roles" aria-label="Roles of the nodes">${progress === null ? null : Object.entries(progress.roles).map(([node, role]) => html`<li class="role ${role}"><b>${node}</b> ${role}</li>`)}</ul>
<p>Faults now: <span data-live="faults">${progress === null || progress.faults.length === 0 ? 'none' : progress.faults.join('; ')}</span></p>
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
    if (!isImportedHistory(row)) buttons.push(action(`${path}/again`, 'Run again'));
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
  const remove =
    row.state === 'running' || busy !== null
      ? null
      : html`<details class="remove"><summary>Delete</summary><p>This also deletes all of the trial’s recorded data.</p>${action(`${path}/delete`, `Delete ${row.id}`, null, 'danger')}</details>`;
  return html`<section class="actions" aria-label="Actions"><div class="buttons">${buttons}</div><p class="links">${links.map((link, i) => html`${i === 0 ? '' : ' · '}${link}`)}</p>${remove}</section>`;
}

function spec(row: TrialRow): Markup {
  return html`<section><details class="spec"><summary>${isImportedHistory(row) ? 'Where it came from' : 'The spec'}</summary><pre tabindex="0">${JSON.stringify(row.spec, null, 2)}</pre></details></section>`;
}
