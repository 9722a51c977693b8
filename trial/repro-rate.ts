/** How often a failure recurs when its trial is rerun on real processes, with confidence intervals. */

import type { ReproCount } from '../history/store/repro-counts.ts';

/** Default number of reruns for a trial on processes. */
export const PROCESS_TRIES = 5;

/** The 97.5 % quantile of the normal distribution, for a two-sided 95 % interval. */
const Z = 1.959964;

/**
 * Wilson's 95 % interval for a proportion (E. B. Wilson, 1927). Unlike the normal approximation, it stays between 0 and
 * 1 and works for few tries and for rates of 0 or 100 %.
 */
export function wilsonInterval(found: number, tries: number): { readonly low: number; readonly high: number } {
  if (tries === 0) return { low: 0, high: 1 };
  const share = found / tries;
  const denominator = 1 + (Z * Z) / tries;
  const centre = (share + (Z * Z) / (2 * tries)) / denominator;
  const halfWidth = (Z / denominator) * Math.sqrt((share * (1 - share)) / tries + (Z * Z) / (4 * tries * tries));
  return { low: found === 0 ? 0 : centre - halfWidth, high: found === tries ? 1 : centre + halfWidth };
}

/** Formats a rate with its confidence interval, e.g. "3 of 20 replays, 15 %, 95 % CI 5–36 %". The noun is optional. */
export function describeRate(found: number, tries: number, noun = ''): string {
  const percent = (share: number): string => String(Math.round(share * 100));
  const { low, high } = wilsonInterval(found, tries);
  const of = noun === '' ? '' : ` ${noun}${tries === 1 ? '' : 's'}`;
  return `${found} of ${tries}${of}, ${percent(tries === 0 ? 0 : found / tries)} %, 95 % CI ${percent(low)}–${percent(high)} %`;
}

/** Summed counts for one version of the code and one oracle (the check that detected the failure). */
export interface ReproRate extends Omit<ReproCount, 'at'> {
  /** Time of the latest count, in milliseconds since 1970. */
  readonly at: number;
}

/**
 * Sums the counts by commit and oracle, latest first. Counts from uncommitted code stay separate, because the code may
 * have differed each time.
 */
export function sumReproRates(counts: readonly ReproCount[]): ReproRate[] {
  const rates = new Map<string, ReproRate>();
  counts.forEach((count, i) => {
    const isCleanCommit = count.commit !== null && !count.commit.endsWith('-dirty');
    const name = JSON.stringify([isCleanCommit ? count.commit : i, count.oracle]);
    const before = rates.get(name);
    rates.delete(name);
    rates.set(name, {
      ...count,
      tries: count.tries + (before?.tries ?? 0),
      same: count.same + (before?.same ?? 0),
      other: count.other + (before?.other ?? 0),
    });
  });
  return [...rates.values()].reverse();
}

/**
 * Says how often reruns failed in the same way, and how often differently. If the original did not fail, counts clean
 * reruns.
 */
export function describeReproRate({ oracle, tries, same, other }: ReproRate): string {
  const rate = describeRate(same, tries, 'replay');
  if (oracle === null) return `no failure again in ${rate}`;
  return `failed again in ${rate}${other === 0 ? '' : `; ${other} failed differently`}`;
}

/** Like `describeReproRate`, with the commit and date: "… (at commit 3f9c2ab81d04, 2026-11-21)". */
export function describeReproRateAt(rate: ReproRate): string {
  const code = rate.commit === null ? 'at an unknown commit' : `at commit ${rate.commit}`;
  return `${describeReproRate(rate)} (${code}, ${new Date(rate.at).toISOString().slice(0, 10)})`;
}
