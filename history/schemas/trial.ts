/** A trial's own row in the results database, and the counts of its reruns. */

import { z } from 'zod';
import { OUTCOMES } from '../trial-records.ts';
import { count, date, json, name } from './fields.ts';

export const newTrialSchema = z.object({
  spec: json,
  seed: count.nullable(),
  system: name.nullable(),
  world: name.nullable(),
  workload: name.nullable(),
  nodes: z.array(name).readonly(),
  /** Milliseconds since 1970. */
  startedAt: date,
  /** Where the trial came from: the commit, versions, host, CPU and so on. */
  provenance: z.record(z.string(), json).readonly(),
});

export const trialRowSchema = newTrialSchema.extend({
  /** The user-facing id, e.g. "2026-11-21-0403-register-s42". */
  id: z.string().regex(/^[\w.-]{1,120}$/),
  state: z.enum(['running', 'finished', 'unfinished']),
  durationNs: z.number().min(0).nullable(),
  outcome: z.enum(OUTCOMES).nullable(),
  /** The Verdict as stored, or null while there is none. */
  verdict: json,
  /** The title of a violation's report, such as "Stale read". Null until the report is written. */
  anomaly: name.nullable(),
  /** Coverage counters: how often each named situation occurred. */
  marks: z.record(z.string(), z.number()).readonly(),
  /** A hash of a simulated execution, which shows whether a rerun was identical. */
  traceHash: name.nullable(),
  reportPath: z.string().nullable(),
  /** The history's SHA-256 (`historyDigest`), if it was taken when recording ended. */
  historyDigest: z.hash('sha256').nullable(),
});

export const reproCountSchema = z
  .object({
    /** Milliseconds since 1970. */
    at: date,
    /** The commit used for the reruns; null if unknown. */
    commit: name.nullable(),
    /** The oracle that the recorded trial failed, e.g. "linearizability"; null if it did not fail. */
    oracle: name.nullable(),
    tries: count.min(1),
    /** The number of reruns that matched the recorded trial, by failing the same oracle or by also not failing. */
    same: count,
    /** Tries that failed in a different way. */
    other: count,
  })
  .refine(({ tries, same, other }) => same + other <= tries, { path: ['tries'] });
