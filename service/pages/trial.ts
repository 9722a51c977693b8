/** A trial's page. It shows a live view while the trial runs, and the report afterwards. */

import type { TrialRow } from '../../history/store/stored-trial.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderCollapsed, renderFacts, renderList, renderParagraph } from '../../reports/parts.ts';
import { appendTestedSystem, describeTrialSystem } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { truncate } from '../../runtime/text.ts';
import { historySourceOf, isImportedHistory } from '../../trial/imported/history-source.ts';
import { isReplTrial } from '../../trial/repl/record.ts';
import { toProgressJson } from '../api/schemas.ts';
import { hasRealTimes } from '../compare.ts';
import { listFailuresShownOnlyBy } from '../failures.ts';
import type { Job } from '../queue/jobs.ts';
import { notesOf } from '../queue/tasks.ts';
import type { TrialService } from '../trial-service.ts';
import { renderFailureLink } from './failures.ts';
import {
  type Page,
  renderActionButton,
  renderNavigation,
  renderNightlyRunLink,
  renderOutcome,
  renderTimestamp,
  renderTrialLink,
  type Visitor,
} from './layout.ts';

const NOTES_SHOWN = 20;

/** Whether the trial's page should show its report. It does once the trial is finished and has no active job. */
export function shouldShowReport(trialService: TrialService, id: string): boolean {
  const row = trialService.getTrial(id);
  return row.state === 'finished' && trialService.hasReport(row) && trialService.findActiveJob(id) === null;
}

/** Renders the navigation bar above a report. The bar has no icon, because reports are not allowed to load images. */
export function renderReportNavigation(trialService: TrialService, id: string, visitor: Visitor): Markup {
  const manage = html`<a class="manage" href="/trials/${id}/manage">${visitor.readOnly ? 'Download' : 'Replay, download …'}</a>`;
  const nightlyRun = trialService.findNightlyRun(id);
  return renderNavigation(
    '/trials',
    visitor,
    null,
    html`${nightlyRun && renderNightlyRunLink(nightlyRun.id)}${manage}`,
  );
}

/** Actions for a trial that has a report. */
export function renderManagePage(trialService: TrialService, id: string): Page {
  const row = trialService.getTrial(id);
  const body = html`<h1>${renderTrialLink(id)}</h1>
<p>${renderOutcome(row.outcome, row.state)}${appendTestedSystem('', describeTrialSystem(row))}</p>
${renderActions(trialService, row, null)}`;
  return { title: id, navigationPath: '/trials', body };
}

export async function renderTrialPage(trialService: TrialService, id: string): Promise<Page> {
  const row = trialService.getTrial(id);
  const job = trialService.parts.jobs.findByTrial(id);
  const activeJob = trialService.findActiveJob(id);
  const sentence = (await trialService.describeVerdict(row))?.body ?? null;
  const bugs = trialService.parts.listing.findTrial(id)?.bugs ?? [];
  const body = html`${renderHeader(row, bugs, sentence, activeJob === null ? (job?.error ?? null) : null)}
${job === null ? null : renderList(notesOf(job.task), 'reading')}
${activeJob === null ? null : renderLivePanel(trialService, activeJob)}
${renderActions(trialService, row, activeJob)}
${renderSpec(row)}`;
  return { title: id, navigationPath: '/trials', body };
}

/** `failure` is the error of the trial's last job, if no job is active. */
function renderHeader(row: TrialRow, bugs: readonly string[], sentence: string | null, failure: string | null): Markup {
  const source = historySourceOf(row);
  const systemLabel = [describeTrialSystem(row), row.world, row.workload].filter((part) => part !== null).join(' · ');
  const headline =
    sentence ??
    (row.state === 'running'
      ? 'This trial is running.'
      : source === null
        ? 'The recording of this trial was cut short, but you can still judge the part that was recorded.'
        : failure === null
          ? 'This history has not been judged yet.'
          : `This history could not be judged: ${truncate(failure, 600)}`);
  const notes = (source?.notes ?? []).slice(0, NOTES_SHOWN).map((note) => truncate(note, 600));
  const facts = renderFacts(
    [
      ['Trial', row.id],
      ['File', source && truncate(source.history, 60)],
      ['System', systemLabel],
      [bugs.length === 1 ? 'Planted bug' : 'Planted bugs', bugs.join(', ')],
      ['Seed', row.seed],
      ['Started (UTC)', renderTimestamp(row.startedAt)],
      ['Lasted', !hasRealTimes(row) || row.durationNs === null ? null : formatDuration(row.durationNs)],
    ],
    'facts',
  );
  return html`<header class="verdict ${row.outcome ?? 'none'}"><div class="verdict-line">${renderOutcome(row.outcome, row.state)}</div>
<h1>${headline}</h1>${renderList(notes, 'reading')}${facts}</header>`;
}

/** Renders the job's current state. The browser script then replays its events from the start. */
export function renderLivePanel(trialService: TrialService, job: Job): Markup {
  const { events } = trialService.parts;
  const [first] = events.listAfter(0, { job: job.number }, 1);
  const replayAfterId = first === undefined ? events.getIdRange().newest : first.id - 1;
  const progress = job.progress === null ? null : toProgressJson(job.progress);
  const renderLiveValue = (name: string, text: string | number): Markup =>
    html`<span data-live="${name}">${text}</span>`;
  // The main phase, 'ordeal', needs no label besides "running".
  const phase = progress === null || progress.phase === 'ordeal' ? '' : progress.phase;
  const counters = renderFacts(
    [
      ...(['ok', 'fail', 'info'] as const).map(
        (name) => [name, renderLiveValue(name, progress?.[name] ?? '–')] as const,
      ),
      ['per second', renderLiveValue('rate', '–')],
      ['leader', renderLiveValue('leader', progress?.leader ?? '–')],
    ],
    'facts',
  );
  const roles = Object.entries(progress?.roles ?? {}).map(
    ([node, role]) => html`<li class="role ${role}"><b>${node}</b> ${role}</li>`,
  );
  const activity = html`${counters}
<ul class="roles" data-live="roles" aria-label="Roles of the nodes">${roles}</ul>
<p>Faults now: ${renderLiveValue('faults', progress?.faults.join('; ') || 'none')}</p>
<div class="chart-box js-only"><canvas data-live="chart" role="img" aria-label="Operations per second while the trial runs"></canvas></div>`;
  return html`<section class="live" id="live" data-job="${job.number}" data-after="${replayAfterId}" aria-labelledby="live-title"><h2 id="live-title">Live</h2>
<p class="live-violation" role="alert" data-live="violation">${events.findViolationText(job.number)}</p>
<p class="live-state" role="status"><b data-live="state">${job.state}</b> ${renderLiveValue('phase', phase)}
${renderLiveValue('elapsed', progress === null ? '' : formatDuration(progress.elapsedMs * 1e6))}</p>
${job.task.kind === 'trial' ? activity : null}
<noscript><p class="note">Without JavaScript, reload this page to update it.</p></noscript></section>`;
}

function renderActions(trialService: TrialService, row: TrialRow, activeJob: Job | null): Markup {
  const path = `/trials/${row.id}`;
  const buttons: Markup[] = [];
  if (activeJob !== null)
    buttons.push(
      activeJob.state === 'running'
        ? renderActionButton(`/queue/${activeJob.number}/end`, 'End it now')
        : renderActionButton(`/queue/${activeJob.number}/cancel`, 'Cancel'),
    );
  if (row.state !== 'running' && activeJob === null) {
    buttons.push(
      renderActionButton(
        `${path}/judge`,
        row.verdict === null || !trialService.hasReport(row) ? 'Judge what was recorded' : 'Judge again',
      ),
    );
    if (!isImportedHistory(row) && !isReplTrial(row)) buttons.push(renderActionButton(`${path}/again`, 'Replay'));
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
  const deleteControls = [
    renderParagraph('This also deletes all of the trial’s recorded data.'),
    (row.outcome === 'pass' ? [] : listFailuresShownOnlyBy(trialService.parts, row.id)).map((failure) =>
      renderParagraph(
        html`<strong>Warning:</strong> this is the last trial of the open failure ${renderFailureLink(failure)}. The failure stays open, but its report and history will be gone.`,
      ),
    ),
    renderActionButton(`${path}/delete`, `Delete ${row.id}`, null, 'danger'),
  ];
  return html`<section class="actions" aria-label="Actions"><div class="buttons">${buttons}</div>
${renderParagraph(
  links.map((link, index) => [index === 0 ? '' : ' · ', link]),
  'links',
)}
${row.state === 'running' || activeJob !== null ? null : renderCollapsed('Delete', deleteControls, 'remove')}</section>`;
}

function renderSpec(row: TrialRow): Markup {
  const text = html`<pre tabindex="0">${JSON.stringify(row.spec, null, 2)}</pre>`;
  return html`<section>${renderCollapsed(isImportedHistory(row) ? 'Where it came from' : 'The spec', text, 'spec')}</section>`;
}
