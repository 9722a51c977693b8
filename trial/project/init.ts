/** Decides what `ordeal init` writes for a project. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { isMap, parseDocument } from 'yaml';
import { z } from 'zod';
import { relativePath } from '../../runtime/slashes.ts';
import { InputError } from '../input-error.ts';
import { parseSpec } from '../spec/spec.ts';
import { buildConfigJsonSchema } from './config.ts';
import { listDefaultWorkloads } from './default-trials.ts';
import { removeKey, setKey } from './edit-config.ts';
import { findSystemFiles } from './find-system.ts';
import { buildInstallCommands, guessBuildCommand, readPackageJson } from './install-steps.ts';
import { type NetworkMode, rejectUnusableNamespaces, usesNamespaces } from './network.ts';
import {
  loadTarget,
  nightUsesNamespaces,
  normalizeFileNames,
  openProject,
  specFieldsOf,
  type TestTarget,
  targetsOf,
  withoutUndefined,
} from './project.ts';
import { configName, listAncestors, setProjectRoot } from './root.ts';
import { addBuildKey, formatConfigTemplate, formatWorkflowTemplate, SCHEMA_FILE, WORKFLOW_FILE } from './templates.ts';
import { parseYaml, readYamlText } from './yaml-file.ts';

export interface NewFiles {
  /** Names are relative to the project. */
  readonly files: readonly (readonly [name: string, text: string])[];
  /** An existing configuration with the keys that were asked for. Writing it needs no `--force`. */
  readonly extended?: readonly [name: string, text: string];
  /** What the user should know or do next. */
  readonly notes: readonly string[];
}

/**
 * In an existing configuration, each flag changes only its own key. With `force`, one that the user has not edited is
 * written anew, so that its matrices suit the flags. Throws InputError.
 */
export async function planProjectFiles(
  directory: string,
  flags: TestTarget,
  network?: NetworkMode,
  force = false,
): Promise<NewFiles> {
  const root = path.resolve(directory);
  setProjectRoot(root);
  const file = configName(root);
  const { system, node, set, workload, model } = normalizeFileNames(flags, root);
  const given = withoutUndefined({ system, node, set, workload, model, network });
  const oldText = readConfigText(root);
  const editedText = oldText === undefined ? undefined : editConfig(oldText, given, root, force);
  const edited = editedText === undefined ? undefined : openProject(undefined, editedText).config;
  const keptConfig = edited === undefined || (force && (await isUnedited(oldText))) ? null : edited;
  const target = selectTarget(edited ?? { ...given, system: system ?? findSoleSystemFile(root) });
  const targets = keptConfig === null ? [target] : targetsOf(keptConfig);
  const definitions = await loadTarget(...targets);
  if (keptConfig !== null && Object.keys(given).length > 0) requireValidFlags(given, { ...target, definitions });
  const namedNetwork = edited?.network ?? network;

  // GitHub reads workflows only at the top of a repository.
  const repositoryRoot = listAncestors(root).find((folder) => existsSync(path.join(folder, '.git'))) ?? root;
  const hasNamespaces =
    keptConfig === null
      ? usesNamespaces([{ ...specFieldsOf({ ...target, definitions }), network: namedNetwork }])
      : nightUsesNamespaces({ ...keptConfig, definitions });
  const workflow = formatWorkflowTemplate(
    buildInstallCommands(root, repositoryRoot, targets, hasNamespaces),
    relativePath(repositoryRoot, root),
  );
  const ownBuild = edited?.build;
  const newBuild = ownBuild === undefined ? guessBuildCommand(root, repositoryRoot, targets) : undefined;
  const newText = editedText !== undefined && newBuild !== undefined ? addBuildKey(editedText, newBuild) : editedText;
  const isExtended = keptConfig !== null && (newText !== oldText || Object.keys(given).length > 0);
  const tested = [...new Set(targets.flatMap((entry) => entry.node ?? entry.system ?? []))];
  const names = tested.map((name) => (name === `./${file}` ? 'the system that it describes' : name));
  const { dependencies, devDependencies } = readPackageJson(root);
  return {
    files: [
      ...(keptConfig === null
        ? [[file, formatConfigTemplate({ ...target, definitions }, namedNetwork, ownBuild ?? newBuild)] as const]
        : []),
      [SCHEMA_FILE, buildConfigJsonSchema()],
      [relativePath(root, path.join(repositoryRoot, WORKFLOW_FILE)), workflow],
    ],
    ...(isExtended && newText !== undefined && { extended: [file, newText] }),
    notes: [
      ...(newBuild === undefined ? [] : [`Check "build" in ${file}, which runs before trials: ${newBuild}`]),
      tested.length === 0
        ? "No system file was found, so this tests Ordeal's built-in cluster. To test your store: init --force --system FILE"
        : `${file} tests ${names.join(', ')}. Check the workflow's install steps, and try: npx ordeal run`,
      ...((devDependencies?.ordeal ?? dependencies?.ordeal) === undefined
        ? ['The workflow needs Ordeal among the devDependencies in package.json.']
        : []),
    ],
  };
}

/** Undefined if the project has no configuration, or a blank one. Throws InputError unless it is a YAML map. */
export function readConfigText(root: string): string | undefined {
  const file = path.join(root, configName(root));
  const text = existsSync(file) ? readYamlText(file) : '';
  parseYaml(text, path.relative('.', file), z.looseObject({}));
  return text.trim() === '' ? undefined : text;
}

const selectTarget = ({ system, node, set, workload, model }: TestTarget): TestTarget => ({
  system,
  node,
  set,
  workload,
  model,
});

/** Sets the keys of the flags. A configuration that names no system gets the project's system file. */
function editConfig(
  text: string,
  { system: named, node, set = {}, ...others }: TestTarget,
  root: string,
  force: boolean,
): string {
  const file = configName(root);
  const isDescribed = isMap(parseDocument(text).get('system'));
  // This is the name under which commands know the described system.
  const system = isDescribed && named === `./${file}` ? undefined : named;
  if (isDescribed && system !== undefined && !force)
    throw new InputError(`${file} describes a system, which would be lost: nothing was written; --force replaces it`);
  let edited = text;
  if (node !== undefined) edited = setKey(removeKey(edited, 'system'), ['node'], node);
  else if (system !== undefined) edited = setKey(removeKey(edited, 'node'), ['system'], system);
  for (const [name, value] of Object.entries(set)) edited = setKey(edited, ['set', name], value);
  for (const [key, value] of Object.entries(others)) edited = setKey(edited, [key], value);
  if (targetsOf(openProject(undefined, edited).config).some((entry) => entry.system !== undefined)) return edited;
  const found = findSoleSystemFile(root);
  return found === undefined ? edited : setKey(edited, ['system'], found);
}

/** Whether this is just what `init` writes for the configuration's own system. */
async function isUnedited(text: string | undefined): Promise<boolean> {
  try {
    const { config } = openProject();
    const target = selectTarget(config);
    return (
      text === formatConfigTemplate({ ...target, definitions: await loadTarget(target) }, config.network, config.build)
    );
  } catch {
    // Its system may be gone, which is a reason to name another.
    return false;
  }
}

/** The user's other keys are not checked: they may still be those of the system that a flag replaces. */
function requireValidFlags(given: TestTarget, target: TestTarget): void {
  const { system, node, definitions } = target;
  const tested = { ...given, system, node, definitions, set: given.system === undefined ? target.set : given.set };
  const spec = parseSpec({ seed: 0, ...specFieldsOf({ ...tested, workload: listDefaultWorkloads(tested)[0] }) });
  rejectUnusableNamespaces(spec, given.network);
}

function findSoleSystemFile(root: string): string | undefined {
  const found = findSystemFiles(root);
  if (found.length > 1)
    throw new InputError(
      `this project has several system files (${found.slice(0, 10).join(', ')}): choose one with --system FILE`,
    );
  return found[0];
}
