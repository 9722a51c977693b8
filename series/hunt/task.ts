/** A batch of seeds and its result. Both are plain data, for a thread or for another machine. */

import type { Reason } from '../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import type { ProcessPlan } from './processes/plan.ts';
import type { Hunted } from './scenario-spec.ts';

export interface HuntTask {
  readonly hunted?: Hunted;
  /** Present if the trials run on processes. */
  readonly plan?: ProcessPlan | undefined;
  readonly from: number;
  readonly count: number;
  readonly bugs: readonly string[];
  /** The length of each simulated trial, in virtual milliseconds. */
  readonly timeMs: number;
  /** Whether to check the replicas' invariants. If false, a violation must show in the client history. */
  readonly invariants: boolean;
  /** Whether to stop the batch at its first violation. */
  readonly stopAtFind: boolean;
}

/** A seed that did not pass. */
export interface SeedFinding {
  readonly seed: number;
  readonly outcome: TrialOutcome;
  /** Null unless the outcome is a violation. */
  readonly oracle: Oracle | null;
  readonly shape: string | null;
  readonly summary: string;
  /** Why the seed was broken or undecided. */
  readonly reason?: Reason | undefined;
  readonly operations: number;
  readonly virtualNs: number;
  /** Null on processes. Such a trial cannot be repeated, so it comes whole, as a bundle in base64. */
  readonly traceHash: string | null;
  readonly bundle?: string | undefined;
  /** How many trials the batch had run when this one ended, and how much virtual time they took. */
  readonly batchSeeds: number;
  readonly batchVirtualNs: number;
}

export interface HuntBatch {
  /** How many seeds were tried. This is fewer than requested if a violation ended the batch. */
  readonly seeds: number;
  readonly operations: number;
  readonly virtualNs: number;
  readonly outcomes: { readonly [outcome in TrialOutcome]: number };
  /** How often each mark was reached, and in how many seeds. */
  readonly marks: { readonly [name: string]: { readonly times: number; readonly seeds: number } };
  /** How many seeds were vacuous for each cause. */
  readonly vacuous: { readonly [cause: string]: number };
  /** All seeds that are neither pass nor vacuous. */
  readonly findings: readonly SeedFinding[];
}

/** Adds vacuous seeds to a tally. Reasons that differ only in their numbers are counted under the first of them. */
export function countVacuous(tally: Record<string, number>, reason = '', seeds = 1): Record<string, number> {
  const causeOf = (text: string): string => text.replace(/ happened .*? effect/, '').replace(/\d+/g, '');
  const text = reason.slice(0, 300);
  const example = Object.keys(tally).find((known) => causeOf(known) === causeOf(text)) ?? text;
  tally[example] = (tally[example] ?? 0) + seeds;
  return tally;
}

export const EMPTY_BATCH: HuntBatch = {
  seeds: 0,
  operations: 0,
  virtualNs: 0,
  outcomes: { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0 },
  marks: {},
  vacuous: {},
  findings: [],
};
