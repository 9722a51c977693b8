/** Loads what it takes to run a listed failure again, with or without its trial. */

import { z } from 'zod';
import type { Json } from '../../history/json.ts';
import { isRecord } from '../../history/operation.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { readTextFile } from '../../runtime/text-file.ts';
import { InputError } from '../../trial/input-error.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { loadTrial } from '../../trial/project/recorded.ts';
import { parseStoredSpec } from '../../trial/stored.ts';
import { buildRerunSpec } from '../repro/rerun-spec.ts';
import type { Failure } from './failure.ts';
import { failureSchema } from './failure.ts';
import type { ListedFailure } from './list.ts';
import { FailureList } from './list.ts';

/** Flags replace the recorded names. Throws InputError. */
export async function loadListedFailure(database: ResultsDatabase, listed: ListedFailure, flags: ProjectFlags) {
  const stored = database.findTrial(listed.trial);
  if (stored !== null) {
    const loaded = await loadTrial(database, stored, flags);
    return { ...loaded, spec: buildRerunSpec(database, loaded.trial) };
  }
  const spec = new FailureList(database).readSpec(listed);
  if (!isRecord(spec) || spec.seed === undefined) throw new InputError('its trial is gone');
  const { id, provenance, lastSeenAt: startedAt, subject } = listed;
  const { system, workload = null } = subject;
  const loaded = await loadTrial(database, { id, spec, system, workload, provenance, startedAt }, flags);
  return { ...loaded, spec: parseStoredSpec(loaded.trial) };
}

/** Reads the file that stands for the bundle of a failure without a trial. Null for any other file. */
export function readFailureFile(file: string): (Failure & { readonly spec: Json }) | null {
  try {
    return failureSchema.extend({ spec: z.json() }).parse(JSON.parse(readTextFile(file)));
  } catch {
    return null;
  }
}
