/** Paths that are stored or shared have forward slashes, which every platform reads. */

import path from 'node:path';

export const withSlashes = (file: string): string => file.replaceAll(path.sep, '/');

/** The result is absolute if the two are on different drives. */
export const relativePath = (from: string, to: string): string => withSlashes(path.relative(from, to));

export function isInside(folder: string, file: string): boolean {
  const relative = relativePath(folder, file);
  return relative.split('/')[0] !== '..' && !path.isAbsolute(relative);
}
