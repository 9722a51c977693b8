/**
 * Loads the user's files (system, workload, model, node program) that a stored trial or a spec file names, so that it
 * can be rerun or judged again.
 *
 * A spec or a bundle (an exported trial) may come from a stranger, so a name in it never suffices to run code. A file
 * is loaded only if a flag or ordeal.yaml names it, or if this results database itself recorded its path.
 */

import path from 'node:path';
import { z } from 'zod';
import type { Json } from '../../history/operation.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { NETWORK_MODES } from '../../world/hosts.ts';
import { isSimulated, WORLD_NAMES } from '../../world/name.ts';
import { isImportedHistory } from '../imported/history-source.ts';
import { InputError } from '../input-error.ts';
import { chooseDate } from '../spec/date.ts';
import { FILE_ROLES, type FileRole, filesOf, modelOf, type WithDefinitions } from '../spec/definitions.ts';
import { parseExpectations } from '../spec/expect.ts';
import { findUntrustedOptions, findUntrustedVariables, listOptionChoices } from '../spec/option-choices.ts';
import { isPresent, isUserFile, resolveUserFile, withFile } from '../spec/user-files.ts';
import type { TrialToJudge } from '../verdict/stored-judging.ts';
import type { SettingsLayer } from './layers.ts';
import { isSameName } from './names.ts';
import {
  loadFlagLayer,
  loadTarget,
  openProject,
  type Project,
  type ProjectFlags,
  resolveProjectTarget,
  specFieldsOf,
  type TestTarget,
  targetsOf,
} from './project.ts';
import { configName, findProjectRoot } from './root.ts';

const namesSchema = z.looseObject({
  system: z.string().optional(),
  workload: z.string().optional(),
  model: z.string().optional(),
  network: z.enum(NETWORK_MODES).optional(),
  options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).optional(),
});
type NamedSpec = z.output<typeof namesSchema> & WithDefinitions;

/** A trial from a bundle has no paths. */
const filesSchema = z.array(
  z.object({ role: z.enum(FILE_ROLES), name: z.string(), path: z.string().optional(), sha256: z.string() }),
);

/** The flag with which the running command permits a file. */
export type FlagForRole = (role: FileRole) => string;

/** What it takes to run a trial again. */
export type RecordedSpec = Pick<TrialRow, 'id' | 'spec' | 'system' | 'workload' | 'provenance' | 'startedAt'>;

export interface LoadedTrial<Trial = TrialRow> {
  /** Its spec names the files that were loaded. */
  readonly trial: Trial & Omit<TrialToJudge, keyof TrialRow>;
  /** Each file, option or date that differs from the record. */
  readonly changes: readonly { readonly of: FileRole | 'option' | 'date'; readonly text: string }[];
}

/** Loads the files that a stored trial needs. Flags replace the recorded names. Throws InputError. */
export async function loadTrial<Trial extends RecordedSpec>(
  database: { readonly directory: string },
  trial: Trial,
  flags: ProjectFlags = {},
): Promise<LoadedTrial<Trial>> {
  const recorded = namesSchema.safeParse(trial.spec).data;
  const isImported = isImportedHistory(trial);
  if (recorded === undefined || (recorded.system === undefined && !isImported)) return { trial, changes: [] };
  const project = openProject(flags.config);
  const files = filesSchema.safeParse(trial.provenance.files).data ?? [];
  // Inside a configured project, never fall back to the code of another copy.
  const roots = [project.root, ...(project.file === null ? [findProjectRoot(path.dirname(database.directory))] : [])];
  const loadedSpec = await resolveAndLoad(
    recorded,
    { source: 'the recorded trial', kind: 'record' },
    project,
    flags,
    (role) => {
      const { name = '', path: stored } = files.find((file) => file.role === role) ?? {};
      if (stored === undefined) return undefined;
      // An absolute path would lead out of a copy of the project, so the file's name is tried first.
      const names = stored.startsWith('./') ? [stored] : [name, stored];
      const locations = names.flatMap((fileName) => roots.map((root) => resolveUserFile(role, fileName, root)));
      return locations.find((location) => isPresent(role, location));
    },
  );
  const removed = listRemovedOptions(loadedSpec, flags);
  if (removed.length > 0) {
    // An option may only have been renamed, so the project's settings take its place.
    const options = { ...project.config.set, ...loadedSpec.options };
    const unknown = listRemovedOptions({ ...loadedSpec, options }, flags);
    loadedSpec.options = Object.fromEntries(Object.entries(options).filter(([name]) => !unknown.includes(name)));
  }
  const { definitions, ...spec } = loadedSpec;
  const isSystemFromBundle = files.some((file) => file.role === 'system' && file.path === undefined);
  if (isSystemFromBundle) requireTrustedOptions('the bundle', findUntrustedOptions, loadedSpec, project, flags);
  const changes: LoadedTrial['changes'][number][] = [
    ...filesOf(loadedSpec)
      .filter(({ role, sha256 }) => sha256 !== files.find((file) => file.role === role)?.sha256)
      .map(({ role, name }) => ({ of: role, text: `the ${role} ${name} has changed since the trial was recorded` })),
    ...(['system', 'workload', 'model'] as const)
      .filter((role) => spec[role] !== recorded[role] && !isSameName(role, spec[role], recorded[role]))
      .map((role) => ({ of: role, text: `the ${role} ${spec[role]} replaces the recorded one` })),
    ...Object.entries(flags.set ?? {})
      .filter(([name, value]) => String(value) !== String(recorded.options?.[name]))
      .map(([name]) => ({ of: 'option' as const, text: `the option ${name} differs from the recorded one` })),
    ...removed.map((name) => ({
      of: 'system' as const,
      text: `the system ${spec.system} has no option ${name}, so the recorded one is set aside`,
    })),
  ];
  if (spec.date !== recorded.date)
    changes.push({ of: 'date', text: `the date ${spec.date} replaces the recorded one` });
  const model = spec.model === 'auto' && spec.workload !== undefined ? undefined : spec.model;
  const replaced = {
    ...(changes.some(({ of }) => of === 'model' || of === 'workload') && { model: modelOf({ ...loadedSpec, model }) }),
    ...(flags.expect !== undefined && { expect: parseExpectations(flags.expect) }),
  };
  if (flags.expect !== undefined && flags.expect !== String(recorded.expect))
    changes.push({ of: 'model', text: `the consistency model ${flags.expect} replaces the recorded one` });
  const { system = trial.system, workload = trial.workload } = spec;
  const renamed = isImported ? {} : { system, workload, spec: spec as Json };
  return { trial: { ...trial, ...renamed, definitions, replaced }, changes };
}

/** The recorded options that the system no longer has. One that a flag gives is refused instead. */
function listRemovedOptions(spec: NamedSpec, { set = {} }: ProjectFlags): string[] {
  if (!isUserFile('system', spec.system ?? '')) return [];
  const known = [...listOptionChoices(spec).map(({ name }) => name), ...Object.keys(set)];
  return Object.keys(spec.options ?? {}).filter((name) => !known.includes(name) && !name.startsWith('env.'));
}

/**
 * These fields tell a spec that Ordeal wrote from a handwritten one. Such a spec inherits nothing from the project: if
 * it has no model, it means the workload's.
 */
const STORED_FIELDS = ['version', 'system', 'workload', 'operationsPerKey', 'operations', 'check'];

/** Like `loadTrial`, for an unparsed spec from a file. The project supplies what a handwritten spec leaves open. */
export async function loadSpec(input: unknown, flags: ProjectFlags = {}, flagOf?: FlagForRole): Promise<unknown> {
  const written = namesSchema.safeParse(input).data;
  if (written === undefined) return input;
  const layer: Omit<SettingsLayer, 'target'> = STORED_FIELDS.every((name) => name in written)
    ? { source: 'the recorded spec', kind: 'record' }
    : { source: 'the spec' };
  const project = openProject(flags.config);
  const spec = await resolveAndLoad(written, layer, project, flags, () => undefined, flagOf);
  // On processes, a spec that names no network takes the project's.
  const { config } = project;
  const { data: world = 'processes' } = z.enum(WORLD_NAMES).safeParse(written.world);
  const takesProjectNetwork =
    spec.network === undefined &&
    !isSimulated({ world }) &&
    config.network === 'namespaces' &&
    (config.system === undefined || targetsOf(config).some(({ system }) => isSameName('system', system, spec.system)));
  return takesProjectNetwork ? { ...spec, network: config.network } : spec;
}

function targetOf({ system, options, network, workload, model, expect }: NamedSpec, isMaelstrom: boolean): TestTarget {
  const { node, ...others } = options ?? {};
  const program = isMaelstrom && typeof node === 'string' ? { system: 'maelstrom', node, set: others } : {};
  return { system, set: options, network, workload, model, ...(typeof expect === 'string' && { expect }), ...program };
}

/** Resolves the project, the spec and the flags, and loads the files of the result as far as they may run. */
async function resolveAndLoad(
  written: NamedSpec,
  layer: Omit<SettingsLayer, 'target'>,
  project: Project,
  flags: ProjectFlags,
  findRecordedFile: (role: FileRole) => string | undefined,
  flagOf: FlagForRole = (role) => `--${role}`,
): Promise<NamedSpec> {
  const flagSettings = await loadFlagLayer(flags);
  const isMaelstrom = (written.system ?? flagSettings.target.system ?? project.config.system) === 'maelstrom';
  const target = resolveProjectTarget(
    project,
    { ...layer, target: targetOf(written, isMaelstrom) },
    { ...flagSettings, kind: 'amendment' },
  );
  const spec = {
    ...written,
    ...specFieldsOf(target),
    ...(flags.date !== undefined && { date: chooseDate(flags.date) }),
  };
  let definitions = await loadTarget(flagSettings.target);
  for (const role of FILE_ROLES) {
    const name = target[role];
    if (name === undefined || !isUserFile(role, name)) continue;
    if (filesOf({ ...spec, definitions }).some((loaded) => loaded.role === role)) continue;
    const listed = targetsOf(project.config).find((entry) => isSameName(role, entry[role], name))?.[role];
    const file = findRecordedFile(role) ?? (listed && resolveUserFile(role, listed));
    if (file === undefined)
      throw new InputError(
        `the ${role} ${name} is a file, and a bundle or a spec alone may not run code: run this in the project whose ` +
          `${configName()} names it, or give its place with ${flagOf(role)} ${quoteForUserShell(name)}`,
      );
    definitions = await withFile(definitions, role, name, file);
  }
  if (target.node !== undefined && findRecordedFile('node') === undefined)
    requireTrustedOptions(layer.source, findUntrustedVariables, spec, project, flags);
  return { ...spec, definitions };
}

/** An option that takes any text may name a program, so a bundle cannot set it on its own. */
function requireTrustedOptions(
  source: string,
  findUntrusted: typeof findUntrustedOptions,
  spec: NamedSpec,
  { config }: Project,
  flags: TestTarget,
): void {
  const [name] = findUntrusted(
    spec,
    [flags, ...targetsOf(config)].map(({ set }) => set),
  );
  if (name !== undefined)
    throw new InputError(
      `${source} sets the option ${name} to a text that this project does not use; to allow it, add --set ${quoteForUserShell(`${name}=${spec.options?.[name]}`)}`,
    );
}
