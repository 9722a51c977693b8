/** The queue page and the job page. The job page shows an upload's progress until its trial exists. */

import { html, type Markup } from '../../reports/escape.ts';
import { renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { truncate } from '../../runtime/text.ts';
import type { ImportOptions } from '../../trial/imported/import-options.ts';
import { formatOfferLabel } from '../offers.ts';
import type { Job } from '../queue/jobs.ts';
import { notesOf } from '../queue/tasks.ts';
import type { TrialService } from '../trial-service.ts';
import { replaceFlags } from '../upload-fields.ts';
import { type Page, renderActionButton, renderOutcome, renderTimestamp, renderTrialLink } from './layout.ts';
import { renderLivePanel } from './trial.ts';

export function renderQueuePage(trialService: TrialService): Page {
  const { jobs } = trialService.parts;
  const running = jobs.listByState('running');
  const waiting = jobs.listByState('waiting');
  const ended = jobs.listEnded(50);
  const body = html`<h1>Queue</h1>
${renderSection('Running', running.length === 0 ? renderParagraph('Nothing.') : renderJobTable(trialService, running))}
${renderSection('Waiting', waiting.length === 0 ? renderParagraph(html`Nothing. <a href="/start">Start a trial</a>`) : renderJobTable(trialService, waiting))}
${renderSection('Ended', ended.length === 0 ? renderParagraph('Nothing yet.') : renderJobTable(trialService, ended))}`;
  return { title: 'Queue', navigationPath: '/queue', body };
}

export function renderJobPage(trialService: TrialService, number: number): Page {
  const job = trialService.getJob(number);
  const isActive = job.state === 'running' || job.state === 'waiting';
  const body = html`<h1>Job ${number}: ${describeJob(trialService, job)}</h1>
${isActive ? renderLivePanel(trialService, job) : null}
<section>${renderJobTable(trialService, [job])}${job.error === null ? null : html`<h2>Why</h2><p class="error">${describeError(job)}</p>`}</section>`;
  return { title: `Job ${number}`, navigationPath: '/queue', body };
}

/** Asked if somebody cancels a waiting job on an old page. */
export function renderEndQuestion(trialService: TrialService, job: Job): Page {
  const title = `Job ${job.number} has already begun`;
  const consequence =
    job.task.kind === 'trial' ? ' Only what it has recorded so far will be judged, so it can’t pass.' : '';
  const body = html`<h1>${title}</h1><p>${describeJob(trialService, job)}</p><p>End it now?${consequence}</p>
<div>${renderActionButton(`/queue/${job.number}/end`, 'End it now', null, 'danger')} <a href="/queue/${job.number}?follow">Let it run</a></div>`;
  return { title, navigationPath: '/queue', body };
}

export function renderJobTable(trialService: TrialService, jobs: readonly Job[]): Markup {
  return renderTable(
    'Jobs',
    [
      { title: 'job', kind: 'head' },
      { title: 'state', kind: 'bare' },
      { title: 'what', kind: 'bare' },
      'trial',
      { title: 'queued (UTC)', kind: 'number' },
      { title: 'do', kind: 'bare' },
    ],
    jobs.map((job) => [
      html`<a href="/queue/${job.number}">${job.number}</a>`,
      [
        renderOutcome(job.outcome, job.state),
        job.state === 'done' || job.outcome === null ? null : html` <small>${job.state}</small>`,
      ],
      [describeJob(trialService, job), listJobNotes(job).map((text) => html`<br><small>${text}</small>`)],
      job.trial === null ? '–' : renderJobTrial(trialService, job.trial),
      renderTimestamp(job.queuedAt),
      renderJobButton(trialService, job),
    ]),
  );
}

const renderJobTrial = (trialService: TrialService, id: string): Markup =>
  trialService.hasTrial(id) ? renderTrialLink(id) : html`${id} <small>deleted</small>`;

const listJobNotes = (job: Job): string[] => [
  ...notesOf(job.task),
  ...(job.error === null ? [] : [truncate(describeError(job), 120)]),
];

const describeError = ({ task, error }: Job): string =>
  task.kind === 'check' ? replaceFlags(error ?? '') : (error ?? '');

function describeJob({ parts }: TrialService, { task }: Job): string {
  switch (task.kind) {
    case 'trial': {
      const { system, world, workload, seed, timeMs, bugs } = task.spec;
      return `${formatOfferLabel(system, parts.definitions)}: ${workload} on ${world}, ${timeMs / 1000} s, seed ${seed}${bugs.length === 0 ? '' : `, ${bugs.join(' and ')}`}`;
    }
    case 'judge':
      return 'judge a record again';
    case 'check':
      return `judge the upload ${[truncate(task.name, 60), ...describeUploadOptions(task)].join(', ')}`;
    case 'import':
      return `import the bundle ${truncate(task.name, 60)}`;
  }
}

/** The options that the uploader set explicitly. */
function describeUploadOptions({ model, format, initial, nilReads, tuples, columns }: ImportOptions): string[] {
  return [
    ...(model === 'auto' ? [] : [`model ${model}`]),
    ...(format === 'auto' ? [] : [`format ${format}`]),
    ...(initial === undefined ? [] : [`initial value ${truncate(JSON.stringify(initial), 60)}`]),
    ...(nilReads === undefined ? [] : [nilReads === 'any' ? 'nil means unknown' : 'nil means empty']),
    ...(tuples === undefined ? [] : [tuples ? 'tuples' : 'no tuples']),
    ...(columns === undefined ? [] : [`columns ${truncate(columns, 60)}`]),
  ];
}

function renderJobButton(trialService: TrialService, job: Job): Markup | null {
  if (job.state === 'waiting') return renderActionButton(`/queue/${job.number}/cancel`, 'Cancel');
  if (job.state === 'running') return renderActionButton(`/queue/${job.number}/end`, 'End');
  if (job.task.kind === 'judge' && !trialService.hasTrial(job.task.trial)) return null;
  return 'upload' in job.task ? null : renderActionButton(`/queue/${job.number}/again`, 'Again');
}
