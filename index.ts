/**
 * Ordeal as a library: `import … from 'ordeal'`. The linearizability checker alone, for models of your own, is
 * 'ordeal/checker'.
 */

export type { CheckedFile } from './checker/files/checked-file.ts';
export type { Finding, Judge, Model } from './checker/models/user/user-model.ts';
export type { Verdict } from './checker/verdict.ts';
export { type ReadHistoryOptions, readHistory } from './history/files/read-history.ts';
export type { ReadHistory } from './history/formats/file-history.ts';
export { HistoryError } from './history/formats/format.ts';
export type { Json, Operation, OperationOutcome } from './history/operation.ts';
export { type CheckOptions, check, type ListedOperation } from './library/check.ts';
export { type CheckFilesOptions, checkFiles } from './library/check-files.ts';
export { OrdealError } from './library/ordeal-error.ts';
export { type RecordOptions, record } from './library/record.ts';
export { type PassedTrial, type TrialOptions, trial } from './library/trial.ts';
export {
  type DefinedHost,
  defineNode,
  type Handlers,
  type NodeDefinition,
  type Reply,
} from './systems/define/hosted/node.ts';
export type {
  Client,
  ClientProgram,
  Cluster,
  Command,
  FaultAccess,
  Node,
  NodeReport,
  OwnFault,
  ProgramSystem,
  Role,
  System,
} from './systems/define/system.ts';
export { defineSystem, NotDone } from './systems/define/system.ts';
export { InputError } from './trial/input-error.ts';
export type { Step, Turn, Workload } from './workload/workload.ts';
