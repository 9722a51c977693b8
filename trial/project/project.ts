/**
 * Reads ordeal.yaml, combines it with a command's flags into a target (the system, workload and model to test), and
 * loads the user's files that the target names. Every command that runs trials starts here.
 */

import { existsSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS, type Definitions, FILE_ROLES, type FileRole } from '../spec/definitions.ts';
import { isPresent, isUserFile, nameInProject, resolveUserFile, withFile } from '../spec/user-files.ts';
import type { Config } from './config.ts';
import { parseConfig, readConfig } from './config-file.ts';
import {
  DEFAULT_WORKLOAD,
  type OptionOverrides,
  type ResolvedTarget,
  resolveLayers,
  type SettingsLayer,
  type TestTarget,
} from './layers.ts';
import { requireFileExtensions } from './missing-extension.ts';
import { isSameName } from './names.ts';
import { usesNamespaces } from './network.ts';
import { printNotes } from './notes.ts';
import { CONFIG_FILE, configName, findConfigFiles, findFromAbove, projectRoot, setProjectRoot } from './root.ts';
import { findSettingsBesideSystem } from './yaml-system.ts';

export type { OptionOverrides, TestTarget };

export interface ProjectFlags extends TestTarget {
  readonly config?: string | undefined;
  /** The value of `--date`. It replaces the date of a recorded trial. */
  readonly date?: string | undefined;
}

export interface Project {
  readonly root: string;
  /** The configuration's path from the working directory; null if there is none. */
  readonly file: string | null;
  /** Its file names are spelled as `nameInProject` does. */
  readonly config: Config;
  /** The file holds nothing, probably by accident. */
  readonly isEmpty: boolean;
}

/** Such as /dev/null or a pipe, whose folder is no project. */
const isStream = (file: string): boolean => existsSync(file) && !statSync(file).isFile();

/** If the shell has redirected a file to /dev/stdin or /dev/fd/3, that file's folder is the project. */
const resolveDescriptor = (file: string): string =>
  /^\/(dev\/(stdin|fd\/)|proc\/)/.test(file) && existsSync(file) && !isStream(file) ? realpathSync(file) : file;

/** Reads the configuration, or `text` in its place, without running any of its files. Throws InputError. */
export function openProject(givenPath?: string, text?: string): Project {
  const configPath = givenPath && resolveDescriptor(findFromAbove(givenPath));
  if (configPath !== undefined && !isStream(configPath)) setProjectRoot(path.dirname(configPath));
  const root = projectRoot();
  const defaultFile = path.relative('.', path.join(root, configName(root)));
  const file = configPath ?? (findConfigFiles(root).length > 0 ? defaultFile : null);
  const { config, isEmpty } =
    file === null ? { config: parseConfig('', 'the defaults'), isEmpty: false } : readConfig(file, text);
  if (isEmpty) printNotes([`${file} is empty, so it sets no system, model or consistency model`]);
  const matrices = config.matrices.map((matrix) => ({
    ...normalizeFileNames(matrix, root),
    workloads: matrix.workloads?.map((name) => nameInProject('workload', name, root)),
  }));
  const canaries = config.canaries?.map((canary) => normalizeFileNames(canary, root));
  return { root, file, isEmpty, config: { ...normalizeFileNames(config, root), matrices, canaries } };
}

/** Rewrites file names that are relative to `folder` as relative to the project. A node program implies its system. */
export function normalizeFileNames<T extends TestTarget>(target: T, folder: string): T {
  const names = FILE_ROLES.flatMap((role) => {
    const name = target[role];
    return name === undefined ? [] : [[role, nameInProject(role, name, chooseBaseFolder(role, name, folder))]];
  });
  return { ...target, ...(target.node !== undefined && { system: 'maelstrom' }), ...Object.fromEntries(names) };
}

/** Falls back to the project's root: commands in reports name files from there, but get pasted into other folders. */
function chooseBaseFolder(role: FileRole, name: string, folder: string): string {
  const isIn = (base: string): boolean => isPresent(role, resolveUserFile(role, name, base));
  return !isIn(folder) && isIn(projectRoot()) ? projectRoot() : folder;
}

export const projectLayer = ({ file, config }: Project): SettingsLayer => ({
  source: file ?? CONFIG_FILE,
  target: config,
});

/** Loads the workload and the model now, because they decide whether the project's `expect` applies. */
export async function loadFlagLayer(flags: TestTarget, source = 'the command line'): Promise<SettingsLayer> {
  requireFileExtensions(flags);
  const target = normalizeFileNames(flags, '.');
  const { workload, model, definitions } = target;
  return { source, target: { ...target, definitions: await loadTarget({ workload, model, definitions }) } };
}

/** What a command tests in this project. Tells the user which of the project's settings the layers displace. */
export function resolveProjectTarget(project: Project, ...layers: readonly SettingsLayer[]): TestTarget {
  const { target, notes } = resolveLayers(projectLayer(project), ...layers);
  const isDefaultSystem = target.system === undefined && !layers.some(({ kind }) => kind === 'record');
  if (project.isEmpty && isDefaultSystem)
    throw new InputError(
      `name the system to test in ${project.file}: "system: ./my-store.js", or "system: raft" for the built-in cluster`,
    );
  printNotes([...notes, ...describeIgnoredSettings(project, target)]);
  return target;
}

function describeIgnoredSettings({ root, file }: Project, { system }: TestTarget): string[] {
  if (system === undefined || isSameName('system', system, path.resolve(file ?? '.'))) return [];
  const keys = findSettingsBesideSystem(path.resolve(root, system)).map((key) => `"${key}"`);
  if (keys.length === 0) return [];
  return [`${system} supplies only its system, which sets aside its ${keys.join(', ')}; --config takes the whole file`];
}

/** Completes a command's flags from the configuration and loads the files that they name. Throws InputError. */
export async function applyProject<Flags extends ProjectFlags>(flags: Flags, source?: string): Promise<Flags> {
  const target = resolveProjectTarget(openProject(flags.config), await loadFlagLayer(flags, source));
  const definitions = await loadTarget(target);
  return { ...flags, ...withoutUndefined({ ...target, definitions }) };
}

/** Loads the files of targets whose names are relative to the project. */
export async function loadTarget(...targets: readonly TestTarget[]): Promise<Definitions> {
  let definitions = targets[0]?.definitions ?? BUILT_IN_DEFINITIONS;
  for (const target of targets) {
    if (target.node !== undefined && target.system !== 'maelstrom')
      throw new InputError(`name either the system ${target.system} or the node ${target.node}, not both`);
    for (const role of FILE_ROLES) {
      const name = target[role];
      if (name !== undefined && isUserFile(role, name))
        definitions = await withFile(definitions, role, name, resolveUserFile(role, name));
    }
  }
  return definitions;
}

/** Resolves a matrix or a canary. */
export function resolveEntry(config: TestTarget, entry: TestTarget, source = 'an entry'): ResolvedTarget {
  return resolveLayers({ source: 'the project', target: config }, { source, target: entry, kind: 'entry' });
}

/** Everything that a configuration names for testing. */
export function targetsOf(config: Config): TestTarget[] {
  const workloads = config.matrices.flatMap(({ workloads = [] }) => workloads.map((workload) => ({ workload })));
  return [config, ...config.matrices, ...workloads, ...(config.canaries ?? [])];
}

/** Whether any trial of this configuration, whose files are loaded, has namespaces. Throws InputError. */
export function nightUsesNamespaces(config: Config): boolean {
  return usesNamespaces(targetsOf(config).map((entry) => specFieldsOf(resolveEntry(config, entry).target)));
}

/** A target as fields of a spec. */
export function specFieldsOf({ system, node, set, network, workload, model, expect, definitions }: TestTarget) {
  const options: OptionOverrides | undefined = node === undefined ? set : { ...set, node };
  return withoutUndefined({ system, options, network, workload, model, expect, definitions });
}

export function withoutUndefined<T extends object>(fields: T): { [name in keyof T]?: Exclude<T[name], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as object;
}

/** Like `applyProject`, for a command that tests several targets. */
export async function applyProjectToAll(targets: readonly TestTarget[], flags: ProjectFlags) {
  const { config } = openProject(flags.config);
  // The project's `model` and `expect` belong to its workload, whichever workload the command would take by default.
  const hasJudge = (config.model ?? config.expect) !== undefined;
  const workload = flags.workload ?? (hasJudge && config.workload === undefined ? DEFAULT_WORKLOAD : undefined);
  const tested: ProjectFlags[] = [];
  for (const target of targets)
    tested.push(await applyProject({ ...flags, workload, ...target, definitions: tested.at(-1)?.definitions }));
  return tested;
}
