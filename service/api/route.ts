/**
 * A route as data: its inputs, responses and handler. The same schemas validate requests and generate the OpenAPI
 * document, so the two can't drift apart.
 */

import type { Request, RequestHandler, Response, Router } from 'express';
import { z } from 'zod';
import type { ZodOpenApiOperationObject, ZodOpenApiResponseObject } from 'zod-openapi';
import { isTooDeep, TOO_DEEP } from '../../trial/spec/nesting.ts';
import { createValidationProblem, Problem, problemSchema } from '../problem.ts';

type Fields = z.ZodObject<z.ZodRawShape>;
type Parsed<S> = S extends z.ZodType ? z.output<S> : undefined;

export interface RouteResponse {
  readonly status: 200 | 202 | 204;
  readonly json?: unknown;
  readonly location?: string;
}

export interface Route<P extends Fields | undefined, Q extends Fields | undefined, B extends z.ZodType | undefined> {
  readonly method: 'get' | 'post' | 'delete';
  /** The path relative to /api/v1, with parameters in braces. */
  readonly path: string;
  readonly id: string;
  readonly tag: string;
  readonly summary: string;
  readonly params?: P;
  readonly query?: Q;
  /** A JSON body. */
  readonly body?: B;
  /** Media types accepted for a raw body. */
  readonly upload?: readonly string[];
  /** Successful responses, each with a JSON schema or another media type. */
  readonly responses: {
    readonly [status: string]: { readonly description: string; readonly json?: z.ZodType; readonly media?: string };
  };
  /** Returns the response to send, or null if the handler has written it itself. */
  handle(request: {
    readonly params: Parsed<P>;
    readonly query: Parsed<Q>;
    readonly body: Parsed<B>;
    readonly http: Request;
    readonly response: Response;
  }): RouteResponse | null | Promise<RouteResponse | null>;
}

/** A route with its type parameters erased. */
export interface AnyRoute {
  readonly method: 'get' | 'post' | 'delete';
  readonly path: string;
  readonly handler: RequestHandler;
  readonly operation: ZodOpenApiOperationObject;
}

export function defineRoute<
  P extends Fields | undefined = undefined,
  Q extends Fields | undefined = undefined,
  B extends z.ZodType | undefined = undefined,
>(definition: Route<P, Q, B>): AnyRoute {
  const { method, path } = definition;
  return { method, path, handler: createHandler(definition), operation: buildOpenApiOperation(definition) };
}

function createHandler<P extends Fields | undefined, Q extends Fields | undefined, B extends z.ZodType | undefined>(
  definition: Route<P, Q, B>,
): RequestHandler {
  return async (http, response) => {
    const params = parseRequestPart('path', definition.params, http.params) as Parsed<P>;
    const query = parseRequestPart('query', definition.query ?? EMPTY_QUERY_SCHEMA, http.query) as Parsed<Q>;
    // Only application/json is parsed; any other type would look like an empty body.
    if (definition.body !== undefined && http.is('application/json') === false)
      throw new Problem(415, 'media-type', 'send the body as application/json');
    if (isTooDeep(http.body)) throw new Problem(400, 'invalid-request', `the body ${TOO_DEEP}`);
    const body = parseRequestPart(
      'body',
      definition.body,
      definition.body === undefined ? undefined : http.body,
    ) as Parsed<B>;
    const result = await definition.handle({ params, query, body, http, response });
    if (result === null) return;
    response.status(result.status);
    if (result.location !== undefined) response.location(result.location);
    if (result.json === undefined) response.end();
    else response.json(result.json);
  };
}

const EMPTY_QUERY_SCHEMA = z.strictObject({});

function parseRequestPart(part: string, schema: z.ZodType | undefined, input: unknown): unknown {
  if (schema === undefined) return undefined;
  const result = schema.safeParse(input);
  if (!result.success) throw createValidationProblem(part, result.error);
  return result.data;
}

function buildOpenApiOperation<
  P extends Fields | undefined,
  Q extends Fields | undefined,
  B extends z.ZodType | undefined,
>(definition: Route<P, Q, B>): ZodOpenApiOperationObject {
  const { id, tag, summary, params, query, body, upload, responses: successResponses } = definition;
  const responses: Record<string, ZodOpenApiResponseObject> = {};
  for (const [status, { description, json, media }] of Object.entries(successResponses))
    responses[status] = {
      description,
      ...(json !== undefined && { content: { 'application/json': { schema: json } } }),
      ...(media !== undefined && { content: { [media]: { schema: z.string() } } }),
    };
  return {
    operationId: id,
    tags: [tag],
    summary,
    requestParams: { ...(params && { path: params }), ...(query && { query }) },
    ...(body && { requestBody: { required: true, content: { 'application/json': { schema: body } } } }),
    ...(upload && {
      requestBody: {
        required: true,
        content: Object.fromEntries(upload.map((type) => [type, { schema: z.string().meta({ format: 'binary' }) }])),
      },
    }),
    responses: {
      ...responses,
      default: {
        description: 'What was wrong, and what to do about it.',
        content: { 'application/problem+json': { schema: problemSchema } },
      },
    },
  } as ZodOpenApiOperationObject;
}

/** Adds the routes, and a 405 response for other methods on their paths. */
export function mountRoutes(router: Router, routes: readonly AnyRoute[]): void {
  const methods = new Map<string, string[]>();
  for (const { method, path, handler } of routes) {
    const expressPath = path.replace(/\{(\w+)\}/g, ':$1');
    router[method](expressPath, handler);
    methods.getOrInsert(expressPath, []).push(method.toUpperCase());
  }
  for (const [expressPath, allowed] of methods)
    router.all(expressPath, (_request, response) => {
      response.set('Allow', [...allowed, ...(allowed.includes('GET') ? ['HEAD'] : [])].join(', '));
      throw new Problem(405, 'method-not-allowed', `this path accepts ${allowed.join(', ')}`);
    });
}
