/**
 * Reads and writes the corpus: a folder of regression tests in the user's repository. Each entry is a JSON file with
 * the spec of a past failure, usually shrunk. check-entry.ts runs them.
 */

import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { fingerprintSchema } from '../../history/store/nightly-run.ts';
import { upgradeRegression } from '../../history/upgrade/regression.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { pluralize } from '../../runtime/text.ts';
import { readTextFile } from '../../runtime/text-file.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { softwareSchema } from '../../trial/environment/software.ts';
import { InputError } from '../../trial/input-error.ts';
import {
  loadTarget,
  normalizeFileNames,
  openProject,
  type Project,
  type ProjectFlags,
} from '../../trial/project/project.ts';
import { type FlagForRole, loadSpec } from '../../trial/project/recorded.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { buildOriginalSpec } from '../../trial/spec/original.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { oracleSchema } from '../../trial/verdict/oracle.ts';
import { writeAtomically } from '../../trial/write-file.ts';
import { formatIdentity, parseIdentity } from '../identity/text.ts';
import { reachedSchema } from '../observed/reached.ts';
import { limitsOf } from '../repro/certainty.ts';
import { findMovedSystem } from './moved-system.ts';

export const CORPUS_DIRECTORY = 'test/corpus';

export const TRIES_MAX = 10_000;

export const entrySchema = z.strictObject({
  name: z.string(),
  /** The id of the failure that it was made from. */
  id: fingerprintSchema.shape.id.optional(),
  /** The check that detected the failure. */
  oracle: oracleSchema,
  /** The identities of the trial's anomalies, beginning with this failure's. */
  symptoms: z.array(z.string().transform(parseIdentity)).optional(),
  /** The client methods in the failure's proof. A try counts only if each succeeds. */
  methods: z.array(z.string()).optional(),
  /** For simulated servers: the crash sites of the failing trial, which the tries must reach too. */
  reached: reachedSchema.optional(),
  /** The commit at which the failure was found, for reproducing it. */
  commit: z.string().nullable(),
  note: z.string(),
  /** How many runs or seeds must be free of the failure. Default: 1. */
  tries: z.number().int().min(1).max(TRIES_MAX).optional(),
  /** On processes: how many of the tries, counted from the end, vary the scenario's seed and times. */
  nearbyTries: z.number().int().min(0).optional(),
  /** Before the bug was fixed, `same` of `tries` runs failed. */
  rate: z.strictObject({ same: z.number().int().min(0), tries: z.number().int().min(1) }).optional(),
  /** The system's failover time when the entry was added. If it changes, the scenario's times follow. */
  failoverMs: z.number().positive().optional(),
  /** The name that the system gives itself, by which it is found if its file moves. */
  systemName: z.string().optional(),
  /** The wall time of one try, as measured when the entry was added. */
  runMs: z.number().int().min(1).optional(),
  /** What simulated programs had loaded when they failed. */
  software: softwareSchema.optional(),
  spec: z.looseObject({ system: z.string().default(DEFAULT_SYSTEM) }),
});

export type CorpusEntry = Omit<z.output<typeof entrySchema>, 'spec'> & { readonly spec: CompleteSpec };

export interface UnloadableEntry {
  /** The name of its file. */
  readonly name: string;
  readonly problem: string;
}

export interface LoadedCorpus {
  readonly entries: readonly CorpusEntry[];
  readonly unloadable: readonly UnloadableEntry[];
  readonly notes: readonly string[];
  readonly definitions: Definitions;
}

/** The project's corpus, as a path from the working directory. */
export function findCorpusDirectory({ root, config: { corpus } }: Project): string {
  return relativePath('.', resolve(root, corpus === null || corpus === 'default' ? CORPUS_DIRECTORY : corpus)) || '.';
}

/**
 * Reads entries that need no user files, sorted by name. Throws InputError if the directory is unreadable or a file is
 * invalid.
 */
export function readCorpus(directory: string): CorpusEntry[] {
  return listEntryFiles(directory)
    .map(readEntry)
    .map((entry) => ({ ...entry, spec: parseSpec(entry.spec) }));
}

/**
 * Reads a project's entries and loads their files. `system` selects entries; the other flags only allow files and set
 * options.
 */
export async function loadCorpus(directory: string, flags: ProjectFlags, flagOf?: FlagForRole): Promise<LoadedCorpus> {
  const given = normalizeFileNames(flags, '.');
  let definitions = await loadTarget(given);
  const files = listEntryFiles(directory).map((file) => relativePath('.', file));
  const entries: CorpusEntry[] = [];
  const unloadable: UnloadableEntry[] = [];
  const project = openProject(flags.config);
  const notes = new Set<string>();
  for (const file of files) {
    let entry: z.output<typeof entrySchema> | undefined;
    try {
      entry = readEntry(file);
      const { system: recordedSystem } = entry.spec;
      const system =
        (await findMovedSystem({ file: recordedSystem, name: entry.systemName }, project, definitions)) ??
        recordedSystem;
      if (system !== (given.system ?? system)) continue;
      if (system !== recordedSystem)
        notes.add(`${recordedSystem} holds no system any more, so its regressions run on ${system}`);
      const allowed = { config: flags.config, set: flags.set, definitions };
      const spec = parseSpec(await loadSpec({ ...entry.spec, system }, allowed, flagOf));
      definitions = spec.definitions;
      // An original that no longer suits the system makes only this entry unloadable.
      buildOriginalSpec(spec);
      // Any change to a server changes the execution of a seed, so a single run would prove almost nothing.
      if (worldKindOf(spec) === 'servers') entry.tries = Math.max(entry.tries ?? 1, limitsOf(spec).triesMin);
      entries.push({ ...entry, spec });
    } catch (error) {
      const problem = entry === undefined ? describeError(error) : `${file} cannot be run: ${describeError(error)}`;
      unloadable.push({ name: basename(file), problem });
    }
  }
  const skippedCount = files.length - entries.length - unloadable.length;
  if (skippedCount > 0)
    notes.add(`left out: ${pluralize(skippedCount, 'regression')} of other systems than ${given.system}`);
  return { entries, unloadable, definitions, notes: [...notes] };
}

function listEntryFiles(directory: string): string[] {
  try {
    const names = readdirSync(directory).filter((name) => name.endsWith('.json'));
    return names.sort().map((name) => join(directory, name));
  } catch (error) {
    const { code = String(error) } = error as NodeJS.ErrnoException;
    throw new InputError(`cannot read the corpus in ${directory} (${code}): it must be a folder of entries`);
  }
}

function readEntry(file: string): z.output<typeof entrySchema> {
  try {
    return entrySchema.parse(upgradeRegression(JSON.parse(readTextFile(file))));
  } catch (error) {
    throw new InputError(`${file} is not a corpus entry: ${describeError(error)}`);
  }
}

/** Describes an error in one line; zod's own message is a page of JSON. */
function describeError(error: unknown): string {
  if (error instanceof z.ZodError)
    return error.issues.map(({ path, message }) => `${path.join('.') || 'top level'}: ${message}`).join('; ');
  return (error instanceof Error ? error.message : String(error)).replaceAll(/\s*\n\s*/g, ' ');
}

/** Throws InputError if the name is invalid or taken. */
export function chooseEntryFile(directory: string, name: string): string {
  if (!/^[a-z0-9][a-z0-9-]{0,60}$/.test(name))
    throw new InputError(`"${name}" is not a valid entry name: use lowercase letters, digits and dashes`);
  const file = join(directory, `${name}.json`);
  if (existsSync(file)) throw new InputError(`${file} already exists: choose another name with --name`);
  return file;
}

/** Writes a new entry and returns its file. Throws InputError. */
export function addToCorpus(directory: string, { spec, software, ...entry }: CorpusEntry): string {
  const file = chooseEntryFile(directory, entry.name);
  const stored = { ...entry, symptoms: entry.symptoms?.map(formatIdentity), spec, software };
  writeAtomically(file, `${JSON.stringify(stored, null, 2)}\n`, 'give --corpus another folder');
  return file;
}
