/**
 * Decides whether two failures are the same. A fingerprint hashes only properties that stay the same when a bug recurs. These are the
 * outcome, the system, the kind of violation, and one detail. The detail is the invariant's name, the anomaly's shape, or the reason's
 * code and cause. Seeds, keys, times, faults and the size of the core are left out, because they differ between occurrences of
 * the same bug.
 */

import { currentKind, KINDS } from '../../checker/explain/kinds.ts';
import type { Anomaly, Verdict } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import { failureId, identityOf, withoutParticulars } from '../../history/reasons/identity.ts';
import { type Reason, reasonFor, reasonsOf } from '../../history/reasons/reason.ts';
import { reasonSchema } from '../../history/reasons/schema.ts';
import { storedReason } from '../../history/reasons/stored-sentences.ts';
import type { Fingerprint } from '../../history/store/night-records.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';

export interface FingerprintContext {
  /** The system's name, such as "raft"; null for an imported history. */
  readonly system: string | null;
  /** Finds an operation by its index; used for anomalies without a specific shape. */
  readonly operation?: (index: number) => Operation | undefined;
}

/** Fingerprints a verdict by its first anomaly, or by its first reason if it has no anomaly. Returns null for a pass. */
export function fingerprintOf(verdict: Verdict, context: FingerprintContext): Fingerprint | null {
  if (verdict.outcome === 'pass') return null;
  const [anomaly] = verdict.anomalies;
  if (verdict.outcome === 'violation' && anomaly !== undefined) return ofAnomaly(anomaly, context);
  return fingerprintOfReason(verdict.outcome, reasonsOf(verdict)[0] ?? reasonFor(''), context.system);
}

/** The fingerprint of an outcome without an anomaly, such as a harness failure or a missed canary. */
export function fingerprintOfReason(outcome: TrialOutcome, reason: Reason, system: string | null): Fingerprint {
  const words = withoutParticulars(reason.text);
  return {
    ...made(outcome, system, identityOf(reason), words === '' ? outcome : `${outcome}: ${words}`),
    code: reason.code,
  };
}

function ofAnomaly(anomaly: Anomaly, { system, operation }: FingerprintContext): Fingerprint {
  const { violation, facts } = anomaly;
  const shape = currentKind(anomaly.shape);
  const { title } = KINDS[shape];
  switch (shape) {
    case 'invariant':
      return made('violation', system, [violation, String(facts.invariant)], `${title}: ${String(facts.invariant)}`);
    case 'crash': {
      const reason = reasonSchema.safeParse(facts.codedReason).data ?? storedReason(String(facts.reason ?? ''));
      const words = `${title}: ${withoutParticulars(reason.text)}`;
      return { ...made('violation', system, [violation, ...identityOf(reason)], words), code: reason.code };
    }
    case 'no-order': {
      const kinds = kindsOf(anomaly.core, operation);
      return made(
        'violation',
        system,
        [violation, shape, ...kinds],
        kinds.length === 0 ? title : `${title} of ${kinds.join(', ')}`,
      );
    }
    default:
      return made('violation', system, [violation, shape], title);
  }
}

/** Lists the distinct operation types in a core. A "?" marks an unknown outcome, as in "write?". */
function kindsOf(core: readonly number[], operation: FingerprintContext['operation']): string[] {
  const kinds = core.flatMap((index) => {
    const found = operation?.(index);
    return found === undefined ? [] : [`${found.f}${found.outcome === 'info' ? '?' : ''}`];
  });
  return [...new Set(kinds)].sort();
}

function made(outcome: TrialOutcome, system: string | null, parts: readonly string[], title: string): Fingerprint {
  const suffix = system === null ? '' : ` (${system})`;
  return { id: failureId(outcome, system, parts), outcome, title: `${title}${suffix}` };
}
