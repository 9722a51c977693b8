/**
 * Sorts a hunt's violations into groups that probably have one bug each: the same symptom, with the same cause. This
 * is likeness, so it only decides what is stored and listed. Excusing a failure takes its id.
 */

import { type CauseEvidence, restartsNodes } from '../identity/cause.ts';
import { isAlike, isIdentical, isLoss } from '../identity/compare.ts';
import type { Identity } from '../identity/identity.ts';
import type { TrialSummary } from '../summary.ts';
import type { Find } from './find.ts';

export interface Symptom {
  readonly identity: Identity;
  readonly cause: CauseEvidence | undefined;
}

export interface FindGroup {
  symptom: Symptom;
  readonly finds: TrialSummary[];
  /** Null if none of them could be stored. */
  example: Find | null;
  /** Set while the failure has shown only beside another, with which the example's report opens. */
  besideSentence?: string | undefined;
}

export const symptomOf = ({ symptoms, oracle, cause }: TrialSummary): Symptom => ({
  identity: symptoms?.[0] ?? { check: oracle?.violation ?? '', kind: oracle?.invariant ?? '' },
  cause,
});

/**
 * Prefers a group with the symptom's likeliest cause, and then one with a possible cause. With `isStrict`, a loss
 * across a restart or a failure at a disk error matches only the former.
 */
export function findGroup(groups: readonly FindGroup[], symptom: Symptom, isStrict = false): FindGroup | undefined {
  const { identity, cause } = symptom;
  const ofIdentity = groups.filter((group) => hasIdentity(group, identity));
  const inSameCode = ofIdentity.filter((group) => isInSameCode(group, symptom));
  const alike = [
    ...inSameCode,
    ...ofIdentity.filter(({ symptom: other }) => !cause?.isProved || !other.cause?.isProved),
  ];
  const likeliest = alike.find(({ symptom: other }) => !cause || !other.cause || other.cause.cause === cause.cause);
  if (likeliest !== undefined || (isStrict && isOfStorage(symptom))) return likeliest;
  // A group without a proved cause may have the one that a later find shows.
  return (
    alike.find(({ symptom: other }) => allows(cause, other.cause)) ??
    alike.find(({ symptom: other }) => !isOfStorage(other) && allows(other.cause, cause))
  );
}

/** Storage engines have many different bugs with this one symptom. */
const isLossAcrossRestart = ({ identity, cause }: Symptom): boolean =>
  isLoss(identity) && cause !== undefined && restartsNodes(cause.cause);

const isOfStorage = (symptom: Symptom): boolean =>
  isLossAcrossRestart(symptom) || symptom.cause?.cause === 'disk-damage';

/** A kill in a checkpoint and a kill in an append lose writes for different reasons. */
export const isInSameCode = (group: FindGroup, symptom: Symptom): boolean =>
  !isLossAcrossRestart(symptom) || group.symptom.cause?.isInRareCode === symptom.cause?.isInRareCode;

const allows = (evidence: CauseEvidence | undefined, other: CauseEvidence | undefined): boolean =>
  other !== undefined && evidence?.possible.includes(other.cause) === true;

/** A crash gets its native stack only when it is stored, so the identity of the first find's summary counts too. */
function hasIdentity({ symptom, finds: [first], besideSentence }: FindGroup, identity: Identity): boolean {
  const summarized = first && besideSentence === undefined ? symptomOf(first) : symptom;
  const isAfterRestart = symptom.cause !== undefined && restartsNodes(symptom.cause.cause);
  return isIdentical(summarized.identity, identity) || isAlike(symptom.identity, identity, isAfterRestart);
}
