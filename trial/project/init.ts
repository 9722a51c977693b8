/** Decides what `ordeal init` writes for a project. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { formatSqliteApproval } from '../../runtime/pnpm.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { InputError } from '../input-error.ts';
import { buildConfigJsonSchema } from './config.ts';
import { findBuildKey } from './config-file.ts';
import { findSystemFiles } from './find-system.ts';
import { buildInstallCommands, findPnpmFolder, guessBuildCommand, readPackageJson } from './install-steps.ts';
import { chooseNetworkMode, type NetworkMode } from './network.ts';
import {
  chooseNightlyNetwork,
  loadTarget,
  normalizeFileNames,
  openProject,
  specFieldsOf,
  type TestTarget,
  targetsOf,
} from './project.ts';
import { configName, listAncestors, setProjectRoot } from './root.ts';
import { addBuildKey, formatConfigTemplate, formatWorkflowTemplate, SCHEMA_FILE, WORKFLOW_FILE } from './templates.ts';
import { readYamlText } from './yaml-file.ts';

export interface NewFiles {
  /** Names are relative to the project. */
  readonly files: readonly (readonly [name: string, text: string])[];
  /** An existing file with an addition. Writing it loses nothing, so it needs no `--force`. */
  readonly extended?: readonly [name: string, text: string];
  /** What the user should know or do next. */
  readonly notes: readonly string[];
}

/** A configuration that already names what to test is kept, unless `flags` name something. Throws InputError. */
export async function planProjectFiles(directory: string, flags: TestTarget, network?: NetworkMode): Promise<NewFiles> {
  const root = path.resolve(directory);
  setProjectRoot(root);
  const file = configName(root);
  const { system, node, set, workload, model } = normalizeFileNames(flags, root);
  const hasFlags = (system ?? set ?? workload ?? model ?? network) !== undefined;
  const existing = hasFlags ? null : openProject().config;
  const keptConfig =
    existing !== null && targetsOf(existing).some((entry) => entry.system !== undefined) ? existing : null;
  const target = keptConfig ?? { system: system ?? findSoleSystemFile(root), node, set, workload, model };
  const targets = keptConfig === null ? [target] : targetsOf(keptConfig);
  const definitions = await loadTarget(...targets);

  // GitHub reads workflows only at the top of a repository.
  const repositoryRoot = listAncestors(root).find((folder) => existsSync(path.join(folder, '.git'))) ?? root;
  const usedNetwork =
    keptConfig === null
      ? chooseNetworkMode([specFieldsOf({ ...target, definitions })], network)
      : chooseNightlyNetwork({ ...keptConfig, definitions });
  const workflow = formatWorkflowTemplate(
    buildInstallCommands(root, repositoryRoot, targets, usedNetwork),
    relativePath(repositoryRoot, root),
  );
  const configText = existsSync(path.join(root, file)) ? readYamlText(path.join(root, file)) : '';
  // The user's own command is kept, even if the rest of the file is replaced.
  const ownBuild = keptConfig?.build ?? findBuildKey(configText);
  const newBuild = ownBuild === undefined ? guessBuildCommand(root, repositoryRoot, targets) : undefined;
  const tested = [...new Set(targets.flatMap((entry) => entry.node ?? entry.system ?? []))];
  const names = tested.map((name) => (name === `./${file}` ? 'the system that it describes' : name));
  const { dependencies, devDependencies } = readPackageJson(root);
  const pnpm = findPnpmFolder(root, repositoryRoot);
  const approval = pnpm === undefined ? null : formatSqliteApproval(pnpm);
  return {
    files: [
      ...(keptConfig === null
        ? [[file, formatConfigTemplate({ ...target, definitions }, network, ownBuild ?? newBuild)] as const]
        : []),
      [SCHEMA_FILE, buildConfigJsonSchema()],
      [relativePath(root, path.join(repositoryRoot, WORKFLOW_FILE)), workflow],
    ],
    ...(keptConfig !== null && newBuild !== undefined && { extended: [file, addBuildKey(configText, newBuild)] }),
    notes: [
      ...(newBuild === undefined ? [] : [`Check "build" in ${file}, which runs before trials: ${newBuild}`]),
      tested.length === 0
        ? "No system file was found, so this tests Ordeal's built-in cluster. To test your store: init --force --system FILE"
        : `${file} tests ${names.join(', ')}. Check the workflow's install steps, and try: npx ordeal run`,
      ...((devDependencies?.ordeal ?? dependencies?.ordeal) === undefined
        ? ['The workflow needs Ordeal among the devDependencies in package.json.']
        : []),
      ...(approval === null
        ? []
        : [`The workflow needs your approval to build SQLite. Run this, and commit pnpm-workspace.yaml: ${approval}`]),
    ],
  };
}

function findSoleSystemFile(root: string): string | undefined {
  const found = findSystemFiles(root);
  if (found.length > 1)
    throw new InputError(
      `this project has several system files (${found.slice(0, 10).join(', ')}): choose one with --system FILE`,
    );
  return found[0];
}
