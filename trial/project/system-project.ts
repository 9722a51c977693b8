/** Chooses the folder that simulated programs see as the project. They also reach what lies beside it. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { sourcesOf } from './described-system.ts';
import { foldersUp, projectRoot, rootAbove } from './root.ts';

const UPWARDS = /(?<![\w./-])(?:\.\.\/)+[\w.@-]+/g;

/** The file's project, or a folder above it if the file names a path further up, such as `../../target/store`. */
export function projectOfSystem(file: string): { readonly root: string; readonly shown: string } {
  const holds = (folder: string, one: string): boolean => foldersUp(one).includes(folder);
  const root = holds(projectRoot(), file) ? projectRoot() : rootAbove(path.dirname(file));
  const named = sourcesOf(file)
    .flatMap((part) => part.text.match(UPWARDS)?.map((name) => path.resolve(path.dirname(part.file), name)) ?? [])
    .filter(existsSync);
  const shown = foldersUp(root).find((folder) => named.every((one) => holds(path.dirname(folder), one))) ?? root;
  return { root, shown };
}
