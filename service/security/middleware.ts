/** Middleware that runs before every route: security headers, then host, origin, rate and token checks. */

import type { Request, RequestHandler } from 'express';
import { rateLimit } from 'express-rate-limit';
import helmet from 'helmet';
import type { ServiceOptions } from '../options.ts';
import { Problem } from '../problem.ts';
import { isAllowedHost } from './loopback.ts';
import type { Token } from './token.ts';

/** These paths need no token. The health checks are safe to expose because they reveal nothing. */
const OPEN_PATHS: readonly string[] = ['/health', '/ready', '/login'];
/** Exempt from rate limits, so that monitoring still works under load. */
const HEALTH_CHECK_PATHS: readonly string[] = ['/health', '/ready'];
const BADGE_PATH = '/api/v1/badge.svg';

export function createSecurityMiddleware(options: ServiceOptions, token: Token | null): RequestHandler[] {
  const { requestsPerMinute, changesPerMinute } = options.limits;
  return [
    createSecurityHeaders(),
    createHostCheck(options.hostNames),
    createRateLimiter('requests', requestsPerMinute, ({ path }) => !HEALTH_CHECK_PATHS.includes(path)),
    createOriginCheck(),
    createRateLimiter('changes', changesPerMinute, isMutation),
    ...(token === null
      ? []
      : [createTokenCheck(token, options.publicBadge ? [...OPEN_PATHS, BADGE_PATH] : OPEN_PATHS)]),
  ];
}

/** Whether a request may change something. */
export function isMutation({ method }: Request): boolean {
  return method !== 'GET' && method !== 'HEAD' && method !== 'OPTIONS';
}

/** Allows only our own script and style files: no inline code, no other origins, no framing. */
function createSecurityHeaders(): RequestHandler {
  return helmet({
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: ["'none'"],
        scriptSrc: ["'self'"],
        styleSrc: ["'self'"],
        imgSrc: ["'self'", 'data:'],
        connectSrc: ["'self'"],
        frameSrc: ["'self'"],
        formAction: ["'self'"],
        baseUri: ["'none'"],
        frameAncestors: ["'none'"],
      },
    },
    crossOriginEmbedderPolicy: false,
    // Reports are sandboxed and other pages are not. Browsers warn that they can't put both in one origin-keyed agent
    // cluster.
    originAgentCluster: false,
    // The service is designed for plain HTTP on loopback.
    strictTransportSecurity: false,
    // Not `no-referrer`: a browser would then say `Origin: null` when it sends one of our forms.
    referrerPolicy: { policy: 'same-origin' },
    xFrameOptions: { action: 'deny' },
  }) as RequestHandler;
}

function createHostCheck(names: readonly string[]): RequestHandler {
  const allowedNames = names.map((name) => name.toLowerCase());
  return (request, _response, next) => {
    if (!isAllowedHost(request.headers.host, allowedNames))
      throw new Problem(421, 'unknown-host', 'unknown host name: allow it with --allow-host NAME');
    next();
  };
}

/**
 * CSRF protection. Another site can make a browser send a form or a fetch, but browsers state the origin of every
 * state-changing request. A request with a cookie but neither Origin nor Sec-Fetch-Site is therefore rejected, too.
 */
function createOriginCheck(): RequestHandler {
  return (request, _response, next) => {
    if (!isMutation(request)) return next();
    const { origin, host, cookie } = request.headers;
    const site = request.headers['sec-fetch-site'];
    const isForeignOrigin = origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`;
    const hasCookieWithoutOrigin = cookie !== undefined && origin === undefined && site === undefined;
    if (hasCookieWithoutOrigin || isForeignOrigin || (site !== undefined && site !== 'same-origin' && site !== 'none'))
      throw new Problem(
        403,
        'cross-origin',
        'cross-origin requests may not change anything; use these pages or an API client',
      );
    next();
  };
}

function createTokenCheck(token: Token, openPaths: readonly string[]): RequestHandler {
  return (request, response, next) => {
    if (openPaths.includes(request.path) || request.path.startsWith('/assets/') || token.isInHeaders(request.headers))
      return next();
    response.set('WWW-Authenticate', 'Bearer realm="ordeal"');
    throw new Problem(401, 'token-needed', 'send the token as `Authorization: Bearer …`, or log in on /login');
  };
}

function createRateLimiter(
  identifier: string,
  perMinute: number,
  isCounted: (request: Request) => boolean,
): RequestHandler {
  return rateLimit({
    windowMs: 60_000,
    limit: perMinute,
    standardHeaders: 'draft-8',
    legacyHeaders: false,
    identifier,
    // Limit by socket address. X-Forwarded-For and Forwarded are deliberately ignored, so turn off the warnings about
    // them.
    validate: { xForwardedForHeader: false, forwardedHeader: false },
    skip: (request) => !isCounted(request),
    handler: () => {
      throw new Problem(429, 'too-many-requests', `the limit is ${perMinute} per minute`, { retryAfter: 60 });
    },
  });
}
