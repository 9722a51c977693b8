/** Counts the crashes at each crash site (history/crash-sites.ts), for one trial or a whole hunt. */

import { z } from 'zod';
import { SITE_NAME } from '../../history/crash-sites.ts';

export const SITE_CHARACTERS_MAX = 300;

export const crashSiteSchema = z
  .string()
  .max(SITE_CHARACTERS_MAX)
  .regex(SITE_NAME, 'not the name of a crash site, such as "sync wal.log after write"; `hunt --verbose` lists them');

/** Files with random names may give ever new sites. Further ones are ignored. */
export const SITES_MAX = 2000;

export const CRASH_VARIANTS = ['kill before', 'kill after', 'power before', 'power after'] as const;
/** 'missed' counts the faults that waited for the site in vain. */
const COUNTERS = [...CRASH_VARIANTS, 'missed'] as const;

const siteCountsSchema = z.partialRecord(z.enum(COUNTERS), z.number().int().min(0));
/** A site that was only seen has an empty entry. */
export const crashCountsSchema = z.record(crashSiteSchema, siteCountsSchema);

export type SiteCounts = z.output<typeof siteCountsSchema>;
export type CrashCounts = z.output<typeof crashCountsSchema>;

export const countCrashes = (counts: SiteCounts = {}): number =>
  CRASH_VARIANTS.reduce((sum, variant) => sum + (counts[variant] ?? 0), 0);

/** The crashes at a site, and the waits for it that were in vain. */
export const countTries = (counts: SiteCounts = {}): number => countCrashes(counts) + (counts.missed ?? 0);

export const listUncrashedSites = (counts: CrashCounts): string[] =>
  Object.keys(counts)
    .filter((site) => countCrashes(counts[site]) === 0)
    .sort();

export function addCrashCounts(earlier: CrashCounts, later: CrashCounts): CrashCounts {
  const total = new Map(Object.entries(earlier));
  for (const [site, counts] of Object.entries(later)) {
    const sum = { ...total.get(site) };
    for (const counter of COUNTERS) if (counts[counter]) sum[counter] = (sum[counter] ?? 0) + counts[counter];
    if (total.has(site) || total.size < SITES_MAX) total.set(site, sum);
  }
  return Object.fromEntries(total);
}
