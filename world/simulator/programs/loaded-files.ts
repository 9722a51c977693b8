/**
 * The files that programs have tried to open. The supervisor lists them while the list exists
 * (supervisor/files/loaded.c).
 */

import fs from 'node:fs';
import path from 'node:path';
import { EXECUTED_MARK, LOADED_FILES_LOG } from '../protocol/constants.ts';

export interface LoadedFile {
  readonly file: string;
  readonly isExecuted: boolean;
}

const listIn = (folder: string): string => path.join(folder, LOADED_FILES_LOG);

export const beginList = (folder: string): void => fs.writeFileSync(listIn(folder), '');
export const endList = (folder: string): void => fs.rmSync(listIn(folder), { force: true });

/** Undefined if there is no list. */
export function listedFiles(folder: string): LoadedFile[] | undefined {
  if (!fs.existsSync(listIn(folder))) return undefined;
  return [...new Set(fs.readFileSync(listIn(folder), 'utf8').split('\0').slice(0, -1))]
    .map((entry) => ({ file: entry.slice(1), isExecuted: entry.startsWith(EXECUTED_MARK) }))
    .filter(({ file }) => !/^\/(proc|sys|dev(?!\/shm))\//.test(file) && !file.startsWith(`${folder}/`));
}
