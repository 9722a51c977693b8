/** What a trial of simulated servers reached in the store's code. The reruns of a failure must reach that too. */

import { z } from 'zod';
import type { Verdict } from '../../checker/verdict.ts';
import { fileOfSite } from '../../history/crash-sites.ts';
import { seenSitesSchema } from '../../history/schemas/seen-sites.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { crashPointOf } from '../../nemesis/crash-point.ts';
import { crashesNodes } from '../../nemesis/lookup.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';

const crashSchema = z.strictObject({
  /** The fault's name in the schedule. */
  kind: z.string(),
  site: z.string(),
  when: z.enum(['before', 'after']),
});

export const reachedSchema = z.object({
  crashes: z.array(crashSchema),
  seen: seenSitesSchema.optional(),
  /** A node ended by itself, and its native stack names a checkpoint. */
  endedInCheckpoint: z.boolean().optional(),
});

export type SiteCrash = z.output<typeof crashSchema>;
export type Reached = z.output<typeof reachedSchema>;

/** Stands for the file of a crash point that names only a call. */
export const ANY_FILE = '*';

export const isSameCrash = (a: SiteCrash, b: SiteCrash): boolean =>
  a.site === b.site && a.kind === b.kind && a.when === b.when;

const withoutRepeats = (crashes: readonly SiteCrash[]): SiteCrash[] =>
  crashes.filter((crash, index) => crashes.findIndex((other) => isSameCrash(crash, other)) === index);

/** Leaves out the crash points that name only a call. */
export const listCrashedSites = (reached: Reached | undefined): string[] =>
  [...new Set(reached?.crashes.map(({ site }) => site))].filter((site) => fileOfSite(site) !== ANY_FILE);

/** A fault that waited for its point in vain, or never began, has reached nothing. */
export function readReached(
  { schedule }: CompleteSpec,
  faults: readonly FaultRecord[],
  { coverage, anomalies }: Verdict,
): Reached {
  const crashes = faults.filter(crashesNodes).flatMap(({ index, kind, facts: { crashPoint } }): SiteCrash[] => {
    if (!crashPoint) return [];
    const { call, site = `${call} ${ANY_FILE}`, when } = crashPoint;
    return [{ kind: schedule[index]?.kind ?? kind, site, when: when === 'after' ? when : 'before' }];
  });
  const endedInCheckpoint = anomalies.some(({ facts }) => facts.isInCheckpoint === true);
  return { crashes: withoutRepeats(crashes), seen: coverage?.sites, ...(endedInCheckpoint && { endedInCheckpoint }) };
}

/** For a regression that has only its spec. The first site of a point is the chosen one. */
export function inferReached({ schedule }: CompleteSpec): Reached {
  const crashes = schedule.flatMap((fault) => {
    const { sites: [site] = [], when = 'before' } = crashPointOf(fault) ?? {};
    return site === undefined ? [] : { kind: fault.kind, site, when };
  });
  return { crashes: withoutRepeats(crashes) };
}
