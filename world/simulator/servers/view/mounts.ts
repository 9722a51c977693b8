/** The fixed paths under which programs see the project, Ordeal and their packages. */

import fs from 'node:fs';
import path from 'node:path';
import { compiledPath, ordealDirectory } from '../../../../runtime/compiled.ts';
import { PROGRAM_LINKS_FOLDER, VIRTUAL_HOME, VIRTUAL_ROOT } from '../../protocol/constants.ts';

export interface Mount {
  readonly shown: string;
  readonly real: string;
}

export const SHOWN = {
  root: VIRTUAL_ROOT,
  nodes: `${VIRTUAL_ROOT}/nodes`,
  project: `${VIRTUAL_ROOT}/project`,
  lib: `${VIRTUAL_ROOT}/lib`,
  compiled: `${VIRTUAL_ROOT}/lib/dist`,
  home: VIRTUAL_HOME,
  /** Holds links to the programs that the user's PATH finds and the standard one does not. */
  path: PROGRAM_LINKS_FOLDER,
} as const;

export function softwareMounts(project: string | undefined): Mount[] {
  const lib = fs.realpathSync(ordealDirectory());
  const ours = [
    { shown: SHOWN.lib, real: lib },
    { shown: SHOWN.compiled, real: fs.realpathSync(compiledPath('')) },
    ...packageMounts(lib, [SHOWN.compiled, SHOWN.lib]),
  ];
  if (project === undefined) return ours;
  const real = fs.realpathSync(project);
  // The project may be named through a link. The first mount of a shown path is the one that programs use.
  const names = [...new Set([real, path.resolve(project)])].map((name) => ({ shown: SHOWN.project, real: name }));
  return [...names, ...packageMounts(real, [SHOWN.project, SHOWN.root, '/']), ...ours];
}

/** Node looks for packages in each folder above a file. It finds the same ones, in the same order, in `places`. */
function packageMounts(folder: string, places: readonly string[]): Mount[] {
  const [place, ...further] = places;
  if (place === undefined) return [];
  const packages = path.join(folder, 'node_modules');
  const above = (left: readonly string[]): Mount[] => (folder === '/' ? [] : packageMounts(path.dirname(folder), left));
  if (!hasPackages(packages)) return above(places);
  return [{ shown: path.join(place, 'node_modules'), real: fs.realpathSync(packages) }, ...above(further)];
}

function hasPackages(folder: string): boolean {
  try {
    return fs.readdirSync(folder).some((name) => !name.startsWith('.'));
  } catch {
    return false;
  }
}

/** Takes the innermost mount that holds the file, and of equal ones the first. */
export function moved(file: string, mounts: readonly Mount[], from: keyof Mount, to: keyof Mount): string {
  const [mount] = mounts
    .filter((one) => `${file}/`.startsWith(`${one[from]}/`))
    .sort((a, b) => b[from].length - a[from].length);
  return mount === undefined ? file : mount[to] + file.slice(mount[from].length);
}
