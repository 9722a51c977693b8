/** The queue page and the job page. The job page shows an upload's progress until its trial exists. */

import { html, type Markup } from '../../reports/escape.ts';
import { renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { truncate } from '../../runtime/text.ts';
import type { ImportOptions } from '../../trial/imported/import-options.ts';
import type { Job } from '../queue/jobs.ts';
import { notesOf } from '../queue/tasks.ts';
import type { TrialService } from '../trial-service.ts';
import { type Page, renderActionButton, renderOutcome, renderTimestamp, renderTrialLink } from './layout.ts';
import { renderLivePanel } from './trial.ts';

export function renderQueuePage(trialService: TrialService): Page {
  const { jobs } = trialService.parts;
  const running = jobs.listByState('running');
  const waiting = jobs.listByState('waiting');
  const ended = jobs.listEnded(50);
  const body = html`<h1>Queue</h1>
${renderSection('Running', running.length === 0 ? renderParagraph('Nothing.') : renderJobTable(running))}
${renderSection('Waiting', waiting.length === 0 ? renderParagraph(html`Nothing. <a href="/start">Start a trial</a>`) : renderJobTable(waiting))}
${renderSection('Ended', ended.length === 0 ? renderParagraph('Nothing yet.') : renderJobTable(ended))}`;
  return { title: 'Queue', navigationPath: '/queue', body };
}

export function renderJobPage(trialService: TrialService, number: number): Page {
  const job = trialService.getJob(number);
  const isActive = job.state === 'running' || job.state === 'waiting';
  const body = html`<h1>Job ${number}: ${describeJob(job)}</h1>
${isActive ? renderLivePanel(trialService, job) : null}
<section>${renderJobTable([job])}${job.error === null ? null : html`<h2>Why</h2><p class="error">${truncate(job.error, 1000)}</p>`}</section>`;
  return { title: `Job ${number}`, navigationPath: '/queue', body };
}

export function renderJobTable(jobs: readonly Job[]): Markup {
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
      [describeJob(job), listJobNotes(job).map((text) => html`<br><small>${text}</small>`)],
      job.trial === null ? '–' : renderTrialLink(job.trial),
      renderTimestamp(job.queuedAt),
      renderJobButton(job),
    ]),
  );
}

const listJobNotes = ({ task, error }: Job): string[] => [
  ...notesOf(task),
  ...(error === null ? [] : [truncate(error, 120)]),
];

function describeJob({ task }: Job): string {
  switch (task.kind) {
    case 'trial': {
      const { system, world, workload, seed, timeMs, bugs } = task.spec;
      return `${system}: ${workload} on ${world}, ${timeMs / 1000} s, seed ${seed}${bugs.length === 0 ? '' : `, ${bugs.join(' and ')}`}`;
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

function renderJobButton(job: Job): Markup | null {
  if (job.state === 'waiting') return renderActionButton(`/queue/${job.number}/cancel`, 'Cancel');
  if (job.state === 'running') return renderActionButton(`/queue/${job.number}/cancel`, 'End');
  return 'upload' in job.task ? null : renderActionButton(`/queue/${job.number}/again`, 'Again');
}
