/** The interface of the isolation checker: build a history with `HistoryBuilder`, and pass it to `checkIsolation`. */

export { type Anomaly, type AnomalyName, findVersionOrderReads } from './anomalies/anomalies.ts';
export type { EdgeKind, ProvenEdge, StepReference } from './anomalies/evidence.ts';
export type { Certificate } from './certificate/certificate.ts';
export { whyCertificateInvalid } from './certificate/verify.ts';
export { type CheckOptions, checkIsolation, type IsolationResult } from './check.ts';
export {
  HistoryBuilder,
  type HistoryKind,
  HistoryRefused,
  OK,
  type Outcome,
  READ,
  type TransactionHistory,
  type Value,
} from './history/history.ts';
export { neverSeesWrites } from './history/unseen-writes.ts';
export { isAtLeast, LEVEL_NAMES, type LevelName, levelName } from './levels/levels.ts';
export { normalizeLevelName, SYNONYMS } from './levels/synonyms.ts';
