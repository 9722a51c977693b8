/** Decides what `ordeal init` writes for a project. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { formatSqliteApproval } from '../../runtime/pnpm.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { InputError } from '../input-error.ts';
import { configJsonSchema } from './config.ts';
import { findSystemFiles } from './find-system.ts';
import { installCommands, manifestOf, pnpmFolder } from './install-steps.ts';
import { type Network, networkFor } from './network.ts';
import { loadTarget, networkOf, openProject, respelled, specFieldsOf, type Target, targetsOf } from './project.ts';
import { chooseRoot, configName, foldersUp } from './root.ts';
import { configTemplate, SCHEMA_FILE, WORKFLOW_FILE, workflowTemplate } from './templates.ts';

export interface NewFiles {
  /** Names are relative to the project. */
  readonly files: readonly (readonly [name: string, text: string])[];
  /** What the user should know or do next. */
  readonly notes: readonly string[];
}

/** A configuration that already names what to test is kept, unless `given` names something. Throws InputError. */
export async function projectFiles(directory: string, given: Target, network?: Network): Promise<NewFiles> {
  const root = path.resolve(directory);
  chooseRoot(root);
  const file = configName(root);
  const { system, node, set, workload, model } = respelled(given, root);
  const isGiven = (system ?? set ?? workload ?? model ?? network) !== undefined;
  const existing = isGiven ? null : openProject().config;
  const kept = existing !== null && targetsOf(existing).some((one) => one.system !== undefined) ? existing : null;
  const target = kept ?? { system: system ?? onlySystemIn(root), node, set, workload, model };
  const targets = kept === null ? [target] : targetsOf(kept);
  const definitions = await loadTarget(...targets);

  // GitHub reads workflows only at the top of a repository.
  const top = foldersUp(root).find((folder) => existsSync(path.join(folder, '.git'))) ?? root;
  const used =
    kept === null
      ? networkFor([specFieldsOf({ ...target, definitions })], network)
      : networkOf({ ...kept, definitions });
  const workflow = workflowTemplate(installCommands(root, top, targets, used), relativePath(top, root));
  const tested = [...new Set(targets.flatMap((one) => one.node ?? one.system ?? []))];
  const names = tested.map((name) => (name === `./${file}` ? 'the system that it describes' : name));
  const { dependencies, devDependencies } = manifestOf(root);
  const pnpm = pnpmFolder(root, top);
  const approval = pnpm === undefined ? null : formatSqliteApproval(pnpm);
  return {
    files: [
      ...(kept === null ? [[file, configTemplate({ ...target, definitions }, network)] as const] : []),
      [SCHEMA_FILE, configJsonSchema()],
      [relativePath(root, path.join(top, WORKFLOW_FILE)), workflow],
    ],
    notes: [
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

function onlySystemIn(root: string): string | undefined {
  const found = findSystemFiles(root);
  if (found.length > 1)
    throw new InputError(
      `this project has several system files (${found.slice(0, 10).join(', ')}): choose one with --system FILE`,
    );
  return found[0];
}
