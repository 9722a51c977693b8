/** The queue page and the job page. The job page shows an upload's progress until its trial exists. */

import { html, type Markup } from '../../reports/escape.ts';
import { renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { truncate } from '../../reports/wording.ts';
import type { ImportOptions } from '../../trial/imported/import-options.ts';
import type { Job } from '../queue/jobs.ts';
import { notesOf } from '../queue/tasks.ts';
import type { TrialService } from '../trial-service.ts';
import { action, outcome, type Page, trialLink, when } from './layout.ts';
import { livePanel } from './trial.ts';

export function queuePage(trialService: TrialService): Page {
  const { jobs } = trialService.parts;
  const running = jobs.in('running');
  const waiting = jobs.in('waiting');
  const ended = jobs.ended(50);
  const body = html`<h1>Queue</h1>
${renderSection('Running', running.length === 0 ? renderParagraph('Nothing.') : jobTable(running))}
${renderSection('Waiting', waiting.length === 0 ? renderParagraph(html`Nothing. <a href="/start">Start a trial</a>`) : jobTable(waiting))}
${renderSection('Ended', ended.length === 0 ? renderParagraph('Nothing yet.') : jobTable(ended))}`;
  return { title: 'Queue', under: '/queue', body };
}

export function jobPage(trialService: TrialService, number: number): Page {
  const job = trialService.job(number);
  const live = job.state === 'running' || job.state === 'waiting';
  const body = html`<h1>Job ${number}: ${whatOf(job)}</h1>
${live ? livePanel(trialService, job) : null}
<section>${jobTable([job])}${job.error === null ? null : html`<h2>Why</h2><p class="error">${truncate(job.error, 1000)}</p>`}</section>`;
  return { title: `Job ${number}`, under: '/queue', body };
}

export function jobTable(jobs: readonly Job[]): Markup {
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
        outcome(job.outcome, job.state),
        job.state === 'done' || job.outcome === null ? null : html` <small>${job.state}</small>`,
      ],
      [whatOf(job), remarksOn(job).map((text) => html`<br><small>${text}</small>`)],
      job.trial === null ? '–' : trialLink(job.trial),
      when(job.queuedAt),
      buttonOf(job),
    ]),
  );
}

const remarksOn = ({ task, error }: Job): string[] => [
  ...notesOf(task),
  ...(error === null ? [] : [truncate(error, 120)]),
];

function whatOf({ task }: Job): string {
  switch (task.kind) {
    case 'trial': {
      const { system, world, workload, seed, timeMs, bugs } = task.spec;
      return `${system}: ${workload} on ${world}, ${timeMs / 1000} s, seed ${seed}${bugs.length === 0 ? '' : `, ${bugs.join(' and ')}`}`;
    }
    case 'judge':
      return 'judge a record again';
    case 'check':
      return `judge the upload ${[truncate(task.name, 60), ...settingsOf(task)].join(', ')}`;
    case 'import':
      return `import the bundle ${truncate(task.name, 60)}`;
  }
}

/** The options that the uploader set explicitly. */
function settingsOf({ model, format, initial, nilReads, tuples, columns }: ImportOptions): string[] {
  return [
    ...(model === 'auto' ? [] : [`model ${model}`]),
    ...(format === 'auto' ? [] : [`format ${format}`]),
    ...(initial === undefined ? [] : [`initial value ${truncate(JSON.stringify(initial), 60)}`]),
    ...(nilReads === undefined ? [] : [nilReads === 'any' ? 'nil means unknown' : 'nil means empty']),
    ...(tuples === undefined ? [] : [tuples ? 'tuples' : 'no tuples']),
    ...(columns === undefined ? [] : [`columns ${truncate(columns, 60)}`]),
  ];
}

function buttonOf(job: Job): Markup | null {
  if (job.state === 'waiting') return action(`/queue/${job.number}/cancel`, 'Cancel');
  if (job.state === 'running') return action(`/queue/${job.number}/cancel`, 'End');
  return 'upload' in job.task ? null : action(`/queue/${job.number}/again`, 'Again');
}
