/** The Express application: security checks first, then health checks, API, pages and error handling. */

import express, { type ErrorRequestHandler, type Express, type Request, type RequestHandler, Router } from 'express';
import { isDiskFullError, StoreError } from '../history/store/store-error.ts';
import { escapeInvisible } from '../runtime/escape-invisible.ts';
import { createEventRoutes, type EventStreams } from './api/events.ts';
import { createInsightRoutes } from './api/insight.ts';
import { createNightlyRunRoutes } from './api/nightly-runs.ts';
import { buildOpenApiDocument } from './api/openapi.ts';
import { createQueueRoutes } from './api/queue.ts';
import { type AnyRoute, mountRoutes } from './api/route.ts';
import { createTrialRoutes } from './api/trials.ts';
import { createUploadRoutes } from './api/uploads.ts';
import { type Assets, createAssets } from './assets.ts';
import { createDiskFullProblem, requireRoom } from './full-disk.ts';
import type { Metrics } from './metrics.ts';
import type { ServiceOptions } from './options.ts';
import type { Visitor } from './pages/layout.ts';
import { renderProblemPage } from './pages/login-and-error.ts';
import { createPageRouter, sendPage } from './pages/router.ts';
import { Problem } from './problem.ts';
import { createSecurityMiddleware, isMutation, SESSION_PATHS } from './security/middleware.ts';
import { Token } from './security/token.ts';
import type { TrialService } from './trial-service.ts';

const JSON_BYTES_MAX = 1 << 20;

export interface AppParts {
  readonly options: ServiceOptions;
  readonly readOnly: boolean;
  readonly trialService: TrialService;
  readonly streams: EventStreams;
  readonly metrics: Metrics;
  /** Returns the reason why the service is not ready for requests, or null if it is ready. */
  readonly whyNotReady: () => string | null;
  readonly listWarnings: () => string[];
}

export function createApp({
  options,
  readOnly,
  trialService,
  streams,
  metrics,
  whyNotReady,
  listWarnings,
}: AppParts): Express {
  const token = options.token ? new Token(options.token) : null;
  const { directory } = trialService.parts.database;
  const assets = createAssets();
  const app = express();
  app.disable('x-powered-by');
  app.set('etag', false);
  app.locals.identifyVisitor = ({ headers }: Request): Visitor => ({
    readOnly,
    isLoggedIn: token?.isInHeaders(headers) ?? false,
  });
  app.locals.listWarnings = listWarnings;
  app.use(metrics.observe, ...createSecurityMiddleware(options, token));
  if (readOnly) app.use(rejectMutations);
  app.use('/assets', assets.router);

  app.get('/health', (_request, response) => {
    response.json({ status: 'alive' });
  });
  app.get('/ready', (_request, response) => {
    const why = whyNotReady();
    if (why !== null) throw new Problem(503, 'not-ready', why, { retryAfter: 5 });
    if (!readOnly) requireRoom(directory);
    response.json({ status: 'ready' });
  });
  app.get('/metrics', async (_request, response) => {
    response.type(metrics.registry.contentType).send(await metrics.registry.metrics());
  });

  const routes = createApiRoutes(trialService, streams);
  const api = Router();
  api.use(express.json({ limit: JSON_BYTES_MAX, type: 'application/json' }));
  const document = buildOpenApiDocument(routes, token !== null);
  api.get('/openapi.json', (_request, response) => {
    response.json(document);
  });
  mountRoutes(api, routes);
  app.use('/api/v1', api);
  app.use(createPageRouter(trialService, assets, token));

  app.use((request) => {
    throw new Problem(404, 'no-such-page', `there is nothing at ${request.path.slice(0, 200)}`);
  });
  app.use(createErrorHandler(assets, directory));
  return app;
}

const rejectMutations: RequestHandler = (request, _response, next) => {
  if (isMutation(request) && !SESSION_PATHS.includes(request.path))
    throw new Problem(
      403,
      'read-only',
      'the results folder of this service is read-only: nothing can be started or deleted',
    );
  next();
};

export function createApiRoutes(trialService: TrialService, streams: EventStreams): AnyRoute[] {
  return [
    ...createTrialRoutes(trialService),
    ...createQueueRoutes(trialService),
    ...createUploadRoutes(trialService),
    ...createEventRoutes(trialService, streams),
    ...createNightlyRunRoutes(trialService),
    ...createInsightRoutes(trialService),
  ];
}

/** Sends errors as problem+json, or as an HTML page to browsers. */
function createErrorHandler(assets: Assets, directory: string): ErrorRequestHandler {
  return (error: unknown, request, response, _next) => {
    const problem = toProblem(error, directory);
    if (response.headersSent) {
      response.destroy();
      return;
    }
    response.status(problem.status);
    if (problem.retryAfter !== null) response.set('Retry-After', String(problem.retryAfter));
    // Close the connection, or the unread body would be mistaken for the next request.
    if (!request.complete) response.set('Connection', 'close');
    const isMachinePath = /^\/(api|health|ready|metrics|assets)(\/|$)/.test(request.path);
    if (isMachinePath || request.accepts(['html', 'json']) !== 'html')
      response.type('application/problem+json').send(JSON.stringify(problem.body()));
    else
      sendPage(
        response,
        renderProblemPage(problem.body(), request.method === 'GET' ? request.originalUrl : '/'),
        assets,
      );
  };
}

function toProblem(error: unknown, directory: string): Problem {
  if (error instanceof Problem) return error;
  if (isDiskFullError(error)) return createDiskFullProblem(directory);
  if (error instanceof StoreError) {
    if (error.code === 'no-such-trial') return new Problem(404, 'no-such-trial', 'that trial no longer exists');
    if (error.code === 'busy')
      return new Problem(503, 'store-busy', 'the results folder is busy: try again', { retryAfter: 2 });
  }
  return convertExpressError(error) ?? logInternalError(error);
}

/** Converts the errors that Express and its body parsers throw for malformed requests. */
function convertExpressError(error: unknown): Problem | null {
  if (!(error instanceof Error) || !('status' in error) || typeof error.status !== 'number') return null;
  const { status, message } = error;
  if (status === 413) return new Problem(413, 'body-too-large', `the body is too large: ${message}`);
  if (status === 415) return new Problem(415, 'encoding', message);
  if (status >= 400 && status < 500) return new Problem(400, 'malformed', message.slice(0, 300));
  return null;
}

/** Throttles stack traces, so that a bug hit by every request can't fill the disk. */
const LOG_INTERVAL_MS = 1000;
let lastLoggedAtMs = Number.NEGATIVE_INFINITY;

function logInternalError(error: unknown): Problem {
  const problem = new Problem(500, 'defect', 'internal error; see the service log');
  if (performance.now() - lastLoggedAtMs < LOG_INTERVAL_MS) return problem;
  lastLoggedAtMs = performance.now();
  // Log the details for the operator, and don't expose them to the client.
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(escapeInvisible(`ordeal serve: ${details}\n`));
  return problem;
}
