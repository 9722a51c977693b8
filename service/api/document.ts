/** The OpenAPI document of the routes, and the path it is served at. */

import { createDocument, type ZodOpenApiPathsObject } from 'zod-openapi';
import { ordealVersion } from '../../runtime/compiled.ts';
import type { AnyRoute } from './route.ts';

const API = '/api/v1';

/** `secured`: whether the API requires a token. */
export function openApiDocument(routes: readonly AnyRoute[], secured: boolean): object {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const { method, path, operation } of routes)
    paths[`${API}${path}`] = { ...paths[`${API}${path}`], [method]: operation };
  return createDocument({
    openapi: '3.1.0',
    info: {
      title: 'Ordeal',
      version: ordealVersion(),
      description: 'Start, watch, judge and compare trials of a distributed key-value store.',
      license: { name: 'MIT', identifier: 'MIT' },
    },
    servers: [{ url: '/' }],
    paths: paths as ZodOpenApiPathsObject,
    ...(secured && {
      security: [{ token: [] }],
      components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
    }),
  });
}
