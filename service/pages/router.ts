/** Routes for pages and forms. Forms redirect after a POST, so reloading does not repeat the action. */

import express, { type Request, type Response, Router } from 'express';
import { html } from '../../reports/escape.ts';
import { jobParams, trialParams } from '../api/schemas.ts';
import type { Assets } from '../assets.ts';
import { Problem } from '../problem.ts';
import type { Job } from '../queue/jobs.ts';
import { SESSION_PATHS } from '../security/middleware.ts';
import { EXPIRED_COOKIE, type Token } from '../security/token.ts';
import { sendReport } from '../send-report.ts';
import type { TrialService } from '../trial-service.ts';
import { renderComparePage } from './compare.ts';
import { renderFailuresPage } from './failures.ts';
import { type Page, renderLayout, renderWarnings, type Visitor } from './layout.ts';
import { renderLoginPage, renderLogoutPage, sanitizeReturnPath } from './login-and-error.ts';
import { renderNightlyRunPage, renderNightlyRunsPage } from './nightly-runs.ts';
import { renderOverviewPage } from './overview.ts';
import { renderEndQuestion, renderJobPage, renderQueuePage } from './queue.ts';
import { parseJsonSpecForm, parseTrialForm, renderStartPage } from './start.ts';
import { renderManagePage, renderReportNavigation, renderTrialPage, shouldShowReport } from './trial.ts';
import { renderTrialsPage } from './trials.ts';
import { renderUploadPage } from './upload.ts';

const FORM_BYTES_MAX = 1 << 20;
/**
 * A report links to another as NAME.html, which works on disk. This matches such a link from each address of a report.
 */
const REPORT_LINK_PATTERN = /^(?:\/api\/v1)?\/trials\/(?:[\w.-]+\/)?([\w.-]+)\.html$/;

export function createPageRouter(trialService: TrialService, assets: Assets, token: Token | null): Router {
  const router = Router();
  const formParser = express.urlencoded({ extended: false, limit: FORM_BYTES_MAX, parameterLimit: 200 });
  const addPage = (path: string, render: (request: Request) => Page | Promise<Page>): void => {
    router.get(path, async (request, response) => sendPage(response, await render(request), assets));
  };

  addPage('/', () => renderOverviewPage(trialService));
  addPage('/nights', ({ query }) => renderNightlyRunsPage(trialService, query));
  addPage('/nights/:night', ({ params }) => renderNightlyRunPage(trialService, String(params.night)));
  router.get(REPORT_LINK_PATTERN, ({ params }, response) => response.redirect(302, `/trials/${params[0]}`));
  addPage('/trials', (request) => renderTrialsPage(trialService, request.query));
  router.get('/trials/:trial', async (request, response) => {
    const id = parseTrialParam(request.params);
    if (!shouldShowReport(trialService, id)) return sendPage(response, await renderTrialPage(trialService, id), assets);
    const bar = renderReportNavigation(trialService, id, identifyVisitor(response));
    await sendReport(
      response,
      trialService.parts.database.directory,
      id,
      html`${bar}${renderCurrentWarnings(response)}`,
    );
  });
  addPage('/trials/:trial/manage', (request) => renderManagePage(trialService, parseTrialParam(request.params)));
  router.get('/trials/:trial/report', async (request, response) => {
    const id = parseTrialParam(request.params);
    trialService.getTrial(id);
    await sendReport(response, trialService.parts.database.directory, id, renderCurrentWarnings(response));
  });
  addPage('/compare', (request) => renderComparePage(trialService, request.query));
  addPage('/failures', () => renderFailuresPage(trialService));
  addPage('/queue', () => renderQueuePage(trialService));
  router.get('/queue/:job', (request, response) => {
    // A quick job may finish before its page loads; `?follow` must still lead to its trial.
    const { number, trial } = trialService.getJob(parseJobParam(request.params));
    if (trial === null || !('follow' in request.query) || !trialService.hasTrial(trial))
      return sendPage(response, renderJobPage(trialService, number), assets);
    response.redirect(302, `/trials/${encodeURIComponent(trial)}`);
  });
  addPage('/start', ({ query }) =>
    renderStartPage(query.system, trialService.parts.offers, trialService.parts.definitions),
  );
  addPage('/upload', () => renderUploadPage(trialService.parts.limits.uploadBytesMax));

  const redirectToJob = (response: Response, { number }: Job): void =>
    response.redirect(303, `/queue/${number}?follow`);
  /** Adds a POST route that redirects to the page of the job that `act` returns. */
  const addJobAction = (path: string, act: (request: Request) => Job): void => {
    router.post(path, (request, response) => redirectToJob(response, act(request)));
  };
  for (const [path, parse] of [
    ['/start', parseTrialForm],
    ['/start/spec', parseJsonSpecForm],
  ] as const)
    router.post(path, formParser, ({ body: fields = {} }, response) => {
      try {
        redirectToJob(response, trialService.startTrial(parse(fields), fields.failFast !== undefined));
      } catch (problem) {
        if (!(problem instanceof Problem)) throw problem;
        const { offers, definitions } = trialService.parts;
        sendPage(response, renderStartPage(fields.system, offers, definitions, { fields, problem }), assets);
      }
    });
  addJobAction('/trials/:trial/judge', ({ params }) => trialService.judge(parseTrialParam(params)));
  addJobAction('/trials/:trial/again', ({ params }) => trialService.rerunTrial(parseTrialParam(params)));
  // The page with the button may be old: its job may have begun or ended since.
  for (const action of ['cancel', 'end'])
    router.post(`/queue/:job/${action}`, ({ params }, response) => {
      const job = trialService.getJob(parseJobParam(params));
      if (action === 'cancel' && job.state === 'running')
        return sendPage(response, renderEndQuestion(trialService, job), assets);
      trialService.parts.jobRunner.cancel(job);
      redirectToJob(response, job);
    });
  addJobAction('/queue/:job/again', ({ params }) => trialService.requeueJob(parseJobParam(params)));
  router.post('/trials/:trial/delete', async (request, response) => {
    await trialService.delete(parseTrialParam(request.params));
    response.redirect(303, '/trials');
  });

  if (token === null) {
    router.all([...SESSION_PATHS], (_request, response) => response.redirect(303, '/'));
    return router;
  }
  addPage('/login', ({ query }) => renderLoginPage(false, query.to));
  // The security middleware has parsed this form.
  router.post('/login', ({ body }, response) => {
    if (!token.matches(body?.token)) return sendPage(response.status(401), renderLoginPage(true, body?.to), assets);
    response.set('Set-Cookie', token.sessionCookie).redirect(303, sanitizeReturnPath(body.to));
  });
  addPage('/logout', renderLogoutPage);
  router.post('/logout', (_request, response) => response.set('Set-Cookie', EXPIRED_COOKIE).redirect(303, '/login'));
  return router;
}

export function sendPage(response: Response, page: Page, assets: Assets): void {
  response
    .status(page.status ?? response.statusCode)
    .type('text/html')
    // Otherwise the Back button would show pages after a logout.
    .set('Cache-Control', 'no-store')
    .send(renderLayout(page, assets, identifyVisitor(response), renderCurrentWarnings(response)));
}

const identifyVisitor = ({ app, req }: Response): Visitor => app.locals.identifyVisitor(req);
const renderCurrentWarnings = ({ app }: Response) => renderWarnings(app.locals.listWarnings());

function parseTrialParam(params: unknown): string {
  const parsed = trialParams.safeParse(params);
  if (!parsed.success) throw new Problem(404, 'no-such-trial', 'there is no trial of that name');
  return parsed.data.trial;
}

function parseJobParam(params: unknown): number {
  const parsed = jobParams.safeParse(params);
  if (!parsed.success) throw new Problem(404, 'no-such-job', 'there is no job of that number');
  return parsed.data.job;
}
