/**
 * The log of the files that simulated programs have executed or tried to read, from which a trial's software is
 * fingerprinted. The tracer appends to it only while it exists in the tracer's folder (tracer/files/loaded.c).
 */

import fs from 'node:fs';
import path from 'node:path';
import { EXECUTED_MARK, LOADED_FILES_LOG } from '../protocol/constants.ts';

export interface LoadedFile {
  readonly file: string;
  readonly isExecuted: boolean;
}

/** /proc, /sys and /dev, except for /dev/shm, which holds ordinary files. */
const KERNEL_PATH = /^\/(proc|sys|dev(?!\/shm))\//;

const logPathIn = (folder: string): string => path.join(folder, LOADED_FILES_LOG);

export const startLoadedFilesLog = (folder: string): void => fs.writeFileSync(logPathIn(folder), '');
export const removeLoadedFilesLog = (folder: string): void => fs.rmSync(logPathIn(folder), { force: true });

/** Returns undefined if no log was started. Leaves out the kernel's files and the trial's own. */
export function readLoadedFiles(folder: string): LoadedFile[] | undefined {
  if (!fs.existsSync(logPathIn(folder))) return undefined;
  // Each entry is a letter for "opened" or "executed", a path and a NUL.
  return [...new Set(fs.readFileSync(logPathIn(folder), 'utf8').split('\0').slice(0, -1))]
    .map((entry) => ({ file: entry.slice(1), isExecuted: entry.startsWith(EXECUTED_MARK) }))
    .filter(({ file }) => !KERNEL_PATH.test(file) && !file.startsWith(`${folder}/`));
}
