/** The project's configuration, and how flags combine with it. Every command that runs trials starts here. */

import path from 'node:path';
import { InputError } from '../input-error.ts';
import { BUILT_IN, type Definitions, FILE_ROLES, type FileRole } from '../spec/definitions.ts';
import { isPresent, isUserFile, locate, nameInProject, withFile } from '../spec/user-files.ts';
import type { Config } from './config.ts';
import { parseConfig, readConfig } from './config-file.ts';
import { settingsBeside } from './described-system.ts';
import { DEFAULT_WORKLOAD, type Layer, type Resolved, resolveLayers, type Settings, type Target } from './layers.ts';
import { refuseMissingExtensions } from './missing-extension.ts';
import { isSameName } from './names.ts';
import { type Network, networkFor } from './network.ts';
import { tellNotes } from './notes.ts';
import { CONFIG_FILE, chooseRoot, configName, configsIn, projectRoot } from './root.ts';

export type { Settings, Target };

export interface ProjectFlags extends Target {
  readonly config?: string | undefined;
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

/** Reads the configuration without running any of its files. Throws InputError. */
export function openProject(given?: string): Project {
  if (given !== undefined) chooseRoot(path.dirname(given));
  const root = projectRoot();
  const usual = path.relative('.', path.join(root, configName(root)));
  const file = given ?? (configsIn(root).length > 0 ? usual : null);
  const { config, isEmpty } =
    file === null ? { config: parseConfig('', 'the defaults'), isEmpty: false } : readConfig(file);
  if (isEmpty) tellNotes([`${file} is empty, so it sets no system, model or promise`]);
  const matrices = config.matrices.map((matrix) => ({
    ...respelled(matrix, root),
    workloads: matrix.workloads?.map((name) => nameInProject('workload', name, root)),
  }));
  const canaries = config.canaries?.map((canary) => respelled(canary, root));
  return { root, file, isEmpty, config: { ...respelled(config, root), matrices, canaries } };
}

/** Respells file names that are relative to `folder`. A node program implies its system. */
export function respelled<T extends Target>(target: T, folder: string): T {
  const names = FILE_ROLES.flatMap((role) => {
    const name = target[role];
    return name === undefined ? [] : [[role, nameInProject(role, name, baseOf(role, name, folder))]];
  });
  return { ...target, ...(target.node !== undefined && { system: 'maelstrom' }), ...Object.fromEntries(names) };
}

/** Commands in reports name files from the project's root, and are pasted into other folders. */
function baseOf(role: FileRole, name: string, folder: string): string {
  const isIn = (base: string): boolean => isPresent(role, locate(role, name, base));
  return !isIn(folder) && isIn(projectRoot()) ? projectRoot() : folder;
}

export const projectLayer = ({ file, config }: Project): Layer => ({ source: file ?? CONFIG_FILE, target: config });

/** Loads the workload and the model already, because it depends on them whether the project's promise applies. */
export async function flagLayer(flags: Target, source = 'the command line'): Promise<Layer> {
  refuseMissingExtensions(flags);
  const target = respelled(flags, '.');
  const { workload, model, definitions } = target;
  return { source, target: { ...target, definitions: await loadTarget({ workload, model, definitions }) } };
}

/** What a command tests in this project. Tells the user which of the project's settings the layers displace. */
export function testedIn(project: Project, ...layers: readonly Layer[]): Target {
  const { target, notes } = resolveLayers(projectLayer(project), ...layers);
  const isDefaultSystem = target.system === undefined && !layers.some(({ kind }) => kind === 'record');
  if (project.isEmpty && isDefaultSystem)
    throw new InputError(
      `name the system to test in ${project.file}: "system: ./my-store.js", or "system: raft" for the built-in cluster`,
    );
  tellNotes([...notes, ...unusedSettings(project, target)]);
  return target;
}

function unusedSettings({ root, file }: Project, { system }: Target): string[] {
  if (system === undefined || isSameName('system', system, path.resolve(file ?? '.'))) return [];
  const keys = settingsBeside(path.resolve(root, system)).map((key) => `"${key}"`);
  if (keys.length === 0) return [];
  return [`${system} supplies only its system, which sets aside its ${keys.join(', ')}; --config takes the whole file`];
}

/** Completes a command's flags from the configuration and loads the files that they name. Throws InputError. */
export async function useProject<Flags extends ProjectFlags>(flags: Flags, source?: string): Promise<Flags> {
  const target = testedIn(openProject(flags.config), await flagLayer(flags, source));
  const definitions = await loadTarget(target);
  const network = networkFor([specFieldsOf({ ...target, definitions })], target.network);
  return { ...flags, ...withoutUndefined({ ...target, definitions, network }) };
}

/** Loads the files of targets whose names are relative to the project. */
export async function loadTarget(...targets: readonly Target[]): Promise<Definitions> {
  let definitions = targets[0]?.definitions ?? BUILT_IN;
  for (const target of targets) {
    if (target.node !== undefined && target.system !== 'maelstrom')
      throw new InputError(`name either the system ${target.system} or the node ${target.node}, not both`);
    for (const role of FILE_ROLES) {
      const name = target[role];
      if (name !== undefined && isUserFile(role, name))
        definitions = await withFile(definitions, role, name, locate(role, name));
    }
  }
  return definitions;
}

/** Resolves a matrix or a canary. */
export function resolveEntry(config: Target, entry: Target, source = 'an entry'): Resolved {
  return resolveLayers({ source: 'the project', target: config }, { source, target: entry, kind: 'entry' });
}

/** Everything that a configuration names for testing. */
export function targetsOf(config: Config): Target[] {
  const workloads = config.matrices.flatMap(({ workloads = [] }) => workloads.map((workload) => ({ workload })));
  return [config, ...config.matrices, ...workloads, ...(config.canaries ?? [])];
}

/** The network of a night with this configuration, whose files are loaded. Throws InputError. */
export function networkOf(config: Config): Network | undefined {
  const tested = targetsOf(config).map((entry) => specFieldsOf(resolveEntry(config, entry).target));
  return networkFor(tested, config.network);
}

/** A target as fields of a spec. */
export function specFieldsOf({ system, node, set, workload, model, expect, definitions }: Target) {
  const options: Settings | undefined = node === undefined ? set : { ...set, node };
  return withoutUndefined({ system, options, workload, model, expect, definitions });
}

export function withoutUndefined<T extends object>(fields: T): { [name in keyof T]?: Exclude<T[name], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as object;
}

/** Like `useProject`, for a command that tests several targets. They need namespaces if one of them does. */
export async function useProjectFor(targets: readonly Target[], flags: ProjectFlags) {
  const { config } = openProject(flags.config);
  // The project's model and promise are those of its workload, whatever the command would take by default.
  const hasJudge = (config.model ?? config.expect) !== undefined;
  const workload = flags.workload ?? (hasJudge && config.workload === undefined ? DEFAULT_WORKLOAD : undefined);
  const tested: ProjectFlags[] = [];
  for (const target of targets)
    tested.push(await useProject({ ...flags, workload, ...target, definitions: tested.at(-1)?.definitions }));
  return { tested, network: tested.find(({ network }) => network === 'namespaces')?.network };
}
