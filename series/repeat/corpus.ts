/** The corpus: shrunk failures, kept as specs in the repository. Each is a regression test. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { plural } from '../../reports/wording.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../../trial/input-error.ts';
import { loadTarget, type Project, type ProjectFlags, respelled } from '../../trial/project/project.ts';
import { type FlagOf, loadSpec } from '../../trial/project/recorded.ts';
import { testedCommit } from '../../trial/provenance.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { storedSpec, storedVerdict } from '../../trial/stored.ts';
import { oracleOf, oracleSchema } from '../../trial/verdict/oracle.ts';
import { writeWhole } from '../../trial/write-file.ts';
import { traitsOf } from '../../world/traits.ts';
import { type KnownRate, triesFor } from './certainty.ts';
import { NEARBY_SEEDS } from './nearby-failure.ts';

export const CORPUS_DIRECTORY = 'test/corpus';

const TRIES_MAX = 10_000;

const entrySchema = z.strictObject({
  name: z.string(),
  /** The check that detected the failure. */
  oracle: oracleSchema,
  /** The commit at which the failure was found, for reproducing it. */
  commit: z.string().nullable(),
  note: z.string(),
  /** How many runs or seeds must be free of the failure. Default: 1. */
  tries: z.number().int().min(1).max(TRIES_MAX).optional(),
  /** The wall time of one try, as measured when the entry was added. */
  runMs: z.number().int().min(1).optional(),
  spec: z.looseObject({ system: z.string().default(DEFAULT_SYSTEM) }),
});

export type CorpusEntry = Omit<z.output<typeof entrySchema>, 'spec'> & { readonly spec: CompleteSpec };

export interface UnloadableEntry {
  /** The name of its file. */
  readonly name: string;
  readonly problem: string;
}

/** Some of an entry's tries, which are numbered from 0. */
export interface Tries {
  readonly from: number;
  readonly count: number;
}

export interface LoadedCorpus {
  readonly entries: readonly CorpusEntry[];
  readonly unloadable: readonly UnloadableEntry[];
  readonly notes: readonly string[];
  readonly definitions: Definitions;
}

/** The project's corpus, as a path from the working directory. */
export function corpusOf({ root, config: { corpus } }: Project): string {
  return relative('.', resolve(root, corpus === null || corpus === 'default' ? CORPUS_DIRECTORY : corpus)) || '.';
}

/** Reads entries that need no user files, sorted by name. Throws InputError if the directory is unreadable or a file is invalid. */
export function readCorpus(directory: string): CorpusEntry[] {
  return filesIn(directory)
    .map(readEntry)
    .map((entry) => ({ ...entry, spec: parseSpec(entry.spec) }));
}

/** Reads a project's entries and loads their files. `system` selects entries; the other flags only allow files and set options. */
export async function loadCorpus(directory: string, flags: ProjectFlags, flagOf?: FlagOf): Promise<LoadedCorpus> {
  const given = respelled(flags, '.');
  let definitions = await loadTarget(given);
  const files = filesIn(directory).map((file) => relative('.', file));
  const entries: CorpusEntry[] = [];
  const unloadable: UnloadableEntry[] = [];
  for (const file of files) {
    let entry: z.output<typeof entrySchema> | undefined;
    try {
      entry = readEntry(file);
      if (entry.spec.system !== (given.system ?? entry.spec.system)) continue;
      const spec = parseSpec(await loadSpec(entry.spec, { config: flags.config, set: flags.set, definitions }, flagOf));
      definitions = spec.definitions;
      entries.push({ ...entry, spec });
    } catch (error) {
      const problem = entry === undefined ? describe(error) : `${file} cannot be run: ${describe(error)}`;
      unloadable.push({ name: basename(file), problem });
    }
  }
  const others = files.length - entries.length - unloadable.length;
  return {
    entries,
    unloadable,
    definitions,
    notes: others === 0 ? [] : [`left out: ${plural(others, 'regression')} of other systems than ${given.system}`],
  };
}

function filesIn(directory: string): string[] {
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
    return entrySchema.parse(JSON.parse(readFileSync(file, 'utf8').trim()));
  } catch (error) {
    throw new InputError(`${file} is not a corpus entry: ${describe(error)}`);
  }
}

/** Describes an error in one line; zod's own message is a page of JSON. */
function describe(error: unknown): string {
  if (error instanceof z.ZodError)
    return error.issues.map(({ path, message }) => `${path.join('.') || 'top level'}: ${message}`).join('; ');
  return (error instanceof Error ? error.message : String(error)).replaceAll(/\s*\n\s*/g, ' ');
}

/** Writes a new entry and returns its file. Throws InputError if the name is invalid or taken. */
export function addToCorpus(directory: string, entry: CorpusEntry): string {
  if (!/^[a-z0-9][a-z0-9-]{0,60}$/.test(entry.name))
    throw new InputError(`"${entry.name}" is not a valid entry name: use lowercase letters, digits and dashes`);
  const file = join(directory, `${entry.name}.json`);
  if (existsSync(file)) throw new InputError(`${file} already exists: choose another name with --name`);
  writeWhole(file, `${JSON.stringify(entry, null, 2)}\n`, 'give --corpus another folder');
  return file;
}

/** The entry for a failed trial whose files are loaded. Throws InputError. */
export function entryOf(
  trial: TrialRow,
  rate: KnownRate | null,
  given: { readonly name?: string; readonly note: string; readonly tries?: number },
): CorpusEntry {
  const oracle = oracleOf(storedVerdict(trial));
  if (oracle === null) throw new InputError(`trial ${trial.id} shows no violation`);
  const spec = storedSpec(trial);
  const words = [...spec.bugs, oracle.invariant ?? oracle.violation, ...(spec.bugs.length === 0 ? [spec.seed] : [])];
  const {
    name = words
      .join('-')
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, 60),
    note,
  } = given;
  const { tries = traitsOf(spec).repeats ? NEARBY_SEEDS : triesFor(rate) } = given;
  if (tries > TRIES_MAX) throw new InputError(`--tries: give 1 to ${TRIES_MAX}`);
  return { name, oracle, commit: testedCommit(trial.provenance), note, tries, spec };
}
