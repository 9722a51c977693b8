/** /api/v1/trials: routes that manage trials and serve their verdicts, operations, reports and bundles. */

import { z } from 'zod';
import { outcomeSchema, verdictSchema } from '../../checker/verdict-schema.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { asVerdict } from '../../trial/stored.ts';
import { requestedSpecSchema } from '../accept-spec.ts';
import { Problem } from '../problem.ts';
import { sendReport } from '../send-report.ts';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, defineRoute } from './route.ts';
import {
  buildJobResponse,
  FAULTS_MAX,
  JOB_ACCEPTED_RESPONSES,
  type TrialJson,
  timestampSchema,
  toFaultJson,
  toTrialLineJson,
  trialLineSchema,
  trialParams,
  trialSchema,
} from './schemas.ts';

const nameSchema = z.string().min(1).max(120);
const DAY_MS = 86_400_000;
const sinceSchema = z.union([z.iso.date(), timestampSchema]).transform((text) => Date.parse(text));
/** A date includes that whole day. */
const untilSchema = z.union([
  z.iso.date().transform((day) => Date.parse(day) + DAY_MS - 1),
  timestampSchema.transform(Date.parse),
]);

/** Query parameters that filter trials, shared by the API and the page. */
export const trialFilterFields = {
  outcome: outcomeSchema.optional(),
  anomaly: nameSchema.optional().meta({ description: 'The title of a violation\'s report, such as "Stale read".' }),
  system: z.string().min(1).max(4000).optional(),
  state: z.enum(['running', 'finished', 'unfinished']).optional(),
  world: nameSchema.optional(),
  workload: nameSchema.optional(),
  bug: nameSchema.optional().meta({ description: 'A planted bug, "any" or "none".' }),
  name: nameSchema.optional().meta({ description: "Part of a trial's name, or of its upload's, in any case." }),
  from: sinceSchema.optional().meta({ description: 'Started at this moment (UTC) or later.' }),
  to: untilSchema.optional().meta({ description: 'Started at this moment (UTC) or earlier.' }),
};
export const PAGE_MAX = 200;

const operationSchema = z
  .strictObject({
    index: z.number().int(),
    process: z.number().int(),
    f: z.string(),
    key: z.string().nullable(),
    value: z.json(),
    outcome: z.enum(['ok', 'fail', 'info']),
    result: z.json(),
    error: z.string().nullable(),
    invokedAt: z.number().int(),
    completedAt: z.number().int().nullable(),
    node: z.string().nullable(),
  })
  .meta({ id: 'Operation', description: 'Times are nanoseconds since the start of the trial.' });

const nanosecondsSchema = z.coerce.number().int().min(0);

export function createTrialRoutes(trialService: TrialService): AnyRoute[] {
  const { database, listing, jobs, background } = trialService.parts;
  const tag = 'trials';
  return [
    defineRoute({
      method: 'get',
      path: '/trials',
      id: 'listTrials',
      tag,
      summary: 'Trials, newest first, filtered by the given fields.',
      query: z.strictObject({
        ...trialFilterFields,
        limit: z.coerce.number().int().min(1).max(PAGE_MAX).default(50),
        before: z.coerce.number().int().min(1).optional().meta({ description: 'The `next` of the previous page.' }),
      }),
      responses: {
        200: {
          description: 'A page of trials.',
          json: z.strictObject({
            trials: z.array(trialLineSchema),
            total: z.number().int(),
            next: z.number().int().nullable(),
          }),
        },
      },
      handle({ query: { limit, before, ...filter } }) {
        const { trials, total, next } = listing.page(filter, limit, before ?? null);
        return { status: 200, json: { trials: trials.map(toTrialLineJson), total, next } };
      },
    }),
    defineRoute({
      method: 'post',
      path: '/trials',
      id: 'startTrial',
      tag,
      summary: 'Puts a trial into the queue. Every field of the spec may be left out.',
      body: z.strictObject({
        spec: requestedSpecSchema,
        failFast: z.boolean().optional().meta({ description: 'End a trial on processes at its first violation.' }),
      }),
      responses: JOB_ACCEPTED_RESPONSES,
      // Pass the spec as it was sent: the schema's defaults would override the system's own.
      handle: ({ http, body }) => buildJobResponse(trialService.startTrial(http.body.spec, body.failFast)),
    }),
    defineRoute({
      method: 'get',
      path: '/trials/{trial}',
      id: 'showTrial',
      tag,
      summary: 'One trial: its spec, its verdict in a sentence, its faults.',
      params: trialParams,
      responses: { 200: { description: 'The trial.', json: trialSchema } },
      async handle({ params }) {
        const row = trialService.getTrial(params.trial);
        const sentence = (await trialService.describeVerdict(row))?.whole ?? null;
        const line = listing.findTrial(row.id);
        if (line === null) throw new Problem(404, 'no-such-trial', `trial "${row.id}" was deleted just now`);
        const verdict = asVerdict(row.verdict);
        const json: TrialJson = {
          ...toTrialLineJson(line),
          spec: row.spec as TrialJson['spec'],
          uploaded: isImportedHistory(row),
          nodes: [...row.nodes],
          provenance: row.provenance as TrialJson['provenance'],
          marks: row.marks,
          traceHash: row.traceHash,
          sentence,
          reasons: [...(verdict?.reasons ?? [])],
          anomalies: verdict?.anomalies.length ?? 0,
          statistics: verdict?.statistics ?? null,
          // Counting millions of rows is slow, so prefer the verdict's count.
          operations: verdict?.statistics.operations ?? database.countOperations(row.id),
          faults: database.readFaults(row.id).slice(0, FAULTS_MAX).map(toFaultJson),
          shrunkTo: listing.listShrunkFrom(line).map(({ id }) => id),
          night: trialService.findNightlyRun(row.id)?.id ?? null,
          report: trialService.hasReport(row),
          job: jobs.findByTrial(row.id)?.number ?? null,
        };
        return { status: 200, json };
      },
    }),
    defineRoute({
      method: 'delete',
      path: '/trials/{trial}',
      id: 'deleteTrial',
      tag,
      summary: 'Deletes a trial and all its recorded data.',
      params: trialParams,
      responses: { 204: { description: 'Deleted.' } },
      async handle({ params }) {
        await trialService.delete(params.trial);
        return { status: 204 };
      },
    }),
    defineRoute({
      method: 'post',
      path: '/trials/{trial}/cancel',
      id: 'cancelTrial',
      tag,
      summary: 'Ends a running trial early; what was recorded is judged.',
      params: trialParams,
      responses: JOB_ACCEPTED_RESPONSES,
      handle: ({ params }) => buildJobResponse(trialService.cancelTrial(params.trial)),
    }),
    defineRoute({
      method: 'post',
      path: '/trials/{trial}/judge',
      id: 'judgeTrial',
      tag,
      summary: "Judges or rejudges a trial's record and writes its report.",
      params: trialParams,
      responses: JOB_ACCEPTED_RESPONSES,
      handle: ({ params }) => buildJobResponse(trialService.judge(params.trial)),
    }),
    defineRoute({
      method: 'post',
      path: '/trials/{trial}/again',
      id: 'startTrialAgain',
      tag,
      summary: 'Replays the same spec, as a new trial.',
      params: trialParams,
      responses: JOB_ACCEPTED_RESPONSES,
      handle: ({ params }) => buildJobResponse(trialService.rerunTrial(params.trial)),
    }),
    defineRoute({
      method: 'get',
      path: '/trials/{trial}/verdict',
      id: 'showVerdict',
      tag,
      summary: 'The verdict, with its anomalies and the operations that prove them.',
      params: trialParams,
      responses: { 200: { description: 'The verdict.', json: verdictSchema } },
      handle({ params }) {
        const verdict = asVerdict(trialService.getTrial(params.trial).verdict);
        if (verdict === null)
          throw new Problem(404, 'not-judged', 'the trial has no verdict yet: POST /judge judges its record');
        return { status: 200, json: verdict };
      },
    }),
    defineRoute({
      method: 'get',
      path: '/trials/{trial}/operations',
      id: 'listOperations',
      tag,
      summary:
        'Operations in order of invocation, by key, function, process and time. A page may hold fewer than asked for.',
      params: trialParams,
      query: z.strictObject({
        key: z.string().max(500).optional(),
        f: nameSchema.optional(),
        process: z.coerce.number().int().min(0).optional(),
        from: nanosecondsSchema.optional().meta({ description: 'Invoked at this time or later, in nanoseconds.' }),
        to: nanosecondsSchema.optional().meta({ description: 'Invoked at this time or earlier, in nanoseconds.' }),
        limit: z.coerce.number().int().min(1).max(5000).default(1000),
        after: z.coerce.number().int().min(-1).default(-1).meta({ description: 'The `next` of the previous page.' }),
      }),
      responses: {
        200: {
          description: 'A page of operations.',
          json: z.strictObject({ operations: z.array(operationSchema), next: z.number().int().nullable() }),
        },
      },
      handle({ params, query: { limit, after, ...filter } }) {
        trialService.getTrial(params.trial);
        return { status: 200, json: listing.operations(params.trial, filter, limit, after) };
      },
    }),
    defineRoute({
      method: 'get',
      path: '/trials/{trial}/report',
      id: 'showReport',
      tag,
      summary: 'The report: one self-contained HTML page.',
      params: trialParams,
      responses: { 200: { description: 'The page, sandboxed.', media: 'text/html' } },
      async handle({ params, response }) {
        trialService.getTrial(params.trial);
        await sendReport(response, database.directory, params.trial);
        return null;
      },
    }),
    defineRoute({
      method: 'get',
      path: '/trials/{trial}/bundle',
      id: 'downloadBundle',
      tag,
      summary: 'The whole trial as one file, for `ordeal import` or another service.',
      params: trialParams,
      responses: { 200: { description: 'The bundle.', media: 'application/octet-stream' } },
      async handle({ params, response }) {
        const trial = trialService.getTrial(params.trial);
        if (trial.verdict === null)
          throw new Problem(409, 'not-judged', 'the trial has no verdict yet: POST /judge judges its record');
        const bundle = await background.packBundle(trial.id);
        response.attachment(`${trial.id}.ordeal`).type('application/octet-stream').end(bundle);
        return null;
      },
    }),
  ];
}
