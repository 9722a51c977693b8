/**
 * Builds the spec (all settings of a trial) for `ordeal run`. The base is the project's configuration, a spec file or
 * an earlier trial, and flags override its fields.
 */

import { isDeepStrictEqual } from 'node:util';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { readTextFile } from '../../runtime/text-file.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { buildRerunSpec } from '../../series/repro/rerun-spec.ts';
import { InputError } from '../../trial/input-error.ts';
import { isSameName } from '../../trial/project/names.ts';
import { rejectUnusableNamespaces } from '../../trial/project/network.ts';
import { applyProject, type ProjectFlags, specFieldsOf } from '../../trial/project/project.ts';
import { loadSpec, loadTrial } from '../../trial/project/recorded.ts';
import { type FieldName, flagOf, type SpecFields } from '../../trial/spec/fields.ts';
import { requireHoldTimeUsed } from '../../trial/spec/hold-time.ts';
import { listOptionChoices } from '../../trial/spec/option-choices.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { freshSeed, parseSpec } from '../../trial/spec/spec.ts';
import type { OutputFlags } from '../flags/parsers.ts';
import { readSpecFlags } from '../flags/spec.ts';
import { printProblem } from '../output/print.ts';

export interface SpecFlags extends ProjectFlags, OutputFlags {
  readonly spec?: string;
  readonly specOf?: string;
}

/** A spec in which the flags have already settled what is tested. Its other fields are not validated yet. */
interface BaseSpec {
  readonly fields: SpecFields;
  readonly isOtherSystem?: boolean;
}

/** Loads the files that the spec names. Throws InputError. */
export async function buildRunSpec(flags: SpecFlags): Promise<CompleteSpec> {
  const base = await loadBaseSpec(flags);
  const flagFields = readSpecFlags(flags);
  // The base already reflects the flags that choose what is tested.
  const { system: _s, options: _o, workload: _w, model: _m, expect: _e, check, ...overrides } = flagFields;
  const fields = { ...base.fields, ...overrides, ...(check && { check: { ...base.fields.check, ...check } }) };
  const changed = findChangedScheduleInputs(base, flagFields);
  if (changed.length > 0 && fields.schedule && !flags.quiet)
    printProblem(`${changed.map(flagOf).join(', ')} replaces the schedule of --spec with a new one`);
  if (changed.length > 0) fields.schedule = null;
  if (flagFields.recoveryMs !== undefined) fields.systemRecoveryMs = null;
  if (changed.includes('timeMs')) delete fields.overtimeMs;
  const nameOf = (field: string): string => (field in flagFields ? flagOf(field as FieldName) : field);
  const spec = parseSpec({ seed: freshSeed(), ...fields }, nameOf);
  requireHoldTimeUsed({ ...spec, holdMs: flagFields.holdMs });
  rejectUnusableNamespaces(spec, flags.network);
  return spec;
}

/** Lists the overridden fields that the fault schedule depends on. If there are any, it must be drawn again. */
function findChangedScheduleInputs({ fields, isOtherSystem }: BaseSpec, flagFields: SpecFields): FieldName[] {
  // A handwritten spec with a schedule may leave these to the flags. The faults of a script do not depend on them.
  const stated = (['timeMs', 'seed', 'nodes', 'spares'] as const).filter((name) => name in fields && !fields.script);
  const changed = (['faults', 'faultTimeMs', ...stated] as const).filter(
    (name) => name in flagFields && !isDeepStrictEqual(flagFields[name], fields[name]),
  );
  return isOtherSystem ? [...changed, 'system'] : changed;
}

async function loadBaseSpec(flags: SpecFlags): Promise<BaseSpec> {
  const fileFields = flags.spec === undefined ? undefined : readSpecFile(flags.spec);
  if (flags.specOf !== undefined) {
    const recorded = await loadRecordedSpec(flags.specOf, flags);
    return { ...recorded, fields: { ...fileFields, ...recorded.fields } };
  }
  if (fileFields !== undefined) return { fields: (await loadSpec(fileFields, flags)) as SpecFields };
  return { fields: specFieldsOf(await applyProject(flags)) };
}

async function loadRecordedSpec(reference: string, flags: SpecFlags): Promise<BaseSpec> {
  using database = openResultsDatabase(flags.store, 'read');
  const recorded = database.getTrial(reference);
  const { trial, changes } = await loadTrial(database, recorded, flags);
  for (const { text } of changes) printProblem(text);
  const fields: SpecFields = { ...(trial.spec as object), definitions: trial.definitions };
  if (!isSameName('system', trial.system ?? '', recorded.system ?? ''))
    return { fields: dropUnknownOptions(fields, flags), isOtherSystem: true };
  const { world = trial.world } = readSpecFlags(flags);
  // In the same world, the faults should hit the nodes that they hit in the recorded trial.
  if (fields.schedule && world === trial.world) fields.schedule = buildRerunSpec(database, trial).schedule;
  return { fields };
}

/** When a recorded spec runs on another system, drops the options that this system lacks, with a warning. */
function dropUnknownOptions(fields: SpecFields, { set = {} }: SpecFlags): SpecFields {
  const known = [...listOptionChoices(fields).map(({ name }) => name), ...Object.keys(set)];
  const options = { ...fields.options };
  for (const name of Object.keys(options).filter((option) => !known.includes(option))) {
    printProblem(`the system ${fields.system} has no option ${name}, so the recorded one is set aside`);
    delete options[name];
  }
  return { ...fields, options };
}

function readSpecFile(path: string): object {
  let text: string;
  try {
    text = readTextFile(path).trim();
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw new InputError(`cannot read the spec ${path}: ${isMissing ? 'there is no such file' : messageOf(error)}`);
  }
  if (text === '') throw new InputError(`the spec ${path} is empty: it must be one JSON object`);
  try {
    const parsed: unknown = JSON.parse(text);
    if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) return parsed;
  } catch (error) {
    throw new InputError(`the spec ${path} is not JSON: ${messageOf(error)}`);
  }
  throw new InputError(`the spec ${path} must be one JSON object`);
}
