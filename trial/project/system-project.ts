/** Chooses the folder that simulated programs see as the project. They can also reach that folder's siblings. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { findProjectRoot, listAncestors, projectRoot } from './root.ts';
import { readSystemSources } from './yaml-system.ts';

const PARENT_RELATIVE_PATH = /(?<![\w./-])(?:\.\.\/)+[\w.@-]+/g;

/**
 * `root` is the project of the system file. `shown` is what programs see: `root`, or a folder above it if the file
 * mentions a path further up, such as `../../target/store`.
 */
export function findSystemProject(file: string): { readonly root: string; readonly shown: string } {
  const contains = (folder: string, inner: string): boolean => listAncestors(inner).includes(folder);
  const root = contains(projectRoot(), file) ? projectRoot() : findProjectRoot(path.dirname(file));
  const mentionedPaths = readSystemSources(file)
    .flatMap(
      (part) => part.text.match(PARENT_RELATIVE_PATH)?.map((name) => path.resolve(path.dirname(part.file), name)) ?? [],
    )
    .filter(existsSync);
  const shown =
    listAncestors(root).find((folder) => mentionedPaths.every((inner) => contains(path.dirname(folder), inner))) ??
    root;
  return { root, shown };
}
