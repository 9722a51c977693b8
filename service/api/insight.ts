/**
 * Routes that aggregate trials: comparisons, failures grouped by fingerprint (their symptom), trends over nightly runs,
 * and each system's standing (its latest outcome), as JSON or as a badge.
 */

import { z } from 'zod';
import { outcomeSchema } from '../../checker/verdict-schema.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { computeTrends } from '../../reports/nightly/trends.ts';
import { renderBadge } from '../badge.ts';
import { type ComparedTrial, compareTrials, differenceSchema, measureSchema } from '../compare.ts';
import { countPlanted, GROUP_TRIALS_SHOWN } from '../failures.ts';
import { listStandings, type Standing, selectStanding } from '../standing.ts';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, defineRoute } from './route.ts';
import {
  FAULTS_MAX,
  failureStateSchema,
  faultSchema,
  fingerprintSchema,
  formatIsoTime,
  timestampSchema,
  toFaultJson,
  toTrialLineJson,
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
  what: z.enum(['night', 'trial', 'failure', 'nothing']),
  outcome: outcomeSchema.nullable(),
  at: timestampSchema.nullable(),
  name: z.string().nullable(),
});
/** Other parameters are ignored, because links to badges often carry some. */
const systemQuerySchema = z.object({ system: z.string().max(4000).optional() });

const toStandingJson = ({ system, what, outcome, at, name }: Standing) => ({
  system,
  what,
  outcome,
  at: at === null ? null : formatIsoTime(at),
  name,
});

export function createInsightRoutes(trialService: TrialService): AnyRoute[] {
  const { nightlyRuns } = trialService.parts;
  const tag = 'insight';
  return [
    defineRoute({
      method: 'get',
      path: '/compare',
      id: 'compareTrials',
      tag,
      summary: 'Two trials side by side: spec, schedule, latency, coverage.',
      query: z.strictObject({ a: trialParams.shape.trial, b: trialParams.shape.trial }),
      responses: {
        200: {
          description: 'What differs.',
          json: z.strictObject({
            a: comparedSchema,
            b: comparedSchema,
            spec: z.array(differenceSchema),
            sameSchedule: z.boolean().nullable().meta({ description: 'Null unless both have a schedule of faults.' }),
            measures: z.array(measureSchema),
            marks: z.array(measureSchema),
          }),
        },
      },
      async handle({ query }) {
        const { a, b, ...rest } = await compareTrials(trialService, query.a, query.b);
        return { status: 200, json: { a: toComparedJson(a), b: toComparedJson(b), ...rest } };
      },
    }),
    defineRoute({
      method: 'get',
      path: '/failures',
      id: 'listFailures',
      tag,
      summary: 'The failures, and the other trials that did not pass, grouped by failure id; most recent first.',
      responses: {
        200: {
          description: 'Groups of failures. `complete` is false while some trials are not grouped yet.',
          json: z.strictObject({
            groups: z.array(
              z.strictObject({
                fingerprint: fingerprintSchema,
                state: failureStateSchema,
                message: z.string().meta({ description: 'What happened, in one sentence.' }),
                count: z.number().int(),
                planted: z.number().int(),
                firstSeenAt: timestampSchema,
                lastSeenAt: timestampSchema,
                first: trialLineSchema.nullable().meta({ description: 'Null if no trial is stored.' }),
                last: trialLineSchema.nullable(),
                trials: z.array(trialLineSchema),
              }),
            ),
            complete: z.boolean(),
          }),
        },
      },
      handle() {
        const { groups, complete } = trialService.listFailureGroups();
        const json = groups.map(({ fingerprint, state, finding, trials, firstSeenAt, lastSeenAt }) => {
          const shown = trials.slice(0, GROUP_TRIALS_SHOWN).map(toTrialLineJson);
          return {
            fingerprint,
            state,
            message: finding.headline,
            count: trials.length,
            planted: countPlanted(trials),
            firstSeenAt: formatIsoTime(firstSeenAt),
            lastSeenAt: formatIsoTime(lastSeenAt),
            first: trials.slice(-1).map(toTrialLineJson)[0] ?? null,
            last: shown[0] ?? null,
            trials: shown,
          };
        });
        return { status: 200, json: { groups: json, complete } };
      },
    }),
    defineRoute({
      method: 'get',
      path: '/trends',
      id: 'showTrends',
      tag,
      summary: 'Metrics for each nightly run, oldest first.',
      query: systemQuerySchema,
      responses: {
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
        const matchingRuns = nightlyRuns
          .listRecent()
          .filter((run) => system === undefined || systemsOf(run).includes(system));
        return { status: 200, json: { trends: computeTrends(matchingRuns) } };
      },
    }),
    defineRoute({
      method: 'get',
      path: '/standing',
      id: 'showStanding',
      tag,
      summary:
        "Outcome of each system's latest nightly run, or else of its latest trial. An open failure keeps it from passing.",
      query: systemQuerySchema,
      responses: {
        200: {
          description: 'The standing of the given system, or else the worst; and that of each system.',
          json: standingSchema.extend({ systems: z.array(standingSchema) }),
        },
      },
      handle({ query }) {
        const standings = listStandings(trialService);
        const system = trialService.parts.listing.resolveSystemName(query.system);
        return {
          status: 200,
          json: { ...toStandingJson(selectStanding(standings, system)), systems: standings.map(toStandingJson) },
        };
      },
    }),
    defineRoute({
      method: 'get',
      path: '/badge.svg',
      id: 'showBadge',
      tag,
      summary: 'The standing as a badge, with its age.',
      query: systemQuerySchema,
      responses: { 200: { description: 'The picture.', media: 'image/svg+xml' } },
      handle({ query, response }) {
        // Other sites may embed the badge; that reveals nothing but the image.
        response.set({ 'Cache-Control': 'no-cache, max-age=0', 'Cross-Origin-Resource-Policy': 'cross-origin' });
        response.type('image/svg+xml');
        const system = trialService.parts.listing.resolveSystemName(query.system);
        response.send(renderBadge(selectStanding(listStandings(trialService), system), Date.now()));
        return null;
      },
    }),
  ];
}

function toComparedJson({ trial, sentence, faults }: ComparedTrial): z.output<typeof comparedSchema> {
  return {
    id: trial.id,
    outcome: trial.outcome,
    sentence: sentence?.whole ?? null,
    faults: (faults ?? []).slice(0, FAULTS_MAX).map(toFaultJson),
  };
}
