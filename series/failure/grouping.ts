/**
 * Divides a trial's symptoms among failures. One bug often gives several kinds of wrong answer, so those go together.
 * A crash or a loss stands alone. So does an expected symptom: whatever is seen beside it may be another bug.
 *
 * A symptom joins an open failure that looks like it. Likeness never excuses it, though: that takes its exact id.
 */

import type { Fingerprint } from '../../history/store/nightly-run.ts';
import { mayExcuse } from '../../history/store/nightly-run.ts';
import { messageOf } from '../../reports/nightly/failure-text.ts';
import { isLoss, isStaleRead, listMatchingIds } from '../identity/compare.ts';
import type { TrialSummary } from '../summary.ts';
import type { Failure, FailureSymptom } from './failure.ts';
import type { FailureSource } from './source.ts';

/** What is needed of a failure in the list. */
interface KnownFailure {
  readonly id: string;
  readonly fingerprint: Fingerprint;
  readonly ids: readonly string[];
  readonly cause?: string | undefined;
  readonly closed?: object | undefined;
}

const isExcused = (symptom: Fingerprint, expected: ReadonlySet<string>): boolean =>
  expected.has(symptom.id) && mayExcuse(symptom.id, symptom);

/** Returns a record for each failure, in the order of the symptoms. */
export function splitFailure(failure: Failure, known: readonly KnownFailure[], expected: ReadonlySet<string>) {
  const { fingerprint: repeated, symptoms } = failure;
  const isRerun = repeated.id !== symptoms[0]?.fingerprint.id;
  const isShownBeside =
    isRerun &&
    repeated.standsAlone &&
    symptoms.some(({ fingerprint, isShrunk }) => fingerprint.id === repeated.id && !isShrunk);
  // The rerun of a loss may only be able to show that a write was missed.
  const hasWrongAnswer = !repeated.standsAlone || !(isShownBeside || symptoms[0]?.fingerprint.standsAlone);
  let ofWrongAnswers = isRerun && hasWrongAnswer && !expected.has(repeated.id) ? repeated : undefined;
  const first = symptoms[0]?.identity;
  let ofFirst: Fingerprint | undefined;
  const findOwner = ({ fingerprint, identity, isShrunk }: FailureSymptom, rank: number): Fingerprint => {
    if (isExcused(fingerprint, expected)) return fingerprint;
    // A lost write that is made again looks like a stale read. The replays of the loss's trial cover both.
    const followsLoss = identity && first && isLoss(first) && isStaleRead(identity);
    if ((isShrunk || followsLoss) && ofFirst && !expected.has(ofFirst.id)) return ofFirst;
    // A rerun keeps its failure's cause until an experiment shows another.
    if (rank === 0 && isRerun && fingerprint.possibleIds?.includes(repeated.id)) return repeated;
    if (fingerprint.standsAlone) return findAlike(fingerprint, known, expected);
    ofWrongAnswers ??= findAlike(fingerprint, known, expected);
    return ofWrongAnswers;
  };
  const owners = symptoms.map((symptom, rank) => {
    const owner = findOwner(symptom, rank);
    ofFirst ??= owner;
    return owner;
  });
  const groups = Map.groupBy(symptoms.entries(), ([rank]) => owners[rank]?.id);
  return [...groups.values()].map((group) => {
    const [rank, first] = group[0] as [number, FailureSymptom];
    const fingerprint = owners[rank] as Fingerprint;
    const own = { ...failure, fingerprint, symptoms: group.map(([, symptom]) => symptom) };
    return {
      // The name, the rate and the stages belong to the first symptom, unless a rerun has brought them along.
      failure:
        rank === 0 && !isShownBeside
          ? own
          : {
              ...own,
              finding: rank === 0 ? { ...failure.finding, name: undefined } : describeBeside(first),
              rate: undefined,
              stages: failure.stages.filter((name) => name === 'record'),
            },
      isExpected: isExcused(fingerprint, expected),
    };
  });
}

/** The id and title of the open failure that a symptom joins, or else its own. */
function findAlike(symptom: Fingerprint, known: readonly KnownFailure[], expected: ReadonlySet<string>): Fingerprint {
  const open = known.filter(({ closed }) => closed === undefined);
  if (open.some(({ id }) => id === symptom.id)) return symptom;
  const matchingIds = listMatchingIds(symptom);
  const alike = open.find(
    ({ id, ids, cause = symptom.cause }) =>
      !expected.has(id) && (symptom.cause ?? cause) === cause && ids.some((one) => matchingIds.includes(one)),
  );
  return alike?.fingerprint ?? symptom;
}

function describeBeside({ fingerprint }: FailureSymptom): Failure['finding'] {
  const note = 'It occurred beside another failure, in the same trial.';
  const own = fingerprint.code === undefined ? fingerprint.headline : `${messageOf(fingerprint)}.`;
  return { headline: own === undefined ? note : `${own} ${note}` };
}

/**
 * Tells whether a run that nobody investigates, such as a try of shrinking, may show only expected failures. No
 * experiment has proved its cause, so any that its faults allow will do. Undefined if nothing is expected.
 */
export function createExcuseTest({ expected }: Pick<FailureSource, 'expected'>) {
  if (!expected?.size) return undefined;
  const mayBeExpected = (symptom: Fingerprint): boolean =>
    listMatchingIds(symptom).some((id) => expected.has(id) && mayExcuse(id, symptom));
  return ({ fingerprints = [] }: Pick<TrialSummary, 'fingerprints'>): boolean =>
    fingerprints.length > 0 && fingerprints.every(mayBeExpected);
}
