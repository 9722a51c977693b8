/** Looks at files and folders that may be missing or unreadable. None of these functions throws. */

import { accessSync, constants, type PathLike, readdirSync, readFileSync, statSync } from 'node:fs';

/** Follows symlinks; false for a dangling or circular one. */
export const isFile = (path: PathLike): boolean => orNull(() => statSync(path).isFile()) ?? false;
/** Also true for a folder that this user may enter. */
export const mayExecute = (path: string): boolean => orNull(() => accessSync(path, constants.X_OK)) !== null;

export const tryReadFile = (file: string): Buffer | null => orNull(() => readFileSync(file));
export const tryReadText = (file: string): string | null => orNull(() => readFileSync(file, 'utf8'));
export const readTextOrEmpty = (file: string): string => tryReadText(file) ?? '';
export const listFolderOrEmpty = (folder: string): string[] => orNull(() => readdirSync(folder)) ?? [];

function orNull<Result>(action: () => Result): Result | null {
  try {
    return action();
  } catch {
    return null;
  }
}
