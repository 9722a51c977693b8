/** Judges registers by promises that are weaker than linearizability. Each key is judged separately, and a session is one process. */

import { byKey } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { type RegisterPromise, WEAKER_PROMISES, type WeakerPromise } from '../expectations.ts';
import type { Finding } from '../models/own-model.ts';
import type { Findings } from '../models/whole/whole-model.ts';
import type { PromisesVerdict, Staleness } from '../verdict.ts';
import { stalestRead } from './staleness.ts';
import { keptOrUntested } from './untested.ts';
import { findBroken } from './version-order.ts';
import { versionsOf } from './versions.ts';

export interface WeakerResult {
  readonly promises: PromisesVerdict;
  /** What was found against the expected promises. */
  readonly results: readonly Findings[];
}

/** Returns a sentence instead if the promises can't be decided. `until` is a deadline on `performance.now()`. */
export function weakerPromises(
  operations: readonly Operation[],
  initialOf: (key: string | null) => Json,
  expected: readonly RegisterPromise[],
  until: number,
): WeakerResult | string {
  const byPromise = new Map(WEAKER_PROMISES.map((promise): [WeakerPromise, Findings[]] => [promise, []]));
  let stalest = null as Staleness | null;
  for (const ofKey of byKey(operations).values()) {
    const initial = initialOf(ofKey[0]?.key ?? null);
    const versions = versionsOf(ofKey, initial);
    if (typeof versions === 'string')
      return `that takes reads, writes and compare-and-sets of unique values, but ${versions}`;
    for (const [promise, results] of byPromise) {
      if (performance.now() > until) return 'out of time';
      const findings = findBroken(promise, versions);
      results.push(findings.length > 0 ? findings : keptOrUntested(promise, ofKey, initial));
    }
    const stale = stalestRead(versions);
    if (stale !== null && stale.staleByNs > (stalest?.staleByNs ?? 0)) stalest = stale;
  }
  const of = (promise: WeakerPromise): readonly Findings[] => byPromise.get(promise) ?? [];
  const isTested = (result: Findings): result is readonly Finding[] => Array.isArray(result);
  const broken = WEAKER_PROMISES.filter((promise) =>
    of(promise).some((result) => isTested(result) && result.length > 0),
  );
  const holds = WEAKER_PROMISES.filter((promise) => !broken.includes(promise) && of(promise).some(isTested));
  const open = WEAKER_PROMISES.filter((promise) => expected.includes(promise) && !holds.includes(promise));
  return { promises: { expected, holds, broken, stalest }, results: open.flatMap(of) };
}

/** For a linearizable history, which breaks no weaker promise: why some of the expected ones were not tested. */
export function untestedPromises(
  operations: readonly Operation[],
  initialOf: (key: string | null) => Json,
  expected: readonly WeakerPromise[],
): Findings[] {
  const keys = [...byKey(operations).values()];
  return expected.flatMap((promise) => {
    const results = keys.map((ofKey) => keptOrUntested(promise, ofKey, initialOf(ofKey[0]?.key ?? null)));
    return results.some(Array.isArray) ? [] : results;
  });
}
