/**
 * Judges a history from elsewhere as `ordeal check` does, and stores it as a trial that has no system, world or
 * workload.
 */

import { checkRun } from '../../checker/files/check-run.ts';
import { type Source, sourceOf } from '../../checker/files/sources.ts';
import { HistoryError } from '../../history/formats/format.ts';
import type { Json } from '../../history/operation.ts';
import type { Store } from '../../history/store/store.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { InputError } from '../input-error.ts';
import { provenance } from '../provenance.ts';
import { BUILT_IN, type Defined } from '../spec/definitions.ts';
import { storedFilesOf } from '../spec/user-files.ts';
import { saveJudged } from '../stored.ts';
import { type HistoryReading, optionsOf } from './history-reading.ts';

const NODES_MAX = 100;
/** Writing or deleting more operations would block the store's other writers for too long. */
export const IMPORTED_OPERATIONS_MAX = 1_000_000;

/**
 * If the file is not a history or does not fit its model, stores nothing and throws InputError, which calls the file
 * `name`.
 */
export async function keepHistory(
  store: Store,
  path: string,
  { name, definitions = BUILT_IN, ...asked }: HistoryReading & Defined & { readonly name: string },
  mark: string,
): Promise<TrialRow> {
  const options = optionsOf({ ...asked, definitions });
  const refuse = (error: unknown): never => {
    throw error instanceof HistoryError ? new InputError(error.message.replaceAll(path, name)) : error;
  };
  const file = sourceOf({ path });
  const read: Source = async (flags) => {
    const run = await file(flags);
    refuseTooMany(name, run.operations.length);
    return run;
  };
  const { verdict, error, operations, format, notes, notation, lineOf } = await checkRun(
    path,
    read,
    options,
    name,
  ).catch(refuse);
  refuseTooMany(name, operations.length);
  if (verdict === null) throw new InputError(error ?? `${name} can't be judged`);
  const nodes = new Set<string>();
  for (const { node } of operations) if (node !== null && nodes.size < NODES_MAX) nodes.add(node);
  const names = { model: asked.model, workload: asked.workload };
  const files = storedFilesOf({ ...names, definitions });
  const reading = { format, tuples: asked.tuples, columns: asked.columns, notes, notation };
  // With the judging in the spec, an import that is killed before its verdict is saved can still be judged.
  const source = { history: name, ...verdict.judging, ...names, ...reading, operations: operations.length };
  const id = store.createTrial({
    spec: source as Json,
    seed: null,
    system: null,
    world: null,
    workload: null,
    nodes: [...nodes].sort(),
    startedAt: Date.now(),
    provenance: { ...provenance(), ...(files.length > 0 && { files }), job: mark },
  });
  store.writeOperations(id, operations);
  store.writeSourceLines(
    id,
    operations.map(({ index }) => lineOf?.(index) ?? null),
  );
  saveJudged(store, id, verdict, operations);
  return store.getTrial(id);
}

function refuseTooMany(name: string, operations: number): void {
  if (operations > IMPORTED_OPERATIONS_MAX)
    throw new InputError(
      `${name}: ${operations} operations are more than the ${IMPORTED_OPERATIONS_MAX} that a results folder accepts: use \`ordeal check\``,
    );
}
