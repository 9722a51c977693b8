/** Routes that aggregate trials: comparisons, failures by fingerprint, nightly trends, and the status badge. */

import { z } from 'zod';
import { outcomeSchema } from '../../checker/verdict-schema.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { computeTrends } from '../../reports/nightly/trends.ts';
import { badge } from '../badge.ts';
import { type ComparedTrial, compare, differenceSchema, measureSchema } from '../compare.ts';
import { withMessages } from '../failures.ts';
import { type Standing, standingOf, standingsOf } from '../standing.ts';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, route } from './route.ts';
import {
  FAULTS_MAX,
  faultJson,
  faultSchema,
  fingerprintSchema,
  isoOf,
  lineJson,
  moment,
  trialLineSchema,
  trialParams,
} from './schemas.ts';

const comparedSchema = z.strictObject({
  id: z.string(),
  outcome: outcomeSchema.nullable(),
  sentence: z.string().nullable(),
  faults: z.array(faultSchema),
});

const standingSchema = z.strictObject({
  system: z.string().nullable(),
  what: z.enum(['night', 'trial', 'nothing']),
  outcome: outcomeSchema.nullable(),
  at: moment.nullable(),
  name: z.string().nullable(),
});
/** Other parameters are ignored, because links to badges often carry some. */
const oneSystem = z.object({ system: z.string().max(4000).optional() });

const standingJson = ({ at, ...rest }: Standing) => ({ ...rest, at: at === null ? null : isoOf(at) });

export function insightRoutes(trialService: TrialService): AnyRoute[] {
  const { failures, nights } = trialService.parts;
  const tag = 'insight';
  return [
    route({
      method: 'get',
      path: '/compare',
      id: 'compareTrials',
      tag,
      summary: 'Two trials side by side: spec, schedule, latency, coverage.',
      query: z.strictObject({ a: trialParams.shape.trial, b: trialParams.shape.trial }),
      gives: {
        200: {
          description: 'What differs.',
          json: z.strictObject({
            a: comparedSchema,
            b: comparedSchema,
            spec: z.array(differenceSchema),
            sameSchedule: z.boolean(),
            measures: z.array(measureSchema),
            marks: z.array(measureSchema),
          }),
        },
      },
      async handle({ query }) {
        const { a, b, ...rest } = await compare(trialService, query.a, query.b);
        return { status: 200, json: { a: comparedJson(a), b: comparedJson(b), ...rest } };
      },
    }),
    route({
      method: 'get',
      path: '/failures',
      id: 'listFailures',
      tag,
      summary: 'Trials that did not pass, grouped by fingerprint; most recent group first.',
      gives: {
        200: {
          description: 'Groups of failures. `complete` is false while some of the latest are not grouped yet.',
          json: z.strictObject({
            groups: z.array(
              z.strictObject({
                fingerprint: fingerprintSchema,
                message: z
                  .string()
                  .nullable()
                  .meta({ description: 'The sentence of the latest trial; only for the most recent groups.' }),
                count: z.number().int(),
                planted: z.number().int(),
                first: trialLineSchema,
                last: trialLineSchema,
                trials: z.array(trialLineSchema),
              }),
            ),
            complete: z.boolean(),
          }),
        },
      },
      async handle() {
        const { groups, complete } = failures.groups();
        const quoted = await withMessages(groups, (trial) => trialService.quote(trial));
        const json = quoted.map(({ first, last, trials, ...counted }) => ({
          ...counted,
          first: lineJson(first),
          last: lineJson(last),
          trials: trials.map(lineJson),
        }));
        return { status: 200, json: { groups: json, complete } };
      },
    }),
    route({
      method: 'get',
      path: '/trends',
      id: 'showTrends',
      tag,
      summary: 'Metrics for each night, oldest first.',
      query: oneSystem,
      gives: {
        200: {
          description: 'One series per metric.',
          json: z.strictObject({
            trends: z.array(
              z.strictObject({
                name: z.string(),
                unit: z.enum(['count', 'share', 'ns', 'ms']),
                points: z.array(z.strictObject({ night: z.string(), date: z.string(), value: z.number().nullable() })),
              }),
            ),
          }),
        },
      },
      handle({ query }) {
        const system = trialService.parts.listing.resolveSystemName(query.system);
        const chosen = nights.all().filter((night) => system === undefined || systemsOf(night).includes(system));
        return { status: 200, json: { trends: computeTrends(chosen) } };
      },
    }),
    route({
      method: 'get',
      path: '/standing',
      id: 'showStanding',
      tag,
      summary: "Outcome of each system's latest finished night, or else of its latest trial without a planted bug.",
      query: oneSystem,
      gives: {
        200: {
          description: 'The standing of the given system, or else the worst; and that of each system.',
          json: standingSchema.extend({ systems: z.array(standingSchema) }),
        },
      },
      handle({ query }) {
        const all = standingsOf(trialService);
        const system = trialService.parts.listing.resolveSystemName(query.system);
        return {
          status: 200,
          json: { ...standingJson(standingOf(all, system)), systems: all.map(standingJson) },
        };
      },
    }),
    route({
      method: 'get',
      path: '/badge.svg',
      id: 'showBadge',
      tag,
      summary: 'The standing as a badge, with its age.',
      query: oneSystem,
      gives: { 200: { description: 'The picture.', media: 'image/svg+xml' } },
      handle({ query, response }) {
        // Other sites may embed the badge; that reveals nothing but the image.
        response.set({ 'Cache-Control': 'no-cache, max-age=0', 'Cross-Origin-Resource-Policy': 'cross-origin' });
        response.type('image/svg+xml');
        const system = trialService.parts.listing.resolveSystemName(query.system);
        response.send(badge(standingOf(standingsOf(trialService), system), Date.now()));
        return null;
      },
    }),
  ];
}

function comparedJson({ trial, sentence, faults }: ComparedTrial): z.output<typeof comparedSchema> {
  return {
    id: trial.id,
    outcome: trial.outcome,
    sentence: sentence?.whole ?? null,
    faults: faults.slice(0, FAULTS_MAX).map(faultJson),
  };
}
