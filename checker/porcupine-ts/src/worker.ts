/** The part of `checkInWorkers` that runs in a worker: judges one key. */

import { checkPartitions } from './check.ts';
import { guardModel } from './guard-model.ts';
import type { Model, Partition } from './model.ts';
import type { CheckOptions, PartitionResult } from './outcome.ts';

/** Tells a worker where to import the model from, because functions can't be sent between threads. */
export interface ModelReference {
  /** URL of a module, as `import.meta.resolve` or `pathToFileURL` gives it. */
  readonly module: string;
  /** Name of an export: the model, or a function that makes it. */
  readonly export: string;
  /** Arguments for the export, if it is a function. */
  readonly arguments?: readonly unknown[];
}

export interface WorkerTask {
  readonly reference: ModelReference;
  readonly part: Partition<unknown, unknown>;
  readonly options: CheckOptions;
}

/** @throws TypeError if there is no model at the reference */
export const importModel = async (reference: ModelReference): Promise<Model<unknown, unknown, unknown>> => {
  const exports = (await import(reference.module)) as { readonly [name: string]: unknown };
  const found = exports[reference.export];
  const model =
    typeof found === 'function' ? (found as (...args: unknown[]) => unknown)(...(reference.arguments ?? [])) : found;
  if (typeof (model as { step?: unknown } | undefined)?.step !== 'function')
    throw new TypeError(`${reference.module} has no model named "${reference.export}": it needs a step function`);
  return guardModel(model as Model<unknown, unknown, unknown>);
};

export const judgePart = async ({ reference, part, options }: WorkerTask): Promise<PartitionResult> => {
  const model = await importModel(reference);
  return checkPartitions({ ...model, partition: () => [part] }, part.operations, options).result.partitions[0]!;
};
