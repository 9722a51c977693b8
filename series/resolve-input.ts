/** Resolves TRIAL or FILE to a stored trial, a listed failure, a bundle, a spec, a regression or a history. */

import { existsSync, statSync } from 'node:fs';
import { isBundle } from '../history/bundle/bundle.ts';
import { fingerprintSchema } from '../history/store/nightly-run.ts';
import { openResultsDatabase } from '../history/store/results-database.ts';
import { withSlashes } from '../runtime/slashes.ts';
import { readTextFile } from '../runtime/text-file.ts';
import { InputError } from '../trial/input-error.ts';
import type { ProjectFlags } from '../trial/project/project.ts';
import { loadSpec } from '../trial/project/recorded.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import type { Oracle } from '../trial/verdict/oracle.ts';
import { entrySchema } from './corpus/corpus.ts';
import type { Failure, RecordedFailure } from './failure/failure.ts';
import { toRecordedFailure } from './failure/failure.ts';
import { FailureList } from './failure/list.ts';
import { loadListedFailure, readFailureFile } from './failure/load.ts';
import { formatMissingBundleHint } from './repro/nightly-output.ts';

export type ResolvedInput =
  | { readonly kind: 'trial'; readonly reference: string }
  | { readonly kind: 'bundle'; readonly file: string }
  /** A trial that has not been run here. `oracle`: the check that it fails, if known. */
  | {
      readonly kind: 'spec';
      readonly spec: CompleteSpec;
      readonly oracle: Oracle | null;
      /** What else a corpus entry knows of its failure. */
      readonly failure?: Omit<RecordedFailure, 'spec' | 'oracle'> | undefined;
    }
  | { readonly kind: 'history'; readonly file: string };

/** A larger file is assumed to be a history, not a spec. */
const SPEC_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Classifies a reference. Loads the project's files that a spec names. Throws
 * InputError for an invalid spec.
 */
export async function resolveInput(
  reference: string,
  flags: ProjectFlags & { readonly store?: string } = {},
): Promise<ResolvedInput> {
  if (isBundle(reference)) return { kind: 'bundle', file: reference };
  if (withSlashes(reference).includes('/') && !existsSync(reference))
    throw new InputError(`${reference}: there is no such file${formatMissingBundleHint(reference)}`);
  if (!isFile(reference)) return (await findListedFailure(reference, flags)) ?? { kind: 'trial', reference };
  if (reference.endsWith('.html'))
    throw new InputError(`${reference} is a report: give the name of its trial, or its bundle, as its commands do`);
  return (await readSpecFile(reference, flags)) ?? { kind: 'history', file: reference };
}

/** A failure's id stands for its trial, or for its spec if it has none. */
async function findListedFailure(
  id: string,
  flags: ProjectFlags & { readonly store?: string },
): Promise<ResolvedInput | null> {
  const { store } = flags;
  if (store === undefined || !fingerprintSchema.shape.id.safeParse(id).success) return null;
  using database = openResultsDatabase(store, 'read');
  const matches = new FailureList(database).list().filter((one) => one.id === id);
  const listed = matches.find(({ owners }) => owners.length > 0) ?? matches.at(-1);
  if (listed === undefined) return null;
  const trial = database.findTrial(listed.trial);
  if (trial !== null) return { kind: 'trial', reference: trial.id };
  return describeFailedSpec(listed, (await loadListedFailure(database, listed, flags)).spec);
}

function describeFailedSpec(record: Failure, spec: CompleteSpec): ResolvedInput {
  const failure = toRecordedFailure(record, spec);
  return { kind: 'spec', spec, oracle: record.fingerprint.outcome === 'violation' ? failure.oracle : null, failure };
}

/** A file name must contain a dot or a slash. Trial names never do, so a file can't shadow a trial. */
function isFile(reference: string): boolean {
  return /[./]/.test(reference) && existsSync(reference) && statSync(reference).isFile();
}

/** Whether `resolveInput` would find a history. Loads none of the project's files. */
export function isHistoryFile(reference: string): boolean {
  return isFile(reference) && !isBundle(reference) && readSpecJson(reference) === null;
}

/** Returns null if the file holds neither a spec nor a corpus entry. */
function readSpecJson(file: string): object | null {
  if (statSync(file).size > SPEC_BYTES_MAX) return null;
  let parsed: unknown;
  try {
    parsed = JSON.parse(readTextFile(file));
  } catch {
    return null;
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) return null;
  // An NDJSON history with a single operation is also valid JSON.
  return 'f' in parsed && 'process' in parsed ? null : parsed;
}

/** Returns null if the file holds no spec, and throws InputError if the spec is invalid. */
async function readSpecFile(file: string, flags: ProjectFlags): Promise<ResolvedInput | null> {
  const parsed = readSpecJson(file);
  if (parsed === null) return null;
  try {
    const record = readFailureFile(file);
    if (record !== null) return describeFailedSpec(record, parseSpec(await loadSpec(record.spec, flags)));
    const entry = 'spec' in parsed && 'oracle' in parsed ? parsed : { spec: parsed, oracle: null };
    return {
      kind: 'spec',
      spec: parseSpec(await loadSpec(entry.spec, flags)),
      oracle: entry.oracle as Oracle | null,
      failure: entrySchema.safeParse(parsed).data,
    };
  } catch (error) {
    if (error instanceof InputError) throw new InputError(`${file}: ${error.message}`);
    throw error;
  }
}
