/** Routes for pages and forms. Forms redirect after a POST, so reloading does not repeat the action. */

import express, { type Request, type RequestHandler, type Response, Router } from 'express';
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
import { nightsPage, oneNightPage } from './nights.ts';
import { overviewPage } from './overview.ts';
import { loginPage } from './plain.ts';
import { jobPage, queuePage } from './queue.ts';
import { specOfForm, specOfText, startPage } from './start.ts';
import { isReported, managePage, reportBar, trialPage } from './trial.ts';
import { trialsPage } from './trials.ts';
import { uploadPage } from './upload.ts';

const FORM_BYTES_MAX = 1 << 20;
/**
 * A report links to another as NAME.html, which works on disk. This matches such a link from each address of a report.
 */
const LINK_OF_REPORT = /^(?:\/api\/v1)?\/trials\/(?:[\w.-]+\/)?([\w.-]+)\.html$/;

export function pageRouter(trialService: TrialService, assets: Assets, token: Token | null): Router {
  const router = Router();
  const form = express.urlencoded({ extended: false, limit: FORM_BYTES_MAX, parameterLimit: 200 });
  const page = (path: string, make: (request: Request) => Page | Promise<Page>): void => {
    router.get(path, async (request, response) => send(response, await make(request), assets));
  };

  page('/', () => overviewPage(trialService));
  page('/nights', ({ query }) => nightsPage(trialService, query));
  page('/nights/:night', ({ params }) => oneNightPage(trialService, String(params.night)));
  router.get(LINK_OF_REPORT, ({ params }, response) => response.redirect(302, `/trials/${params[0]}`));
  page('/trials', (request) => trialsPage(trialService, request.query));
  router.get('/trials/:trial', async (request, response) => {
    const id = trialOf(request.params);
    if (!isReported(trialService, id)) return send(response, await trialPage(trialService, id), assets);
    const bar = reportBar(trialService, id, response.app.locals.readOnly === true);
    await sendReport(response, trialService.parts.store.directory, id, bar);
  });
  page('/trials/:trial/manage', (request) => managePage(trialService, trialOf(request.params)));
  router.get('/trials/:trial/report', async (request, response) => {
    const id = trialOf(request.params);
    trialService.trial(id);
    await sendReport(response, trialService.parts.store.directory, id);
  });
  page('/compare', (request) => comparePage(trialService, request.query));
  page('/failures', () => failuresPage(trialService));
  page('/queue', () => queuePage(trialService));
  router.get('/queue/:job', (request, response) => {
    // A quick job may finish before its page loads; `?follow` must still lead to its trial.
    const { number, trial } = trialService.job(jobOf(request.params));
    if (trial === null || !('follow' in request.query)) return send(response, jobPage(trialService, number), assets);
    response.redirect(302, `/trials/${encodeURIComponent(trial)}`);
  });
  page('/start', ({ query }) => startPage(query.system, trialService.parts.offers, trialService.parts.definitions));
  page('/upload', () => uploadPage(trialService.parts.limits.uploadBytesMax));

  /** An action that leads to the page of its job. */
  const action = (path: string, act: (request: Request) => Job, ...parsers: RequestHandler[]): void => {
    router.post(path, ...parsers, (request, response) =>
      response.redirect(303, `/queue/${act(request).number}?follow`),
    );
  };
  action('/start', ({ body }) => trialService.start(specOfForm(body), body.failFast !== undefined), form);
  action('/start/spec', ({ body }) => trialService.start(specOfText(body)), form);
  action('/trials/:trial/judge', ({ params }) => trialService.judge(trialOf(params)));
  action('/trials/:trial/again', ({ params }) => trialService.startAgain(trialOf(params)));
  action('/queue/:job/cancel', ({ params }) => trialService.cancelJob(jobOf(params)));
  action('/queue/:job/again', ({ params }) => trialService.repeatJob(jobOf(params)));
  router.post('/trials/:trial/delete', async (request, response) => {
    await trialService.delete(trialOf(request.params));
    response.redirect(303, '/trials');
  });

  page('/login', ({ query }) => loginPage(false, ownPage(query.to)));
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
