/**
 * What releases up to 0.3.0 called an anomaly: ids in configurations and nightly runs, and symptoms in corpus entries.
 * These must keep matching, so nothing here may change. They are wider than today's identity.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { computeFailureId, stablePartsOf } from '../../history/reasons/failure-id.ts';
import { describeOracle, oracleOfAnomaly } from '../../trial/verdict/oracle.ts';
import { crashReasonOf } from './crash.ts';
import type { Identity } from './identity.ts';
import { type FindOperation, isMissedWrite, listCoreNames, normalizeShape } from './shape.ts';

const EQUIVALENT_SHAPES = [
  ['stale-read', 'nil-after-write'],
  ['newer-then-older', 'no-order read write', 'no-order read write?', 'no-order read write write?'],
];

/** The former ids that counted as the same failure as this one, including itself. */
export function findEquivalentIds(id: string, system: string | null): string[] {
  const idOf = (parts: string): string =>
    computeFailureId('violation', system, ['linearizability', ...parts.split(' ')]);
  return EQUIVALENT_SHAPES.map((group) => group.map(idOf)).find((ids) => ids.includes(id)) ?? [id];
}

export const computeFormerId = (anomaly: Anomaly, system: string | null, find: FindOperation): string =>
  computeFailureId('violation', system, [anomaly.violation, ...listFormerParts(anomaly, find)]);

function listFormerParts(anomaly: Anomaly, find: FindOperation): string[] {
  const shape = normalizeShape(anomaly);
  switch (shape) {
    case 'invariant':
      return [String(anomaly.facts.invariant)];
    case 'crash':
      return stablePartsOf(crashReasonOf(anomaly));
    case 'sanitizer-report':
      return [shape, String(anomaly.facts.name)];
    case 'no-order':
      return [shape, ...listCoreNames(anomaly, find, ({ f, outcome }) => (outcome === 'info' ? `${f}?` : f))];
    default:
      return [shape];
  }
}

export const identifyAsFormerly = (anomaly: Anomaly): Identity => ({
  check: describeOracle(oracleOfAnomaly(anomaly)),
  kind: formatFormerKind(anomaly),
});

export function formatFormerKind(anomaly: Anomaly): string {
  if (isMissedWrite(anomaly)) return 'stale-read';
  if (anomaly.shape === 'no-order') return 'newer-then-older';
  if (anomaly.shape !== 'crash') return normalizeShape(anomaly);
  const reason = crashReasonOf(anomaly);
  const cause = String(reason.data.cause ?? '').replace(/(?<!\S)\S*[\\/]/g, '');
  return stablePartsOf({ ...reason, data: { ...reason.data, cause } })
    .filter(Boolean)
    .join(' ');
}
