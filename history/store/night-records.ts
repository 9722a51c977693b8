/**
 * The record of a nightly run: one entry per planned item, with its measurements. The same record is written to
 * `result.json` in the night's directory, kept in the store's `nights` table, and read from other machines by `ordeal
 * merge`. It is therefore validated on input, and its types are derived from the schemas.
 */

import { z } from 'zod';
import { migrated } from '../reasons/identity.ts';
import { OUTCOMES } from '../trial-records.ts';

const TEXT_CHARS_MAX = 4000;
/** The maximum number of items in a night. A larger matrix is rejected much earlier. */
export const NIGHT_ITEMS_MAX = 20_000;

const text = z.string().max(TEXT_CHARS_MAX);
const name = z.string().min(1).max(300);
const count = z.number().int().min(0);
/** Milliseconds or nanoseconds, as the field's name says. */
const length = z.number().min(0);
const outcome = z.enum(OUTCOMES);
const calendarDate = z.string().regex(/^\d{4}-\d{2}-\d{2}$/);
/** A relative path inside the night's directory. */
const file = z
  .string()
  .max(500)
  .regex(/^(?!\/)(?!.*(^|\/)\.\.(\/|$))[\w./+@-]+$/);

/** Identifies failures with the same cause: see series/nightly/fingerprint.ts. */
export const fingerprintSchema = z
  .strictObject({
    /** Twelve hexadecimal digits of a hash of the fingerprint's components. */
    id: z.string().regex(/^[0-9a-f]{12}$/),
    outcome,
    /** The title of its report, or its message, and the system: "Stale read (raft)". It is no part of the id. */
    title: text,
    /** The code of its reason. An anomaly other than a crash has none. */
    code: name.optional(),
  })
  .overwrite(migrated);
export type Fingerprint = z.output<typeof fingerprintSchema>;

/** An item's measurements; null where one does not apply. */
export const measuresSchema = z.strictObject({
  /** The number of operations checked. */
  operations: count,
  /** The number of simulator seeds tried. */
  seeds: count,
  virtualNs: length.nullable(),
  checkMs: length.nullable(),
  p50Ns: length.nullable(),
  p99Ns: length.nullable(),
  /** The longest time from the end of a fault until throughput was back at half its usual rate. */
  recoveryNs: length.nullable(),
  /** Wall time until a canary was caught. */
  detectedMs: length.nullable(),
  /** How many faults were requested, and how many of them took effect. */
  faults: count,
  faultsBit: count,
});
export type Measures = z.output<typeof measuresSchema>;

export const NOTHING_MEASURED: Measures = {
  operations: 0,
  seeds: 0,
  virtualNs: null,
  checkMs: null,
  p50Ns: null,
  p99Ns: null,
  recoveryNs: null,
  detectedMs: null,
  faults: 0,
  faultsBit: 0,
};

export const NIGHT_ITEM_KINDS = ['replay', 'corpus', 'canary', 'trial', 'hunt'] as const;
export type NightItemKind = (typeof NIGHT_ITEM_KINDS)[number];

export const nightItemSchema = z.strictObject({
  /** A descriptive id that is stable across nights: "trial/register/kill+pause/s123". */
  id: name,
  kind: z.enum(NIGHT_ITEM_KINDS),
  system: text.optional(),
  /** What the system's file calls it. */
  systemName: z.string().optional(),
  /** The program, if the system is `maelstrom`. */
  node: z.string().optional(),
  /** A hash of what the item tests, without its seed. */
  check: name.optional(),
  title: text,
  /** The shard that ran the item, counting from 1; null if the night was not sharded. */
  shard: z.number().int().min(1).nullable(),
  /** `not-run`: the night ended before this item could run. */
  state: z.enum(['waiting', 'running', 'done', 'not-run']),
  /** Null until it is done. */
  outcome: outcome.nullable(),
  /** The result, in one sentence. */
  sentence: text,
  /** What a trial or a hunt that passed has not covered. */
  gaps: z.array(z.string()).readonly().optional(),
  silentNodes: z.array(name).readonly().optional(),
  uncalledMethods: z.array(name).readonly().optional(),
  /** The workloads, and the faults that took effect. */
  tested: z.array(z.string()).readonly().optional(),
  /** The failure that the item belongs to. */
  fingerprint: fingerprintSchema.nullable(),
  /** What that failure looked like here, if it is a violation. */
  symptoms: z.array(fingerprintSchema).readonly().optional(),
  /** A violation that the configuration expects does not fail the night. */
  isExpected: z.boolean().optional(),
  /** The trial's id in the store that recorded it. */
  trial: name.nullable(),
  seed: count.nullable(),
  report: file.nullable(),
  bundle: file.nullable(),
  /** A failure's merged log, the folder of its nodes' files, and its report before it was shrunk. */
  log: file.optional(),
  nodeFiles: file.optional(),
  original: file.optional(),
  /** The command that reruns the item; null if there is nothing to rerun. */
  again: text.nullable(),
  /** Milliseconds since 1970. */
  startedAt: count.nullable(),
  wallMs: length.nullable(),
  measures: measuresSchema,
});
export type NightItem = z.output<typeof nightItemSchema>;

/** Earlier versions recorded a hunt as a pass if it listed its violations separately. */
function withFailedHunts(items: NightItem[]): NightItem[] {
  const failed = items.filter(({ kind, outcome }) => kind === 'hunt' && outcome === 'violation');
  const isMistaken = ({ id, outcome, shard }: NightItem): boolean =>
    id === 'hunt' && outcome === 'pass' && failed.some((find) => find.shard === shard);
  return items.map((item) => (isMistaken(item) ? { ...item, outcome: 'violation' } : item));
}

/** What came of running an open failure's trial again. A run that failed is an item too. */
const replaySchema = z.strictObject({
  /** The id of its fingerprint. */
  failure: name,
  /** This night's runs that had the failure's faults, and passed. */
  cleanRuns: count,
  /** With those of earlier nights, they are enough. */
  isGone: z.boolean(),
  sentence: text,
});
export type Replay = z.output<typeof replaySchema>;

const expectedSchema = z.strictObject({ failure: name, reason: text, until: calendarDate, hasExpired: z.boolean() });
export type ExpectedFailure = z.output<typeof expectedSchema>;

export const nightSchema = z.strictObject({
  format: z.literal('ordeal-night 1'),
  /** The night's date, such as "2026-11-21". A second night on that date in the same store gets "2026-11-21-2". */
  id: z.string().max(40),
  /** The date from which all seeds are derived. */
  date: calendarDate,
  /** Which shard of the night this record covers. Null if it covers the whole night. */
  shard: z.strictObject({ index: z.number().int().min(1), count: z.number().int().min(1).max(1000) }).nullable(),
  /** Hash of the whole night's plan: shards with the same one belong together. */
  plan: z.string().regex(/^[0-9a-f]{12}$/),
  version: text,
  /** The project's commit; null outside a repository, where earlier versions stored Ordeal's. */
  commit: text.nullable(),
  /** The project's folder in its repository, unless that is the top. */
  folder: text.optional(),
  host: text,
  /** Bugs planted in every item except the canaries. */
  bugs: z.array(name).max(20),
  budgetMs: length,
  /**
   * The configuration file's path as given, relative to the run's working directory; null if the defaults were used.
   */
  config: text.nullable().default(null),
  /** What flags named in place of the configuration. */
  system: text.optional(),
  node: text.optional(),
  workload: text.optional(),
  /** The combinations that the budget had no room for. */
  unplanned: z.array(text).max(NIGHT_ITEMS_MAX).optional(),
  /** Why the plan has no hunt. */
  noHunt: z.enum(['off', 'no-time']).optional(),
  /** For each system, the faults that it and the machine allow. */
  possibleFaults: z.record(z.string(), z.array(z.string())).optional(),
  replays: z.array(replaySchema).optional(),
  expected: z.array(expectedSchema).readonly().optional(),
  startedAt: count,
  /** Null while the night is running, and stays null if it was killed. */
  endedAt: count.nullable(),
  interrupted: z.boolean(),
  items: z.array(nightItemSchema).max(NIGHT_ITEMS_MAX).overwrite(withFailedHunts),
});
export type Night = z.output<typeof nightSchema>;
