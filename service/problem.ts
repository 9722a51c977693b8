/** Request errors as RFC 9457 problem details. Error pages show the same information. */

import { z } from 'zod';

/** The body of every error. `type` is always "about:blank"; `code` distinguishes errors with the same status. */
export const problemSchema = z
  .strictObject({
    type: z.literal('about:blank'),
    title: z.string(),
    status: z.number().int().min(400).max(599),
    code: z.string(),
    /** What was wrong, where, and what to do. */
    detail: z.string(),
    /** The fields of the request that were not understood. */
    errors: z.array(z.strictObject({ path: z.string(), message: z.string() })).optional(),
  })
  .meta({ id: 'Problem' });
export type ProblemBody = z.output<typeof problemSchema>;

const TITLES = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  408: 'Request Timeout',
  409: 'Conflict',
  413: 'Content Too Large',
  415: 'Unsupported Media Type',
  421: 'Misdirected Request',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  503: 'Service Unavailable',
} as const;
export type ProblemStatus = keyof typeof TITLES;

export class Problem extends Error {
  override readonly name = 'Problem';
  readonly status: ProblemStatus;
  readonly code: string;
  readonly errors: ProblemBody['errors'];
  /** Seconds to wait before retrying; null if a retry won't help. */
  readonly retryAfter: number | null;

  constructor(
    status: ProblemStatus,
    code: string,
    detail: string,
    options: { readonly errors?: ProblemBody['errors']; readonly retryAfter?: number } = {},
  ) {
    super(detail);
    this.status = status;
    this.code = code;
    this.errors = options.errors;
    this.retryAfter = options.retryAfter ?? null;
  }

  body(): ProblemBody {
    const { status, code, message: detail, errors } = this;
    return { type: 'about:blank', title: TITLES[status], status, code, detail, ...(errors && { errors }) };
  }
}

/** Builds the error for a request that fails validation. It lists the path of each invalid field. */
export function createValidationProblem(requestPart: string, error: z.ZodError): Problem {
  const errors = error.issues.slice(0, 20).map((issue) => ({
    path: [requestPart, ...issue.path.map(String)].join('.').slice(0, 200),
    message: issue.message.slice(0, 500),
  }));
  const detail = errors.map(({ path, message }) => `${path}: ${message}`).join('; ');
  return new Problem(400, 'invalid-request', detail, { errors });
}
