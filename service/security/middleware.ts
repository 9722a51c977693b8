/** Middleware that runs before every route: security headers, then host, rate, origin and token checks. */

import express, { type Request, type RequestHandler, Router } from 'express';
import { ipKeyGenerator, rateLimit } from 'express-rate-limit';
import helmet from 'helmet';
import type { ServiceOptions } from '../options.ts';
import { Problem } from '../problem.ts';
import { isAllowedHost } from './loopback.ts';
import { findSessionCookie, type Token } from './token.ts';

export const SESSION_PATHS: readonly string[] = ['/login', '/logout'];
/** These paths need no token. The health checks are safe to expose because they reveal nothing. */
const OPEN_PATHS: readonly string[] = ['/health', '/ready', ...SESSION_PATHS];
/** Exempt from rate limits, so that monitoring still works under load. */
const HEALTH_CHECK_PATHS: readonly string[] = ['/health', '/ready'];
const BADGE_PATH = '/api/v1/badge.svg';
const LOGIN_BYTES_MAX = 1 << 16;

/**
 * What a request's credentials and origin allow; `public` needs no token. Each kind has its own rate limits: behind a
 * proxy all visitors have one address, and refused requests must not lock out those who have the token.
 */
type Access = 'granted' | 'public' | 'token-needed' | 'cross-origin';

export function createSecurityMiddleware(options: ServiceOptions, token: Token | null): RequestHandler[] {
  const { requestsPerMinute, changesPerMinute } = options.limits;
  const openPaths = options.publicBadge ? [...OPEN_PATHS, BADGE_PATH] : OPEN_PATHS;
  const classifyAccess = (request: Request): Access => {
    if (isMutation(request) && isCrossOrigin(request)) return 'cross-origin';
    // Only a login has a parsed body at this point.
    if (token === null || token.isInHeaders(request.headers) || token.matches(request.body?.token)) return 'granted';
    return openPaths.includes(request.path) || request.path.startsWith('/assets/') ? 'public' : 'token-needed';
  };
  return [
    createSecurityHeaders(),
    createHostCheck(options.hostNames),
    Router().use('/login', express.urlencoded({ extended: false, limit: LOGIN_BYTES_MAX })),
    // Changes come first, so that a flood of wrong logins ends there and leaves the login page available.
    createRateLimiter('changes', changesPerMinute, classifyAccess, isMutation),
    createRateLimiter('requests', requestsPerMinute, classifyAccess, ({ path }) => !HEALTH_CHECK_PATHS.includes(path)),
    createAccessCheck(classifyAccess),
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
 * state-changing request. A request with our cookie but neither Origin nor Sec-Fetch-Site is therefore rejected, too.
 */
function isCrossOrigin({ headers }: Request): boolean {
  const { origin, host, cookie, 'sec-fetch-site': site } = headers;
  if (origin === undefined && site === undefined) return findSessionCookie(cookie) !== undefined;
  const isForeignOrigin = origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`;
  return isForeignOrigin || (site !== undefined && site !== 'same-origin' && site !== 'none');
}

function createAccessCheck(classifyAccess: (request: Request) => Access): RequestHandler {
  return (request, response, next) => {
    const access = classifyAccess(request);
    if (access === 'granted' || access === 'public') return next();
    if (access === 'cross-origin')
      throw new Problem(
        403,
        'cross-origin',
        'cross-origin requests may not change anything; use these pages or an API client. A proxy must pass on the Host header unchanged, with its port',
      );
    response.set('WWW-Authenticate', 'Bearer realm="ordeal"');
    throw new Problem(401, 'token-needed', 'send the token as `Authorization: Bearer …`, or log in on /login');
  };
}

function createRateLimiter(
  identifier: string,
  perMinute: number,
  classifyAccess: (request: Request) => Access,
  isCounted: (request: Request) => boolean,
): RequestHandler {
  return rateLimit({
    windowMs: 60_000,
    limit: perMinute,
    standardHeaders: 'draft-8',
    legacyHeaders: false,
    identifier,
    // This is the socket's address. X-Forwarded-For and Forwarded are deliberately ignored.
    keyGenerator: (request) => `${classifyAccess(request)} ${ipKeyGenerator(request.ip ?? '')}`,
    skip: (request) => !isCounted(request),
    handler: () => {
      throw new Problem(429, 'too-many-requests', `the limit is ${perMinute} per minute`, { retryAfter: 60 });
    },
  });
}
