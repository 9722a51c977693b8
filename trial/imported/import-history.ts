/**
 * Checks a history that another tool recorded, as `ordeal check` does, and stores it as a trial that has no system,
 * world or workload.
 */

import { checkRun } from '../../checker/files/check-run.ts';
import { type ReadHistoryOptions, readRawHistory } from '../../history/files/read-history.ts';
import { HistoryError, type ParserOptions } from '../../history/formats/format.ts';
import type { Json } from '../../history/operation.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { InputError } from '../input-error.ts';
import { collectProvenance } from '../provenance.ts';
import { BUILT_IN_DEFINITIONS, type WithDefinitions } from '../spec/definitions.ts';
import { storedFilesOf } from '../spec/user-files.ts';
import { saveVerdictAndFinish } from '../stored.ts';
import { type ImportOptions, resolveModelOption } from './import-options.ts';

const NODES_MAX = 100;
/** Writing or deleting more operations would block the database's other writers for too long. */
export const IMPORTED_OPERATIONS_MAX = 1_000_000;

/**
 * If the file is not a history or does not fit its model, stores nothing and throws InputError, which calls the file
 * `name`.
 */
export async function importHistory(
  database: ResultsDatabase,
  path: string,
  {
    name,
    mapFile,
    definitions = BUILT_IN_DEFINITIONS,
    ...requested
  }: ImportOptions &
    WithDefinitions &
    Pick<ParserOptions, 'map'> & { readonly name: string; readonly mapFile?: string | undefined },
  jobMark: string,
): Promise<TrialRow> {
  const options = resolveModelOption({ ...requested, definitions });
  const rethrowAsInputError = (error: unknown): never => {
    throw error instanceof HistoryError ? new InputError(error.message.replaceAll(path, name)) : error;
  };
  const read = async (flags: ReadHistoryOptions) => {
    const run = await readRawHistory(path, flags);
    requireOperationLimit(name, run.operations.length);
    return run;
  };
  const { verdict, error, operations, format, notes, notation, locationOf } = await checkRun(
    path,
    read,
    options,
    name,
  ).catch(rethrowAsInputError);
  requireOperationLimit(name, operations.length);
  if (verdict === null) throw new InputError(error ?? `${name} can't be judged`);
  const nodes = new Set<string>();
  for (const { node } of operations) if (node !== null && nodes.size < NODES_MAX) nodes.add(node);
  const names = { model: requested.model, workload: requested.workload };
  const files = storedFilesOf({ ...names, definitions });
  const parseInfo = { format, tuples: requested.tuples, columns: requested.columns, mapFile, notes, notation };
  // The spec includes the checker's options, so that an import that is killed before its verdict can be judged later.
  const source = { history: name, ...verdict.judging, ...names, ...parseInfo, operations: operations.length };
  const id = database.createTrial({
    spec: source as Json,
    seed: null,
    system: null,
    world: null,
    workload: null,
    nodes: [...nodes].sort(),
    startedAt: Date.now(),
    provenance: { ...collectProvenance(), ...(files.length > 0 && { files }), job: jobMark },
  });
  database.writeOperations(id, operations);
  database.writeSourceLines(
    id,
    operations.map(({ index }) => locationOf?.(index) ?? null),
  );
  saveVerdictAndFinish(database, id, verdict, operations);
  return database.getTrial(id);
}

function requireOperationLimit(name: string, operations: number): void {
  if (operations > IMPORTED_OPERATIONS_MAX)
    throw new InputError(
      `${name}: ${operations} operations are more than the ${IMPORTED_OPERATIONS_MAX} that a results folder accepts: use \`ordeal check\``,
    );
}
