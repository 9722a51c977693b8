/**
 * Decides whether two failures are the same. A fingerprint hashes only properties that stay the same when a bug recurs.
 * These are the outcome, the system, the kind of violation, and one detail. The detail is the invariant's name, the
 * anomaly's shape, the name of a sanitizer's report, or the reason's code and cause. Seeds, keys, times, faults and the
 * size of the core are left out, because they differ between occurrences of the same bug. The title is for readers
 * only, so a failure keeps its id when its title changes.
 */

import { kindOf } from '../../checker/explain/kinds.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import { groupBy } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { computeFailureId, stablePartsOf } from '../../history/reasons/failure-id.ts';
import { hasReason, type Reason, reasonFor, reasonsOf } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { findIdentifyingAnomaly } from '../../reports/trial/primary-anomaly.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { truncate } from '../../reports/wording.ts';
import { asVerdict } from '../../trial/stored.ts';
import { listedTitle, titleOf } from '../../trial/trial-report.ts';
import { crashReasonOf, EQUIVALENT_SHAPES, normalizeShape } from '../equivalent-anomalies.ts';

const MESSAGE_CHARS_MAX = 160;

export interface FingerprintContext {
  /** The system's name, such as "raft"; null for an imported history. */
  readonly system: string | null;
  /** What the system's file calls it, for the title. */
  readonly systemName?: unknown;
  /** Finds an operation by its index; used for anomalies without a specific shape. */
  readonly operation?: (index: number) => Operation | undefined;
  /** The title of a violation's report. Default: that of the anomaly's kind. */
  readonly title?: string | null;
}

/** Null for a pass, for a trial without a valid verdict, and for one that was only interrupted. */
export function fingerprintOfTrial(database: ResultsDatabase, trial: TrialRow): Fingerprint | null {
  const verdict = asVerdict(trial.verdict);
  if (verdict === null || (verdict.outcome === 'unknown' && hasReason(verdict, 'interrupted'))) return null;
  const operation = (index: number): Operation | undefined => {
    const [found] = database.readOperations(trial.id, index);
    return found;
  };
  const { systemName } = trial.provenance;
  return fingerprintOf(verdict, { system: trial.system, systemName, operation, title: listedTitle(database, trial) });
}

/**
 * Fingerprints a verdict by its first anomaly, or by its first reason if it has no anomaly. Returns null for a pass.
 */
export function fingerprintOf(verdict: Verdict, context: FingerprintContext): Fingerprint | null {
  if (verdict.outcome === 'pass') return null;
  const [anomaly] = verdict.anomalies;
  if (verdict.outcome === 'violation' && anomaly !== undefined) return fingerprintOfAnomaly(anomaly, context);
  return fingerprintOfReason(verdict.outcome, reasonsOf(verdict)[0] ?? reasonFor(''), context.system);
}

/**
 * A violation's symptoms: the distinct fingerprints of its anomalies. The first has the title of its report.
 */
export function symptomsOf(data: TrialData): Fingerprint[] {
  const byIndex = new Map(data.operations.map((operation) => [operation.index, operation]));
  const { system, outcome, provenance } = data.trial;
  const context = { system, systemName: provenance.systemName, operation: (index: number) => byIndex.get(index) };
  const identifying = outcome === 'violation' ? findIdentifyingAnomaly(data) : undefined;
  if (identifying === undefined) return [];
  const titled = fingerprintOfAnomaly(identifying, { ...context, title: titleOf(data) });
  const all = data.verdict.anomalies.map((anomaly) => fingerprintOfAnomaly(anomaly, context));
  // Among equivalent anomalies, the first in the verdict gives the id, as in `fingerprintOf`.
  const equivalentIds = findEquivalentIds(titled.id, system);
  const { id } = all.find((fingerprint) => equivalentIds.includes(fingerprint.id)) ?? titled;
  return dedupeSymptoms([{ ...titled, id }, ...all]);
}

export function dedupeSymptoms(symptoms: readonly Fingerprint[]): Fingerprint[] {
  return [...groupBy(symptoms, ({ id }) => id).values()].flatMap((same) => same.slice(0, 1));
}

/**
 * The ids of all fingerprints whose anomalies count as the same bug, such as "stale-read" and "nil-after-write". It
 * needs no trial, so it works for any stored id.
 */
export function findEquivalentIds(id: string, system: string | null): string[] {
  const idOf = (parts: string): string =>
    computeFailureId('violation', system, ['linearizability', ...parts.split(' ')]);
  return EQUIVALENT_SHAPES.map((group) => group.map(idOf)).find((ids) => ids.includes(id)) ?? [id];
}

/** The fingerprint of an outcome without an anomaly, such as a harness failure or a missed canary. */
export function fingerprintOfReason(outcome: TrialOutcome, reason: Reason, system: string | null): Fingerprint {
  return {
    ...buildFingerprint(outcome, { system }, stablePartsOf(reason), appendMessage(outcome, reason)),
    code: reason.code,
  };
}

/** Stands for whatever a failed trial may show besides the anomalies that were found. */
export const fingerprintOfUnexamined = (context: FingerprintContext): Fingerprint =>
  buildFingerprint('violation', context, ['unexamined'], 'Not every answer could be examined');

export function fingerprintOfAnomaly(anomaly: Anomaly, context: FingerprintContext): Fingerprint {
  const { operation } = context;
  const { violation, facts } = anomaly;
  const shape = normalizeShape(anomaly);
  const title = context.title ?? kindOf(anomaly).title;
  switch (shape) {
    case 'invariant':
      return buildFingerprint('violation', context, [violation, String(facts.invariant)], title);
    case 'crash': {
      // `codedReason` is the cause of the crash as a code with data. Earlier versions stored only its text.
      const reason = crashReasonOf(anomaly);
      return {
        ...buildFingerprint('violation', context, [violation, ...stablePartsOf(reason)], appendMessage(title, reason)),
        code: reason.code,
      };
    }
    case 'sanitizer-report': {
      const name = String(facts.name);
      return { ...buildFingerprint('violation', context, [violation, shape, name], `${title}: ${name}`), code: shape };
    }
    case 'no-order':
      return buildFingerprint(
        'violation',
        context,
        [violation, shape, ...listOperationTypes(anomaly.core, operation)],
        title,
      );
    default:
      return buildFingerprint('violation', context, [violation, shape], title);
  }
}

function appendMessage(title: string, { text }: Reason): string {
  const message = truncate(text.replace(/\s+/g, ' ').trim(), MESSAGE_CHARS_MAX);
  return message === '' ? title : `${title}: ${message}`;
}

/**
 * Lists the distinct operation types in a core (a minimal violating subhistory). A "?" marks an indeterminate
 * operation, as in "write?".
 */
function listOperationTypes(core: readonly number[], operation: FingerprintContext['operation']): string[] {
  const kinds = core.flatMap((index) => {
    const found = operation?.(index);
    return found === undefined ? [] : [`${found.f}${found.outcome === 'info' ? '?' : ''}`];
  });
  return [...new Set(kinds)].sort();
}

function buildFingerprint(
  outcome: TrialOutcome,
  { system, systemName }: FingerprintContext,
  parts: readonly string[],
  title: string,
): Fingerprint {
  const suffix = system === null ? '' : ` (${formatSystemLabel(system, systemName)})`;
  return { id: computeFailureId(outcome, system, parts), outcome, title: `${title}${suffix}` };
}
