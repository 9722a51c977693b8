/**
 * The fixed, virtual paths under which simulated programs see the user's project, Ordeal and their npm packages. A
 * mount here is only a rule by which the tracer rewrites paths; the kernel mounts nothing.
 */

import fs from 'node:fs';
import path from 'node:path';
import { compiledPath, ordealDirectory } from '../../../../runtime/compiled.ts';
import { listFolderOrEmpty } from '../../../../runtime/optional-files.ts';
import { PROGRAM_LINKS_FOLDER, VIRTUAL_HOME, VIRTUAL_ROOT } from '../../protocol/constants.ts';

export interface VirtualMount {
  readonly virtual: string;
  readonly real: string;
}

export const VIRTUAL_PATHS = {
  root: VIRTUAL_ROOT,
  nodes: `${VIRTUAL_ROOT}/nodes`,
  project: `${VIRTUAL_ROOT}/project`,
  lib: `${VIRTUAL_ROOT}/lib`,
  compiled: `${VIRTUAL_ROOT}/lib/dist`,
  home: VIRTUAL_HOME,
  /** Holds links to the programs that the user's PATH finds and the standard one does not. */
  path: PROGRAM_LINKS_FOLDER,
} as const;

export function buildSoftwareMounts(project: string | undefined): VirtualMount[] {
  const lib = fs.realpathSync(ordealDirectory());
  const ordealMounts = [
    { virtual: VIRTUAL_PATHS.lib, real: lib },
    { virtual: VIRTUAL_PATHS.compiled, real: fs.realpathSync(compiledPath('')) },
    ...buildPackageMounts(lib, [VIRTUAL_PATHS.compiled, VIRTUAL_PATHS.lib]),
  ];
  if (project === undefined) return ordealMounts;
  const real = fs.realpathSync(project);
  // The project may be named through a link. The first mount of a virtual path is the one that programs use.
  const projectMounts = [...new Set([real, path.resolve(project)])].map((name) => ({
    virtual: VIRTUAL_PATHS.project,
    real: name,
  }));
  return [
    ...projectMounts,
    ...buildPackageMounts(real, [VIRTUAL_PATHS.project, VIRTUAL_PATHS.root, '/']),
    ...ordealMounts,
  ];
}

/**
 * Node looks for node_modules in each folder above a file. This mounts each real one into the next of `virtualFolders`,
 * so that Node finds the same packages in the same order.
 */
function buildPackageMounts(folder: string, virtualFolders: readonly string[]): VirtualMount[] {
  const [virtualFolder, ...outerFolders] = virtualFolders;
  if (virtualFolder === undefined) return [];
  const packages = path.join(folder, 'node_modules');
  const continueInParent = (remaining: readonly string[]): VirtualMount[] =>
    folder === '/' ? [] : buildPackageMounts(path.dirname(folder), remaining);
  if (!hasPackages(packages)) return continueInParent(virtualFolders);
  return [
    { virtual: path.join(virtualFolder, 'node_modules'), real: fs.realpathSync(packages) },
    ...continueInParent(outerFolders),
  ];
}

function hasPackages(folder: string): boolean {
  return listFolderOrEmpty(folder).some((name) => !name.startsWith('.'));
}

/** Takes the innermost mount that holds the file, and of equal ones the first. */
export function translatePath(
  file: string,
  mounts: readonly VirtualMount[],
  from: keyof VirtualMount,
  to: keyof VirtualMount,
): string {
  const [mount] = mounts
    .filter((candidate) => `${file}/`.startsWith(`${candidate[from]}/`))
    .sort((a, b) => b[from].length - a[from].length);
  return mount === undefined ? file : mount[to] + file.slice(mount[from].length);
}
