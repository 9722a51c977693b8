/** The Express application: security checks first, then health probes, API, pages and error handling. */

import express, { type ErrorRequestHandler, type Express, type RequestHandler, Router } from 'express';
import { StoreError } from '../history/store/store-error.ts';
import { escapeInvisible } from '../runtime/escape-invisible.ts';
import { openApiDocument } from './api/document.ts';
import { eventRoutes, type Streams } from './api/events.ts';
import { insightRoutes } from './api/insight.ts';
import { nightRoutes } from './api/nights.ts';
import { queueRoutes } from './api/queue.ts';
import { type AnyRoute, mount } from './api/route.ts';
import { trialRoutes } from './api/trials.ts';
import { uploadRoutes } from './api/uploads.ts';
import { type Assets, createAssets } from './assets.ts';
import type { Metrics } from './metrics.ts';
import type { ServiceOptions } from './options.ts';
import { problemPage } from './pages/plain.ts';
import { pageRouter, send } from './pages/router.ts';
import { Problem } from './problem.ts';
import { changes, gate } from './security/gate.ts';
import { Token } from './security/token.ts';
import type { TrialService } from './trial-service.ts';

const JSON_BYTES_MAX = 1 << 20;

export interface AppParts {
  readonly options: ServiceOptions;
  readonly readOnly: boolean;
  readonly trialService: TrialService;
  readonly streams: Streams;
  readonly metrics: Metrics;
  /** Returns the reason why the service is not ready for requests, or null if it is ready. */
  readonly unready: () => string | null;
}

export function createApp({ options, readOnly, trialService, streams, metrics, unready }: AppParts): Express {
  const token = options.token === null ? null : new Token(options.token);
  const assets = createAssets();
  const app = express();
  app.disable('x-powered-by');
  app.set('etag', false);
  // Lets pages hide unavailable actions.
  app.locals.readOnly = readOnly;
  app.use(metrics.observe, ...gate(options, token));
  if (readOnly) app.use(onlyLookedAt);
  app.use('/assets', assets.router);

  app.get('/health', (_request, response) => {
    response.json({ status: 'alive' });
  });
  app.get('/ready', (_request, response) => {
    const why = unready();
    if (why !== null) throw new Problem(503, 'not-ready', why, { retryAfter: 5 });
    response.json({ status: 'ready' });
  });
  app.get('/metrics', async (_request, response) => {
    response.type(metrics.registry.contentType).send(await metrics.registry.metrics());
  });

  const routes = apiRoutes(trialService, streams);
  const api = Router();
  api.use(express.json({ limit: JSON_BYTES_MAX, type: 'application/json' }));
  const document = openApiDocument(routes, token !== null);
  api.get('/openapi.json', (_request, response) => {
    response.json(document);
  });
  mount(api, routes);
  app.use('/api/v1', api);
  app.use(pageRouter(trialService, assets, token));

  app.use((request) => {
    throw new Problem(404, 'no-such-page', `there is nothing at ${request.path.slice(0, 200)}`);
  });
  app.use(told(assets));
  return app;
}

const onlyLookedAt: RequestHandler = (request, _response, next) => {
  if (changes(request) && request.path !== '/login')
    throw new Problem(
      403,
      'read-only',
      'the results folder of this service is read-only: nothing can be started or deleted',
    );
  next();
};

export function apiRoutes(trialService: TrialService, streams: Streams): AnyRoute[] {
  return [
    ...trialRoutes(trialService),
    ...queueRoutes(trialService),
    ...uploadRoutes(trialService),
    ...eventRoutes(trialService, streams),
    ...nightRoutes(trialService),
    ...insightRoutes(trialService),
  ];
}

/** Sends errors as problem+json, or as an HTML page to browsers. */
function told(assets: Assets): ErrorRequestHandler {
  return (error: unknown, request, response, _next) => {
    const problem = asProblem(error);
    if (response.headersSent) {
      response.destroy();
      return;
    }
    response.status(problem.status);
    if (problem.retryAfter !== null) response.set('Retry-After', String(problem.retryAfter));
    // Close the connection, or the unread body would be mistaken for the next request.
    if (!request.complete) response.set('Connection', 'close');
    const machine = /^\/(api|health|ready|metrics|assets)(\/|$)/.test(request.path);
    if (machine || request.accepts(['html', 'json']) !== 'html')
      response.type('application/problem+json').send(JSON.stringify(problem.body()));
    else send(response, problemPage(problem.body(), request.method === 'GET' ? request.originalUrl : '/'), assets);
  };
}

function asProblem(error: unknown): Problem {
  if (error instanceof Problem) return error;
  if (error instanceof StoreError) {
    if (error.code === 'no-such-trial') return new Problem(404, 'no-such-trial', 'that trial no longer exists');
    if (error.code === 'busy')
      return new Problem(503, 'store-busy', 'the results folder is busy: try again', { retryAfter: 2 });
    if (error.code === 'full') return new Problem(503, 'disk-full', 'no space is left on the disk', { retryAfter: 60 });
  }
  return ofExpress(error) ?? unexpected(error);
}

/** Converts the errors that Express and its body parsers throw for malformed requests. */
function ofExpress(error: unknown): Problem | null {
  if (!(error instanceof Error) || !('status' in error) || typeof error.status !== 'number') return null;
  const { status, message } = error;
  if (status === 413) return new Problem(413, 'body-too-large', `the body is too large: ${message}`);
  if (status === 415) return new Problem(415, 'encoding', message);
  if (status >= 400 && status < 500) return new Problem(400, 'malformed', message.slice(0, 300));
  return null;
}

/** Throttles stack traces, so that a bug hit by every request can't fill the disk. */
const TOLD_EVERY_MS = 1000;
let toldAt = Number.NEGATIVE_INFINITY;

function unexpected(error: unknown): Problem {
  const problem = new Problem(500, 'defect', 'internal error; see the service log');
  if (performance.now() - toldAt < TOLD_EVERY_MS) return problem;
  toldAt = performance.now();
  // Log the details for the operator, and don't expose them to the client.
  const told = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(escapeInvisible(`ordeal serve: ${told}\n`));
  return problem;
}
