/**
 * Gives a failure the id and the title under which nightly runs and lists show it. A violation's id hashes its store,
 * its identity and its cause.
 * Other outcomes hash their system and reason. The title is for readers only.
 */

import { kindOf } from '../../checker/explain/kinds.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { findOperation } from '../../diagnosis/record.ts';
import { groupBy } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { computeFailureId, stablePartsOf } from '../../history/reasons/failure-id.ts';
import { hasReason, type Reason, reasonFor, reasonsOf } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { formatTitle, type TitleParts } from '../../reports/nightly/failure-text.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { anomalyTitleOf, LOSS_TITLES } from '../../reports/trial/sentence/anomaly-sentence.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { truncate } from '../../runtime/text.ts';
import { asVerdict } from '../../trial/stored.ts';
import { listedTitle, loadTrialHistory } from '../../trial/trial-report.ts';
import { type Cause, type CauseEvidence, causeOfBlame, findCause, isToldApartByCause, proveCause } from './cause.ts';
import { isIdentical, isLoss, standsAlone } from './compare.ts';
import { crashReasonOf } from './crash.ts';
import { computeFormerId } from './former.ts';
import { type IdentifiedAnomaly, identifyAnomalies, identifyAnomaly, listSymptoms } from './identify.ts';
import { type Identity, STALE_OR_LOST, STALE_READ } from './identity.ts';
import { formatDigests, formatWithoutDigests } from './text.ts';

const MESSAGE_CHARS_MAX = 160;

export interface FingerprintContext {
  /** The system's name, such as "raft"; null for an imported history. */
  readonly system: string | null;
  /** See `storeKeyOf`. Trials of earlier releases have none, and keep the ids that they had. */
  readonly storeKey?: unknown;
  /** What the system's file calls it, for the title. */
  readonly systemName?: unknown;
  /** Finds an operation by its index; used for anomalies without a specific shape. */
  readonly operation?: (index: number) => Operation | undefined;
  /** The title of a violation's report. Default: that of the anomaly's kind. */
  readonly title?: string | null;
  readonly causeOf?: (identity: Identity) => CauseEvidence | undefined;
}

/** Null for a pass, for a trial without a valid verdict, and for one that was only interrupted. */
export function fingerprintOfTrial(database: ResultsDatabase, trial: TrialRow): Fingerprint | null {
  const verdict = asVerdict(trial.verdict);
  if (verdict === null || (verdict.outcome === 'unknown' && hasReason(verdict, 'interrupted'))) return null;
  const operation = (index: number): Operation | undefined => {
    const [found] = database.readOperations(trial.id, index);
    return found;
  };
  const { systemName, storeKey, idsHaveCauses } = trial.provenance;
  const title = listedTitle(database, trial);
  // A list has hundreds of trials, so a history is loaded only if it may show a loss.
  if (storeKey !== undefined && LOSS_TITLES.includes(title ?? ''))
    return symptomsOf(loadTrialHistory(database, trial))[0] ?? null;
  const causeOf = () => (idsHaveCauses && verdict.blame ? proveCause(causeOfBlame(verdict.blame)) : undefined);
  return fingerprintOf(verdict, { system: trial.system, storeKey, systemName, operation, title, causeOf });
}

/**
 * Fingerprints a verdict by its first anomaly, or by its first reason if it has no anomaly. Returns null for a pass.
 */
export function fingerprintOf(verdict: Verdict, context: FingerprintContext): Fingerprint | null {
  if (verdict.outcome === 'pass') return null;
  const [anomaly] = verdict.anomalies;
  if (verdict.outcome === 'violation' && anomaly !== undefined) {
    const identity = identifyAnomaly(anomaly, (index) => context.operation?.(index));
    return fingerprintOfAnomaly({ anomaly, identity }, context);
  }
  return fingerprintOfReason(verdict.outcome, reasonsOf(verdict)[0] ?? reasonFor(''), context.system);
}

/**
 * A violation's symptoms: the distinct fingerprints of its anomalies. The first has the title of its report.
 */
export function symptomsOf(data: TrialData, identified = identifyAnomalies(data)): Fingerprint[] {
  if (data.trial.outcome !== 'violation') return [];
  const context = buildFingerprintContext(data, identified);
  return dedupeSymptoms(
    identified.map((one, index) =>
      fingerprintOfAnomaly(one, {
        ...context,
        title: index === 0 || isLoss(one.identity) ? anomalyTitleOf(data, one.anomaly) : null,
      }),
    ),
  );
}

export function buildFingerprintContext(data: TrialData, identified: readonly IdentifiedAnomaly[]): FingerprintContext {
  const causes = listSymptoms(identified).map((identity) => ({
    identity,
    evidence: findCause(data, identified, identity),
  }));
  const { system, provenance } = data.trial;
  return {
    system,
    storeKey: provenance.storeKey,
    systemName: provenance.systemName,
    operation: (index) => findOperation(data, index),
    // A trial of an earlier release keeps the ids that it had.
    causeOf: (identity) =>
      provenance.idsHaveCauses ? causes.find((one) => isIdentical(one.identity, identity))?.evidence : undefined,
  };
}

/** Keeps the first of each id, with the former ids of all. */
export function dedupeSymptoms(symptoms: readonly Fingerprint[]): Fingerprint[] {
  return [...groupBy(symptoms, ({ id }) => id).values()].map((same) => ({
    ...(same[0] as Fingerprint),
    formerIds: [...new Set(same.flatMap(({ formerIds = [] }) => formerIds))],
  }));
}

/** The fingerprint of an outcome without an anomaly, such as a harness failure or a missed canary. */
export function fingerprintOfReason(outcome: TrialOutcome, reason: Reason, system: string | null): Fingerprint {
  return {
    ...buildFingerprint(outcome, { system }, stablePartsOf(reason), buildTitle(outcome, reason)),
    code: reason.code,
  };
}

/** Stands for whatever a failed trial may show besides the anomalies that were found. */
export const fingerprintOfUnexamined = (context: FingerprintContext): Fingerprint => ({
  ...buildFingerprint('violation', context, ['unexamined'], buildTitle('Not every answer could be examined')),
  formerIds: [computeFailureId('violation', context.system, ['unexamined'])],
});

export function fingerprintOfAnomaly(
  { anomaly, identity }: IdentifiedAnomaly,
  context: FingerprintContext,
): Fingerprint {
  const name = context.title ?? kindOf(anomaly).title;
  const reason = findCrashMessage(anomaly);
  // Without evidence of a loss, a missed write is listed as a stale read.
  const text = formatWithoutDigests(isIdentical(identity, STALE_OR_LOST) ? STALE_READ : identity);
  const digests = formatDigests(identity);
  const title = buildTitle(name, reason);
  const byText = buildFingerprint('violation', context, text.split(': '), title);
  const identifiedBy = findIdentityBasis(identity);
  const formerId = computeFormerId(anomaly, context.system, (index) => context.operation?.(index));
  const evidence = isToldApartByCause(anomaly) ? context.causeOf?.(identity) : undefined;
  const idOf = (cause: Cause): string => buildFingerprint('violation', context, [text, cause], title).id;
  // The id without a cause excuses every cause. That is too wide for a loss, which gets its likeliest one instead.
  const hasCause = evidence !== undefined && (evidence.isProved || isLoss(identity));
  const ids = {
    ...(hasCause && { id: idOf(evidence.cause) }),
    ...(evidence && (evidence.isProved ? { cause: evidence.cause } : { possibleIds: evidence.possible.map(idOf) })),
    formerIds: identifiedBy || hasCause ? [formerId, byText.id] : [formerId],
  };
  return {
    ...(identifiedBy ? { ...buildFingerprint('violation', context, digests.slice(-1), title), identifiedBy } : byText),
    ...(anomaly.facts.isStackUnread === true && { isStackUnread: true }),
    ...(anomaly.facts.lacksGdb === true && { lacksGdb: true }),
    ...(reason && { code: reason.code }),
    ...(standsAlone(identity) && { standsAlone: true }),
    ...(context.storeKey === undefined ? { id: formerId } : ids),
  };
}

/** Undefined for other anomalies than crashes, and for the records of earlier releases. */
function findIdentityBasis({ digests = {} }: Identity): Fingerprint['identifiedBy'] {
  if ((digests.nativeDigest ?? digests.stackDigest) !== undefined) return 'stack';
  if (digests.messageDigest !== undefined) return 'message';
  return digests.exitDigest === undefined ? undefined : 'exit';
}

function findCrashMessage(anomaly: Anomaly): Reason | null {
  const { shape, facts } = anomaly;
  if (shape === 'sanitizer-report') return { code: shape, data: {}, text: String(facts.name) };
  if (shape !== 'crash') return null;
  const reason = crashReasonOf(anomaly);
  // The sentence of an exit begins with routine log lines, which would fill the title.
  const { error, frame } = reason.data;
  return reason.code === 'program-exited' && frame === '' ? { ...reason, text: String(error) } : reason;
}

function buildTitle(name: string, reason: Reason | null = null): Omit<TitleParts, 'system'> {
  return { name, message: truncate((reason?.text ?? '').replace(/\s+/g, ' ').trim(), MESSAGE_CHARS_MAX) };
}

function buildFingerprint(
  outcome: TrialOutcome,
  { system, systemName, storeKey }: FingerprintContext,
  parts: readonly string[],
  title: Omit<TitleParts, 'system'>,
): Fingerprint {
  const titleParts = { ...title, system: system === null ? '' : (formatSystemLabel(system, systemName) ?? '') };
  const store = typeof storeKey === 'string' ? storeKey : system;
  return { id: computeFailureId(outcome, store, parts), outcome, title: formatTitle(titleParts), titleParts };
}
