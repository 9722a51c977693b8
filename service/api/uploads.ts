/**
 * Routes for uploading histories and bundles (exported trials). The request body is the file, and is streamed to disk.
 */

import type { Request } from 'express';
import { z } from 'zod';
import { ModelError } from '../../checker/models/history-model.ts';
import { LINEARIZABLE_MODELS } from '../../checker/models/registry.ts';
import { parseColumns } from '../../history/formats/dialect/columns.ts';
import { FORMATS } from '../../history/formats/registry.ts';
import type { Json } from '../../history/operation.ts';
import type { ImportOptions, JudgeNames } from '../../trial/imported/import-options.ts';
import { parseLooseJson } from '../../trial/imported/loose-json.ts';
import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { resolveJudge } from '../../trial/project/judges.ts';
import { Problem } from '../problem.ts';
import type { Job } from '../queue/jobs.ts';
import type { Task, WithOverrideNotes } from '../queue/tasks.ts';
import type { TrialService, TrialServiceParts } from '../trial-service.ts';
import { receiveUpload, removeUpload } from '../work/uploads.ts';
import { type AnyRoute, defineRoute } from './route.ts';
import { buildJobResponse, JOB_ACCEPTED_RESPONSES } from './schemas.ts';

const BINARY = 'application/octet-stream';
const HISTORY_MEDIA = [BINARY, 'application/x-ndjson', 'application/edn', 'application/gzip', 'text/plain'];
const BUNDLE_MEDIA = [BINARY];

const FORMAT_NAMES = ['auto', ...FORMATS.map(({ name }) => name)] as [string, ...string[]];

/** No realistic initial value is longer than this. */
export const INITIAL_CHARS_MAX = 1000;

/**
 * Query parameters for reading and judging a history. They mirror the flags of `ordeal check` and default to
 * auto-detection.
 */
const historyQueryFields = {
  model: z
    .string()
    .max(200)
    .optional()
    .meta({
      description:
        'The model to check against: "auto", a built-in name, or a file that the service has loaded. ' +
        'Default: as in ordeal.yaml, else "auto".',
    }),
  workload: z
    .string()
    .max(200)
    .optional()
    .meta({ description: 'In place of a model: judge as a trial of this workload would.' }),
  expect: z
    .string()
    .max(200)
    // In a query, an unescaped plus arrives as a space, and PL-2 is a weaker level than PL-2+.
    .overwrite((levels) => levels.replace(/(?<=pl-2) (?=,|$)/gi, '+'))
    .optional()
    .meta({ description: 'The consistency model required to pass, as for `ordeal check --expect`.' }),
  format: z.enum(FORMAT_NAMES).default('auto').meta({ description: 'The file format.' }),
  initial: z
    .string()
    .min(1)
    .max(INITIAL_CHARS_MAX)
    .transform(parseInitialParam)
    .optional()
    .meta({
      description:
        'Initial value of a register, key or counter, or the permits of a semaphore. JSON (3, "text", null) or a plain word. ' +
        'The default depends on the model and format.',
    }),
  nilReads: z.enum(['auto', 'value', 'any']).default('auto').meta({
    description:
      'Meaning of a read of nil (null in JSON): it found nothing (value), or its result is unknown (any). Detected by default.',
  }),
  tuples: z.enum(['auto', 'yes', 'no']).default('auto').meta({
    description: "Whether values are [key value] tuples of Jepsen's independent tests. Detected by default.",
  }),
  columns: z.string().max(INITIAL_CHARS_MAX).transform(validateColumnsParam).optional().meta({
    description: 'Field names in a table or in JSON: process=client,f=op,key=item,value=qty,start=sent,end=received.',
  }),
};

function parseInitialParam(text: string, context: z.RefinementCtx<string>): Json {
  // Reject numbers that overflow to Infinity, which can't be stored as JSON.
  const value = z.json().safeParse(parseLooseJson(text));
  if (value.success) return value.data;
  context.addIssue(`${JSON.stringify(text.slice(0, 60))} is not JSON; write for example 0, "text" or null`);
  return z.NEVER;
}

function validateColumnsParam(text: string, context: z.RefinementCtx<string>): string {
  try {
    parseColumns(text);
  } catch (error) {
    context.addIssue((error as Error).message);
  }
  return text;
}

/** Throws Problem 400 if the model rejects the initial value. Runs before the file is received. */
function requireValidInitial(name: string, initial: Json | undefined): void {
  const model = LINEARIZABLE_MODELS.find((candidate) => candidate.name === name);
  if (model === undefined) return;
  try {
    model.createStateMachine(initial ?? model.initial);
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    throw createQueryProblem('initial', error.message);
  }
}

/** A request may name only what the service has loaded, so it never chooses code to run. Throws Problem 400. */
function resolveJudgeNames(
  names: JudgeNames,
  { definitions, project }: TrialServiceParts,
): ImportOptions & WithOverrideNotes {
  if (names.model !== undefined && names.workload !== undefined)
    throw createQueryProblem('workload', 'name either a model or a workload, not both');
  const known = { model: ['auto', ...definitions.models.keys()], workload: [...definitions.workloads.keys()] };
  for (const role of ['model', 'workload'] as const) {
    const name = names[role];
    if (name !== undefined && !known[role].includes(name))
      throw createQueryProblem(role, describeUnknownName(role, name, known[role]));
  }
  try {
    const { options: checkerOptions, notes } = resolveJudge(
      { source: 'the project', target: project },
      { source: 'the request', target: { ...names, definitions } },
    );
    return { ...checkerOptions, ...(notes.length > 0 && { notes }) };
  } catch (error) {
    throw error instanceof InputError ? createQueryProblem('expect', error.message) : error;
  }
}

function createQueryProblem(parameter: string, message: string): Problem {
  const path = `query.${parameter}`;
  return new Problem(400, 'invalid-request', `${path}: ${message}`, {
    errors: [{ path, message: message.slice(0, 500) }],
  });
}

/** The uploader's name for the file. Displayed only, never used as a path. */
const fileNameSchema = z
  .string()
  .min(1)
  .max(120)
  .regex(/^[^/\\\p{Cc}]*$/u, 'must not contain slashes or control characters');

export function createUploadRoutes(trialService: TrialService): AnyRoute[] {
  const tag = 'uploads';
  return [
    defineRoute({
      method: 'post',
      path: '/checks',
      id: 'checkHistory',
      tag,
      summary: 'Judges an uploaded history. The body is the file, gzip allowed; the job names the resulting trial.',
      query: z.strictObject({
        name: fileNameSchema.default('uploaded'),
        ...historyQueryFields,
      }),
      upload: HISTORY_MEDIA,
      responses: JOB_ACCEPTED_RESPONSES,
      handle: async ({ http, query: { name, format, initial, nilReads, tuples, columns, ...names } }) => {
        const judgeOptions = resolveJudgeNames(names, trialService.parts);
        requireValidInitial(judgeOptions.model, initial);
        const options = {
          ...judgeOptions,
          format,
          ...(initial === undefined ? {} : { initial }),
          ...(nilReads === 'auto' ? {} : { nilReads }),
          ...(tuples === 'auto' ? {} : { tuples: tuples === 'yes' }),
          ...(columns === undefined ? {} : { columns }),
        };
        return buildJobResponse(
          await receiveAndEnqueue(http, HISTORY_MEDIA, (upload) => ({ kind: 'check', upload, name, ...options })),
        );
      },
    }),
    defineRoute({
      method: 'post',
      path: '/bundles',
      id: 'importBundle',
      tag,
      summary: 'Imports a trial bundle into the results folder.',
      query: z.strictObject({ name: fileNameSchema.default('uploaded') }),
      upload: BUNDLE_MEDIA,
      responses: JOB_ACCEPTED_RESPONSES,
      handle: async ({ http, query }) =>
        buildJobResponse(
          await receiveAndEnqueue(http, BUNDLE_MEDIA, (upload) => ({ kind: 'import', upload, ...query })),
        ),
    }),
  ];

  async function receiveAndEnqueue(
    http: Request,
    mediaTypes: readonly string[],
    buildTask: (upload: string) => Task,
  ): Promise<Job> {
    const { jobRunner, database, limits } = trialService.parts;
    const type = http.headers['content-type']?.split(';')[0]?.trim().toLowerCase() ?? BINARY;
    if (!mediaTypes.includes(type))
      throw new Problem(
        415,
        'media-type',
        `send the file as ${BINARY}; ${JSON.stringify(type.slice(0, 60))} is not supported`,
      );
    // Check before receiving the file.
    jobRunner.requireCapacity('checks');
    const contentLength = http.headers['content-length'];
    const upload = await receiveUpload(
      database.directory,
      http,
      contentLength === undefined ? null : Number(contentLength),
      limits,
    );
    try {
      return jobRunner.add(buildTask(upload));
    } catch (error) {
      removeUpload(database.directory, upload);
      throw error;
    }
  }
}
