/** /api/v1/nights: the nightly runs that the store remembers. */

import { z } from 'zod';
import { outcomeSchema } from '../../checker/verdict-schema.ts';
import { NIGHTLY_ITEM_KINDS, type NightlyRun } from '../../history/store/nightly-run.ts';
import { describeNightlyRun } from '../../reports/nightly/outcome.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { groupFailures, toStripCell } from '../../reports/nightly/trends.ts';
import { nightsMatching } from '../nights.ts';
import type { TrialService } from '../trial-service.ts';
import { type AnyRoute, route } from './route.ts';
import { fingerprintSchema, isoOf, moment, nightParams } from './schemas.ts';
import { filterFields } from './trials.ts';

/** Query parameters that filter nights, shared by the API and the page. */
export const nightFilterFields = {
  outcome: filterFields.outcome,
  anomaly: filterFields.anomaly,
  system: filterFields.system,
};

const nightLineSchema = z
  .strictObject({
    night: z.string(),
    date: z.string(),
    outcome: outcomeSchema,
    failures: z.number().int().meta({ description: 'The number of distinct failures.' }),
    sentence: z.string(),
    systems: z.array(z.string()),
    commit: z.string().nullable(),
    startedAt: moment,
    endedAt: moment.nullable(),
  })
  .meta({ id: 'NightLine' });

const nightSchema = z
  .strictObject({
    ...nightLineSchema.shape,
    groups: z.array(z.strictObject({ fingerprint: fingerprintSchema, new: z.boolean(), items: z.array(z.string()) })),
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

export function nightRoutes({ parts: { nights, listing } }: TrialService): AnyRoute[] {
  const tag = 'nights';
  return [
    route({
      method: 'get',
      path: '/nights',
      id: 'listNights',
      tag,
      summary: 'The recent nights, newest first, filtered by the given fields.',
      query: z.strictObject(nightFilterFields),
      gives: { 200: { description: 'The nights.', json: z.strictObject({ nights: z.array(nightLineSchema) }) } },
      handle: ({ query }) => ({
        status: 200,
        json: { nights: nightsMatching(nights.all(), query).map(lineJson).reverse() },
      }),
    }),
    route({
      method: 'get',
      path: '/nights/{night}',
      id: 'showNight',
      tag,
      summary: 'One night: its failures by fingerprint, and everything that it ran.',
      params: nightParams,
      gives: { 200: { description: 'The night.', json: nightSchema } },
      handle({ params }) {
        const { night, earlier } = nights.upTo(params.night);
        const groups = groupFailures(night, earlier).map(({ fingerprint, memory, items }) => ({
          fingerprint,
          new: memory.seenOn === 0,
          items: items.map(({ id }) => id),
        }));
        const items = night.items.map(({ id, kind, outcome, sentence, trial }) => ({
          id,
          kind,
          outcome,
          sentence,
          trial: trial && (listing.line(trial)?.id ?? null),
        }));
        return { status: 200, json: { ...lineJson(night), groups, items } satisfies z.output<typeof nightSchema> };
      },
    }),
  ];
}

function lineJson(night: NightlyRun): z.output<typeof nightLineSchema> {
  return {
    ...toStripCell(night),
    sentence: describeNightlyRun(night),
    systems: systemsOf(night),
    commit: night.commit,
    startedAt: isoOf(night.startedAt),
    endedAt: night.endedAt === null ? null : isoOf(night.endedAt),
  };
}
