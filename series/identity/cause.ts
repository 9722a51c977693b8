/**
 * The cause of a failure: the harshest class of fault that it needs. It tells two bugs with the same wrong answer
 * apart, such as a write that a power cut loses and one that a kill loses. The classes are wide, because a bug that
 * needs an election shows after a partition on one night, and after a pause on the next.
 *
 * Only an experiment proves a cause (shrink/blame/). Without one, the record tells which causes are possible.
 */

import type { Anomaly, Blame } from '../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { findFaultsDuring, showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { isStall } from '../../diagnosis/faults/periods.ts';
import { isSimulatedCrash } from '../../diagnosis/faults/restarts.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { endTimeOf } from '../../history/operation.ts';
import { reachedSiteOf } from '../../nemesis/crash-point.ts';
import { compactsLogs, faultTraits } from '../../nemesis/lookup.ts';
import type { FaultTraits } from '../../nemesis/traits.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { isIdentical, isLoss } from './compare.ts';
import type { IdentifiedAnomaly } from './identify.ts';

/**
 * From mild to harsh. Ids hash these names, so they must not change. A "disruption" leaves every node's memory and
 * files as they are: a partition, a pause, a delay. Custom faults count as such too.
 */
export const CAUSES = [
  'none',
  'disruption',
  'clock-skew',
  'reconfiguration',
  'shutdown',
  'process-crash',
  'power-loss',
  'disk-damage',
] as const;
export type Cause = (typeof CAUSES)[number];

/** The simulator's own faults, by their names in a verdict's `blame`. Its disks are only slow. */
const BACKGROUND_CAUSES: { readonly [kind: string]: Cause } = {
  'background:process': 'process-crash',
  'background:clock': 'clock-skew',
};

export const compareCauses = (a: Cause, b: Cause): number => CAUSES.indexOf(a) - CAUSES.indexOf(b);
const sortHarshestFirst = (causes: readonly Cause[]): Cause[] => [...new Set(causes)].sort(compareCauses).reverse();
export const restartsNodes = (cause: Cause): boolean => compareCauses(cause, 'shutdown') >= 0;

/** A crash and a broken invariant name their place in the code, which tells bugs apart better than a fault does. */
export const isToldApartByCause = (failed: Pick<Oracle, 'violation'> | null): boolean =>
  failed?.violation === 'linearizability' || failed?.violation === 'liveness';

function classifyTraits({ files, processes, letsClose, members, shiftsClocks }: FaultTraits): Cause {
  // A store also compacts its files by itself.
  if (files === 'compacted') return 'none';
  if (files !== null) return files === 'unsynced-lost' ? 'power-loss' : 'disk-damage';
  if (letsClose) return 'shutdown';
  if (processes === 'crashed') return 'process-crash';
  if (members !== null) return 'reconfiguration';
  return shiftsClocks ? 'clock-skew' : 'disruption';
}

export const causeOfKind = (kind: string): Cause => BACKGROUND_CAUSES[kind] ?? classifyTraits(faultTraits(kind));

export const causeOfBlame = ({ needs }: Pick<Blame, 'needs'>): Cause =>
  sortHarshestFirst(needs.map(({ kind }) => causeOfKind(kind)))[0] ?? 'none';

/** What a trial shows about the cause of one of its symptoms. */
export interface CauseEvidence {
  readonly isProved: boolean;
  /** If it is not proved: that of the harshest fault during the anomaly. */
  readonly cause: Cause;
  /** Includes `cause`. */
  readonly possible: readonly Cause[];
  /**
   * Whether a fault during the anomaly met code that ordinary calls do not run, such as a checkpoint. No id has this.
   */
  readonly isInRareCode?: boolean | undefined;
}

export const proveCause = (cause: Cause): CauseEvidence => ({ isProved: true, cause, possible: [cause] });

/** `identified` has all the trial's anomalies. Undefined for a symptom that is not told apart by its cause. */
export function findCause(
  record: TrialRecord,
  identified: readonly IdentifiedAnomaly[],
  identity = identified[0]?.identity,
): CauseEvidence | undefined {
  const alike = identified.filter((one) => isIdentical(one.identity, identity) && isToldApartByCause(one.anomaly));
  const each = alike.map(({ anomaly }) => readCause(record, anomaly)).sort((a, b) => compareCauses(a.cause, b.cause));
  const [mildest] = each;
  if (mildest === undefined) return undefined;
  // A power cut cannot excuse the trial's losses if one of them came with only a kill.
  const possible = isLoss(identity) ? mildest.possible : sortHarshestFirst(each.flatMap((one) => one.possible));
  const { blame } = record.verdict;
  // Wrong answers beside the first mostly come from the same bug. A loss is too grave to assume that.
  const isAlike = blame && !isLoss(identity) && possible.includes(causeOfBlame(blame));
  const isBlamed = blame && (isIdentical(identity, identified[0]?.identity) || isAlike);
  return isBlamed ? proveCause(causeOfBlame(blame)) : { ...mildest, possible };
}

/** Goes by the faults between the contradicted operation and the impossible answer. */
function readCause(record: TrialRecord, anomaly: Anomaly): CauseEvidence {
  const [from, to] = findInterval(record, anomaly);
  const periods = findFaultsDuring(diagnose(record).periods, from, to);
  const during = periods
    .filter((period) => !showsNoEffect(period) && !isStall(period))
    .map(({ traits }) => classifyTraits(traits));
  if (record.nodeEvents.some((event) => isSimulatedCrash(event) && event.at >= from && event.at <= to))
    during.push('process-crash');
  const [cause = 'none'] = sortHarshestFirst(during);
  // A restart does all that a kill does. In a cluster it also makes the others go on without the node.
  const implied: Cause[] = restartsNodes(cause) ? ['process-crash'] : ['none'];
  if (cause !== 'none' && record.trial.nodes.length > 1) implied.push('disruption');
  // No experiment will follow, so a bug that needs no fault would get another id at each restart.
  if (record.trial.world !== null && traitsOf(record.trial).hasRealTime) implied.push('none');
  const isRelevant = (other: Cause): boolean => restartsNodes(other) || !restartsNodes(cause);
  const possible = sortHarshestFirst([...during.filter(isRelevant), ...implied]);
  const routine = record.verdict.coverage?.sites?.routine ?? [];
  const isInRareCode = periods.some((period) => compactsLogs(period) || isRareSite(reachedSiteOf(period), routine));
  return { isProved: false, cause, possible, isInRareCode };
}

const isRareSite = (site: string | undefined, routine: readonly string[]): boolean =>
  site !== undefined && !routine.includes(site);

/** Any earlier fault may have caused an outage, or an answer that is wrong by itself. */
function findInterval(record: TrialRecord, anomaly: Anomaly): [from: number, to: number] {
  const { missing, witnesses, core } = diagnoseAnomaly(record, anomaly);
  if (missing) return [missing.write.invokedAt, missing.read ? endTimeOf(missing.read) : Infinity];
  const proof = witnesses?.contradicted ? [witnesses.contradicted, witnesses.impossible] : core;
  return [
    proof.length < 2 ? 0 : proof.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity),
    proof.reduce((last, operation) => Math.max(last, endTimeOf(operation)), anomaly.at),
  ];
}
