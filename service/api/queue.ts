/** /api/v1/queue: waiting, running and finished jobs. */

import { z } from 'zod';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, defineRoute } from './route.ts';
import { buildJobResponse, JOB_ACCEPTED_RESPONSES, jobParams, jobSchema, toJobJson } from './schemas.ts';

/** A request waits this long at most for a job to end. */
const WAIT_S_MAX = 30;

export function createQueueRoutes(trialService: TrialService): AnyRoute[] {
  const { jobs, events } = trialService.parts;
  const tag = 'queue';
  const jobListSchema = z.array(jobSchema);
  return [
    defineRoute({
      method: 'get',
      path: '/queue',
      id: 'showQueue',
      tag,
      summary: 'Running jobs, waiting jobs (next first) and finished jobs (latest first).',
      query: z.strictObject({ ended: z.coerce.number().int().min(0).max(200).default(20) }),
      responses: {
        200: {
          description: 'The queue.',
          json: z.strictObject({ running: jobListSchema, waiting: jobListSchema, ended: jobListSchema }),
        },
      },
      handle: ({ query }) => ({
        status: 200,
        json: {
          running: jobs.listByState('running').map(toJobJson),
          waiting: jobs.listByState('waiting').map(toJobJson),
          ended: jobs.listEnded(query.ended).map(toJobJson),
        },
      }),
    }),
    defineRoute({
      method: 'get',
      path: '/queue/{job}',
      id: 'showJob',
      tag,
      summary: 'One job. `wait` blocks for up to that many seconds until the job ends.',
      params: jobParams,
      query: z.strictObject({ wait: z.coerce.number().min(0).max(WAIT_S_MAX).default(0) }),
      responses: { 200: { description: 'The job.', json: jobSchema } },
      async handle({ params, query, response }) {
        trialService.getJob(params.job);
        // The lookup above throws Problem 404 for an unknown job, before any waiting.
        if (query.wait > 0) await waitForJobEnd(params.job, query.wait * 1000, response);
        return { status: 200, json: toJobJson(trialService.getJob(params.job)) };
      },
    }),
    defineRoute({
      method: 'delete',
      path: '/queue/{job}',
      id: 'cancelJob',
      tag,
      summary: 'Takes a waiting job out of the queue, or stops a running job early.',
      params: jobParams,
      responses: { 202: { description: 'The job is cancelled or stopping.', json: jobSchema } },
      handle: ({ params }) => buildJobResponse(trialService.cancelJob(params.job)),
    }),
    defineRoute({
      method: 'post',
      path: '/queue/{job}/again',
      id: 'repeatJob',
      tag,
      summary: 'Queues a finished or interrupted job again.',
      params: jobParams,
      responses: JOB_ACCEPTED_RESPONSES,
      handle: ({ params }) => buildJobResponse(trialService.requeueJob(params.job)),
    }),
  ];

  /** Resolves when the job has ended, the timeout expires or the client disconnects. */
  function waitForJobEnd(
    job: number,
    timeoutMs: number,
    response: { once(event: 'close', listener: () => void): unknown },
  ) {
    return new Promise<void>((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        stopListening();
        resolve();
      };
      const timer = setTimeout(done, timeoutMs);
      const stopListening = events.listen((event) => {
        if (event.kind === 'ended' && event.job === job) done();
      });
      response.once('close', done);
      const { state } = trialService.getJob(job);
      if (state !== 'waiting' && state !== 'running') done();
    });
  }
}
