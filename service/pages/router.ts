/** Routes for pages and forms. Forms redirect after a POST, so reloading does not repeat the action. */

import express, { type RequestHandler, type Response, Router } from 'express';
import { z } from 'zod';
import { jobParams, trialParams } from '../api/schemas.ts';
import type { Assets } from '../assets.ts';
import { invalidRequest, Problem } from '../problem.ts';
import type { Job } from '../queue/jobs.ts';
import type { Token } from '../security/token.ts';
import { sendReport } from '../send-report.ts';
import type { TrialService } from '../trial-service.ts';
import { comparePage } from './compare.ts';
import { failuresPage } from './failures.ts';
import { layout, type Page } from './layout.ts';
import { overviewPage } from './overview.ts';
import { loginPage } from './plain.ts';
import { jobPage, queuePage } from './queue.ts';
import { specOfForm, specOfText, startPage } from './start.ts';
import { isReported, managePage, reportBar, trialPage } from './trial.ts';
import { trialsPage } from './trials.ts';
import { uploadPage } from './upload.ts';

const FORM_BYTES_MAX = 1 << 20;

export function pageRouter(trialService: TrialService, assets: Assets, token: Token | null): Router {
  const router = Router();
  const form = express.urlencoded({ extended: false, limit: FORM_BYTES_MAX, parameterLimit: 200 });
  const page =
    (make: (request: Parameters<RequestHandler>[0]) => Page | Promise<Page>): RequestHandler =>
    async (request, response) => {
      send(response, await make(request), assets);
    };

  router.get(
    '/',
    page(() => overviewPage(trialService)),
  );
  router.get(
    '/trials',
    page((request) => trialsPage(trialService, request.query)),
  );
  router.get('/trials/:trial', async (request, response) => {
    const id = trialOf(request.params);
    if (!isReported(trialService, id)) return send(response, await trialPage(trialService, id), assets);
    const bar = reportBar(id, response.app.locals.readOnly === true);
    await sendReport(response, trialService.parts.store.directory, id, bar);
  });
  router.get(
    '/trials/:trial/manage',
    page((request) => managePage(trialService, trialOf(request.params))),
  );
  router.get('/trials/:trial/report', async (request, response) => {
    const id = trialOf(request.params);
    trialService.trial(id);
    await sendReport(response, trialService.parts.store.directory, id);
  });
  router.get(
    '/compare',
    page((request) => comparePage(trialService, request.query)),
  );
  router.get(
    '/failures',
    page(() => failuresPage(trialService)),
  );
  router.get(
    '/queue',
    page(() => queuePage(trialService)),
  );
  const job = page((request) => jobPage(trialService, jobOf(request.params)));
  router.get('/queue/:job', (request, response, next) => {
    // A quick job may finish before its page loads; `?follow` must still lead to its trial.
    const { trial } = trialService.job(jobOf(request.params));
    if (trial === null || !('follow' in request.query)) return job(request, response, next);
    response.redirect(302, `/trials/${encodeURIComponent(trial)}`);
  });
  router.get(
    '/start',
    page(({ query }) => startPage(query.system, trialService.parts.offers, trialService.parts.definitions)),
  );
  router.get(
    '/upload',
    page(() => uploadPage(trialService.parts.limits.uploadBytesMax)),
  );

  const toJob = (response: Response, job: Job): void => response.redirect(303, `/queue/${job.number}?follow`);
  router.post('/start', form, (request, response) => toJob(response, trialService.start(specOfForm(request.body))));
  router.post('/start/spec', form, (request, response) =>
    toJob(response, trialService.start(specOfText(request.body))),
  );
  router.post('/trials/:trial/judge', (request, response) =>
    toJob(response, trialService.judge(trialOf(request.params))),
  );
  router.post('/trials/:trial/again', (request, response) =>
    toJob(response, trialService.startAgain(trialOf(request.params))),
  );
  router.post('/trials/:trial/delete', async (request, response) => {
    await trialService.delete(trialOf(request.params));
    response.redirect(303, '/trials');
  });
  router.post('/queue/:job/cancel', (request, response) =>
    toJob(response, trialService.cancelJob(jobOf(request.params))),
  );
  router.post('/queue/:job/again', (request, response) =>
    toJob(response, trialService.repeatJob(jobOf(request.params))),
  );

  router.get(
    '/login',
    page(({ query }) => loginPage(false, ownPage(query.to))),
  );
  router.post('/login', form, (request, response) => {
    const given = z.object({ token: z.string().max(500) }).safeParse(request.body ?? {});
    const to = ownPage(request.body?.to);
    if (token === null) return response.redirect(303, '/');
    if (!given.success || !token.is(given.data.token)) {
      response.status(401);
      return send(response, loginPage(true, to), assets);
    }
    response.set('Set-Cookie', token.sessionCookie);
    response.redirect(303, to);
  });
  return router;
}

/** The redirect target after login. Only local paths are allowed. */
function ownPage(to: unknown): string {
  return typeof to === 'string' && /^\/(?:[\w-][\w\-./?&=%+]*)?$/.test(to) ? to : '/';
}

export function send(response: Response, page: Page, assets: Assets): void {
  response
    .type('text/html')
    .set('Cache-Control', 'no-cache')
    .send(layout(page, assets, response.app.locals.readOnly === true));
}

function trialOf(params: unknown): string {
  const parsed = trialParams.safeParse(params);
  if (!parsed.success) throw new Problem(404, 'no-such-trial', 'there is no trial of that name');
  return parsed.data.trial;
}

function jobOf(params: unknown): number {
  const parsed = jobParams.safeParse(params);
  if (!parsed.success) throw invalidRequest('path', parsed.error);
  return parsed.data.job;
}
