/** /api/v1/queue: waiting, running and finished jobs. */

import { z } from 'zod';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, route } from './route.ts';
import { accepted, jobAnswer, jobJson, jobParams, jobSchema } from './schemas.ts';

/** A request waits this long at most for a job to end. */
const WAIT_S_MAX = 30;

export function queueRoutes(trialService: TrialService): AnyRoute[] {
  const { jobs, events } = trialService.parts;
  const tag = 'queue';
  const list = z.array(jobSchema);
  return [
    route({
      method: 'get',
      path: '/queue',
      id: 'showQueue',
      tag,
      summary: 'Running jobs, waiting jobs (next first) and finished jobs (latest first).',
      query: z.strictObject({ ended: z.coerce.number().int().min(0).max(200).default(20) }),
      gives: {
        200: { description: 'The queue.', json: z.strictObject({ running: list, waiting: list, ended: list }) },
      },
      handle: ({ query }) => ({
        status: 200,
        json: {
          running: jobs.in('running').map(jobJson),
          waiting: jobs.in('waiting').map(jobJson),
          ended: jobs.ended(query.ended).map(jobJson),
        },
      }),
    }),
    route({
      method: 'get',
      path: '/queue/{job}',
      id: 'showJob',
      tag,
      summary: 'One job. `wait` blocks for up to that many seconds until the job ends.',
      params: jobParams,
      query: z.strictObject({ wait: z.coerce.number().min(0).max(WAIT_S_MAX).default(0) }),
      gives: { 200: { description: 'The job.', json: jobSchema } },
      async handle({ params, query, response }) {
        trialService.job(params.job);
        if (query.wait > 0) await ended(params.job, query.wait * 1000, response);
        return { status: 200, json: jobJson(trialService.job(params.job)) };
      },
    }),
    route({
      method: 'delete',
      path: '/queue/{job}',
      id: 'cancelJob',
      tag,
      summary: 'Takes a waiting job out of the queue, or stops a running job early.',
      params: jobParams,
      gives: { 202: { description: 'The job is cancelled or stopping.', json: jobSchema } },
      handle: ({ params }) => jobAnswer(trialService.cancelJob(params.job)),
    }),
    route({
      method: 'post',
      path: '/queue/{job}/again',
      id: 'repeatJob',
      tag,
      summary: 'Queues a finished or interrupted job again.',
      params: jobParams,
      gives: accepted,
      handle: ({ params }) => jobAnswer(trialService.repeatJob(params.job)),
    }),
  ];

  function ended(job: number, ms: number, response: { once(event: 'close', listener: () => void): unknown }) {
    return new Promise<void>((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        stopListening();
        resolve();
      };
      const timer = setTimeout(done, ms);
      const stopListening = events.listen((event) => {
        if (event.kind === 'ended' && event.job === job) done();
      });
      response.once('close', done);
      const { state } = trialService.job(job);
      if (state !== 'waiting' && state !== 'running') done();
    });
  }
}
