import { existsSync, mkdirSync } from 'node:fs';

/** Creates a directory and any missing parents. On Windows, `mkdirSync` alone fails for the root of a drive. */
export function makeDirectory(directory: string): void {
  if (!existsSync(directory)) mkdirSync(directory, { recursive: true });
}
