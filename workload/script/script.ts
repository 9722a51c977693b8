/**
 * A script is a list of literal calls, which clients send in place of the operations that a workload would draw.
 * Shrinking writes scripts, and users edit them.
 */

import { z } from 'zod';
import type { Invocation } from '../../history/operation.ts';
import { SECOND } from '../../history/time-units.ts';

export const scriptCallSchema = z.strictObject({
  /** When it is sent, in nanoseconds on the schedule's clock; later if its client still awaits an answer. */
  at: z
    .number()
    .int('expected a whole number of nanoseconds')
    .min(0)
    .max(86_000 * SECOND),
  /** The client that sends it, counted from 0. */
  client: z.number().int().min(0).default(0),
  /** The node that it is sent to. */
  node: z.string(),
  /** The operation, such as `write`. */
  f: z.string(),
  /** Its key, such as `k7`. */
  key: z.string().nullable().default(null),
  /** Its argument: the value of a write, or `[expected, new]` for a `cas`. */
  value: z.json().default(null),
});

export type ScriptCall = z.output<typeof scriptCallSchema>;

/** Workloads number their keys, and clients may rely on that. */
const GENERATED_KEY = /\bk[1-9]\d{0,5}\b/g;
/** The numbers in a script are below this, so that they fit into a store's 32-bit column. */
export const SCRIPT_NUMBER_LIMIT = 1e9;

const formatArguments = ({ key, value }: Invocation): string => JSON.stringify([key, value]);

/** The keys of the form "k7" anywhere in a call. */
export const listGeneratedKeys = (call: Invocation): string[] => formatArguments(call).match(GENERATED_KEY) ?? [];

/** The numbers anywhere in a call, also inside strings, except for those of its keys. */
export const listNumbers = (call: Invocation): number[] =>
  (formatArguments(call).replace(GENERATED_KEY, '').match(/\d+/g) ?? [])
    .map(Number)
    .filter((number) => number < SCRIPT_NUMBER_LIMIT);
