/** /api/v1/nights: lists and shows the recorded nightly runs. The API calls a nightly run a "night". */

import { z } from 'zod';
import { outcomeSchema } from '../../checker/verdict-schema.ts';
import { NIGHTLY_ITEM_KINDS, type NightlyRun } from '../../history/store/nightly-run.ts';
import { describeNightlyRun } from '../../reports/nightly/sentence.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { groupFailures, isNew, toStripCell } from '../../reports/nightly/trends.ts';
import { indexFailures, NOT_TRACKED } from '../failures.ts';
import { describeProgress, filterNightlyRuns, isRunning } from '../nightly-runs.ts';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, defineRoute } from './route.ts';
import { failureStateSchema, fingerprintSchema, formatIsoTime, nightlyRunParams, timestampSchema } from './schemas.ts';
import { trialFilterFields } from './trials.ts';

/** Query parameters that filter nightly runs, shared by the API and the page. */
export const nightlyRunFilterFields = {
  outcome: trialFilterFields.outcome,
  anomaly: trialFilterFields.anomaly,
  system: trialFilterFields.system,
};

const nightlyRunLineSchema = z
  .strictObject({
    night: z.string(),
    date: z.string(),
    state: z.enum(['running', 'interrupted', 'finished']),
    outcome: outcomeSchema,
    failures: z.number().int().meta({ description: 'The number of distinct failures.' }),
    sentence: z.string(),
    systems: z.array(z.string()),
    commit: z.string().nullable(),
    startedAt: timestampSchema,
    endedAt: timestampSchema.nullable(),
  })
  .meta({ id: 'NightLine' });

const nightlyRunSchema = z
  .strictObject({
    ...nightlyRunLineSchema.shape,
    groups: z.array(
      z.strictObject({
        fingerprint: fingerprintSchema,
        state: failureStateSchema,
        new: z.boolean(),
        items: z.array(z.string()),
      }),
    ),
    items: z.array(
      z.strictObject({
        id: z.string(),
        kind: z.enum(NIGHTLY_ITEM_KINDS),
        outcome: outcomeSchema.nullable(),
        sentence: z.string(),
        trial: z.string().nullable().meta({ description: 'Null if this results folder does not have it.' }),
      }),
    ),
  })
  .meta({ id: 'Night' });

export function createNightlyRunRoutes({ parts }: TrialService): AnyRoute[] {
  const { nightlyRuns, listing } = parts;
  const tag = 'nights';
  return [
    defineRoute({
      method: 'get',
      path: '/nights',
      id: 'listNights',
      tag,
      summary: 'The recent nightly runs, newest first, filtered by the given fields.',
      query: z.strictObject(nightlyRunFilterFields),
      responses: {
        200: { description: 'The nightly runs.', json: z.strictObject({ nights: z.array(nightlyRunLineSchema) }) },
      },
      handle: ({ query }) => ({
        status: 200,
        json: { nights: filterNightlyRuns(nightlyRuns.listRecent(), query).map(toNightlyRunLineJson).reverse() },
      }),
    }),
    defineRoute({
      method: 'get',
      path: '/nights/{night}',
      id: 'showNight',
      tag,
      summary: 'One nightly run: its failures by id, and everything that it ran.',
      params: nightlyRunParams,
      responses: { 200: { description: 'The nightly run.', json: nightlyRunSchema } },
      handle({ params }) {
        const { run, earlier } = nightlyRuns.getWithEarlier(params.night);
        const failures = indexFailures(parts);
        const groups = groupFailures(run, earlier).map((failure) => ({
          fingerprint: failure.fingerprint,
          state: failures.get(failure.fingerprint.id)?.state ?? (NOT_TRACKED as typeof NOT_TRACKED),
          new: isNew(failure),
          items: failure.items.map(({ id }) => id),
        }));
        const items = run.items.map(({ id, kind, outcome, sentence, trial }) => ({
          id,
          kind,
          outcome,
          sentence,
          trial: trial && (listing.findTrial(trial)?.id ?? null),
        }));
        return {
          status: 200,
          json: { ...toNightlyRunLineJson(run), groups, items } satisfies z.output<typeof nightlyRunSchema>,
        };
      },
    }),
  ];
}

function toNightlyRunLineJson(run: NightlyRun): z.output<typeof nightlyRunLineSchema> {
  return {
    // The run's id, date, outcome and number of failures.
    ...toStripCell(run),
    state: isRunning(run) ? 'running' : run.interrupted ? 'interrupted' : 'finished',
    sentence: describeProgress(run) ?? describeNightlyRun(run),
    systems: systemsOf(run),
    commit: run.commit,
    startedAt: formatIsoTime(run.startedAt),
    endedAt: run.endedAt === null ? null : formatIsoTime(run.endedAt),
  };
}
