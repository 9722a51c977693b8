/** Generates the OpenAPI document from the API's route definitions. */

import { createDocument, type ZodOpenApiPathsObject } from 'zod-openapi';
import { ordealVersion } from '../../runtime/compiled.ts';
import type { AnyRoute } from './route.ts';

const API_PREFIX = '/api/v1';

export function buildOpenApiDocument(routes: readonly AnyRoute[], requiresToken: boolean): object {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const { method, path, operation } of routes)
    paths[`${API_PREFIX}${path}`] = { ...paths[`${API_PREFIX}${path}`], [method]: operation };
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
    ...(requiresToken && {
      security: [{ token: [] }],
      components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
    }),
  });
}
