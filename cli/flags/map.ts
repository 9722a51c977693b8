/** The flag `--map`, for the commands that read a history file. */

import { Option } from 'commander';
import type { ParserOptions } from '../../history/formats/format.ts';

export const createMapOption = (): Option =>
  new Option(
    '--map <file>',
    'a JavaScript or TypeScript file whose default export turns each record of a history file into an operation or event',
  );

/** Throws InputError. The loader is imported on demand, because most checks need none. */
export async function resolveMapFlag(file: string | undefined): Promise<Pick<ParserOptions, 'map'>> {
  if (file === undefined) return {};
  const { loadMapFile } = await import('../../trial/imported/map-file.ts');
  return { map: await loadMapFile(file) };
}
