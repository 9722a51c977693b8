export { type Anomaly, type AnomalyName, orderReads } from './anomalies.ts';
export type { Certificate } from './certificate.ts';
export { type CheckOptions, checkIsolation, type IsolationResult } from './check.ts';
export type { EdgeKind, ProvenEdge, StepReference } from './evidence.ts';
export {
  HistoryBuilder,
  type HistoryKind,
  HistoryRefused,
  OK,
  type Outcome,
  READ,
  type TransactionHistory,
  type Value,
} from './history.ts';
export { SYNONYMS, usualName } from './level-names.ts';
export { isAtLeast, LEVEL_NAMES, type LevelName, levelName } from './levels.ts';
export { neverSeesWrites } from './unseen-writes.ts';
export { verify } from './verify.ts';
