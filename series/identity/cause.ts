/**
 * The cause of a failure: the harshest class of fault that it needs. It tells two bugs with the same wrong answer
 * apart, such as a write that a power cut loses and one that a kill loses. The classes are wide, because a bug that
 * needs an election shows after a partition on one night, and after a pause on the next.
 *
 * Only an experiment proves a cause (shrink/blame/). Without one, the record tells which causes are possible.
 */

import type { Blame } from '../../checker/verdict.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { findFaultsDuring, showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { isStall } from '../../diagnosis/faults/periods.ts';
import { isSimulatedCrash } from '../../diagnosis/faults/restarts.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { reachedSiteOf } from '../../nemesis/crash-point.ts';
import { compactsLogs, faultTraits } from '../../nemesis/lookup.ts';
import type { FaultTraits } from '../../nemesis/traits.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { isSimulated } from '../../world/name.ts';
import { dedupeIdentities, isIdentical, isLoss } from './compare.ts';
import type { IdentifiedAnomaly, TimeSpan } from './identity.ts';
import { findProofSpan } from './proof-span.ts';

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

/** The evidence for each of a trial's anomalies that is told apart by its cause. `identified` has them all. */
export function findCauses(
  record: TrialRecord,
  identified: readonly IdentifiedAnomaly[],
): Map<IdentifiedAnomaly, CauseEvidence> {
  const causes = new Map<IdentifiedAnomaly, CauseEvidence>();
  const { blame } = record.verdict;
  for (const identity of dedupeIdentities(identified.map((one) => one.identity))) {
    const alike = identified.filter((one) => isIdentical(one.identity, identity) && isToldApartByCause(one.anomaly));
    const each = alike.map((one) => readCause(record, one.span ?? findProofSpan(record, one.anomaly)));
    const share = isLoss(identity) ? shareAmongLosses : shareAmongWrongAnswers;
    const shared = share(each, blame && causeOfBlame(blame), alike[0] === identified[0]);
    for (const [index, one] of alike.entries()) causes.set(one, shared[index] as CauseEvidence);
  }
  return causes;
}

/** The evidence for the anomaly that the trial's report opens with. */
export function findFirstCause(record: TrialRecord, identified: readonly IdentifiedAnomaly[]) {
  const alike = identified.filter(({ identity }) => isIdentical(identity, identified[0]?.identity));
  return alike[0] && findCauses(record, alike).get(alike[0]);
}

const sortMildestFirst = (each: readonly CauseEvidence[]) => each.toSorted((a, b) => compareCauses(a.cause, b.cause));

/**
 * `each` has the evidence of anomalies with one identity, which all get the same cause. `isFirst` says that the
 * experiment was about the first of them. Wrong answers beside that one mostly come from the same bug.
 */
function shareAmongWrongAnswers(each: readonly CauseEvidence[], blamed: Cause | undefined, isFirst: boolean) {
  const possible = sortHarshestFirst(each.flatMap((one) => one.possible));
  const isBlamed = blamed !== undefined && (isFirst || possible.includes(blamed));
  const shared = isBlamed ? proveCause(blamed) : { ...sortMildestFirst(each)[0], possible };
  return each.map(() => shared);
}

/**
 * The same for losses, which are too grave to assume one bug. Each gets the proved cause, or else the mildest of the
 * trial's losses, but only if its own faults allow that. So a power cut does not excuse a loss that came with only a
 * kill, nor a clean stop one that came without any.
 */
function shareAmongLosses(each: readonly CauseEvidence[], blamed: Cause | undefined, isFirst: boolean) {
  const proved = blamed !== undefined && isFirst ? [proveCause(blamed)] : [];
  // The experiment was about one of them, even if the needed fault came before its write.
  const earlierCause = each.some(({ possible }) => blamed && possible.includes(blamed)) ? undefined : proved[0]?.cause;
  const explains = (cause: Cause, loss: CauseEvidence): boolean =>
    !restartsNodes(cause) || loss.possible.includes(cause) || (!restartsNodes(loss.cause) && cause === earlierCause);
  const choices = [...proved, ...sortMildestFirst(each)];
  const chosen = each.map((loss) => choices.find(({ cause }) => explains(cause, loss)) ?? loss);
  if (proved[0] !== undefined && !chosen.includes(proved[0])) chosen[0] = proved[0];
  // Losses with one cause get one id, which may match only what is possible for all of them.
  const narrowed = new Map(
    [...new Set(chosen)].map((choice) => {
      const sharing = each.filter((_, index) => chosen[index]?.cause === choice.cause);
      const isPossible = (cause: Cause) => cause === choice.cause || sharing.every((loss) => explains(cause, loss));
      return [choice, { ...choice, possible: choice.possible.filter(isPossible) }];
    }),
  );
  return chosen.map((choice) => narrowed.get(choice));
}

/** Goes by the faults during the span. */
function readCause(record: TrialRecord, [from, to]: TimeSpan): CauseEvidence {
  const periods = findFaultsDuring(diagnose(record).periods, from, to);
  const during = periods
    .filter((period) => !showsNoEffect(period) && !isStall(period))
    .map(({ traits }) => classifyTraits(traits));
  if (record.nodeEvents.some((event) => isSimulatedCrash(event) && event.at >= from && event.at <= to))
    during.push('process-crash');
  const [cause = 'none'] = sortHarshestFirst(during);
  const implied: Cause[] = restartsNodes(cause) ? [] : ['none'];
  // A power cut does all that a kill does. A clean stop does not: it lets the store save its buffers, or destroy them.
  // That holds also for one that found nothing to drop.
  const hasCutPower = periods.some(({ traits, targets }) => traits.files === 'unsynced-lost' && targets.length > 0);
  if (hasCutPower || compareCauses(cause, 'process-crash') > 0) implied.push('process-crash');
  // In a cluster, any fault may make the others go on without the node.
  if (cause !== 'none' && record.trial.nodes.length > 1) implied.push('disruption');
  // No experiment will follow, so a bug that needs no fault would get another id at each restart.
  if (record.trial.world !== null && !isSimulated(record.trial)) implied.push('none');
  const isRelevant = (other: Cause): boolean => restartsNodes(other) || !restartsNodes(cause);
  const possible = sortHarshestFirst([...during.filter(isRelevant), ...implied]);
  const routine = record.verdict.coverage?.sites?.routine ?? [];
  const isInRareCode = periods.some((period) => compactsLogs(period) || isRareSite(reachedSiteOf(period), routine));
  return { isProved: false, cause, possible, isInRareCode };
}

const isRareSite = (site: string | undefined, routine: readonly string[]): boolean =>
  site !== undefined && !routine.includes(site);
