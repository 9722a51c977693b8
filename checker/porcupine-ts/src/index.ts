/** The public API: check, verify, the built-in models, and the types for writing a model. */

export { check } from './check.ts';
export { checkInWorkers, type ModelReference, type WorkerOptions } from './check-in-workers.ts';
export { type Enumeration, enumerate } from './enumerate.ts';
export type { GivenModel, Model, ModelByEquality, NondeterministicModel, Partition, Value } from './model.ts';
export { partitionBy } from './model.ts';
export { counter } from './models/counter.ts';
export { ABORTED, kv } from './models/kv.ts';
export { mutex, semaphore } from './models/locks.ts';
export { priorityQueue, queue, stack } from './models/queues.ts';
export { casRegister, register } from './models/register.ts';
export { set } from './models/set.ts';
export { type CheckEvent, type CheckOperation, HistoryError, operationsFromEvents } from './operation.ts';
export type { CheckOptions, CheckResult, Outcome, PartitionResult, Violation } from './outcome.ts';
export { textbookSearch } from './textbook-search.ts';
export { verify } from './verify.ts';
