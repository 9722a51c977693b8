/** Loads the file that `--map` names. Only commands call this: the service takes no map, because a map is code. */

import path from 'node:path';
import type { RecordMap } from '../../history/formats/format.ts';
import { importUserFile, prefixErrorLocation, UserFileError } from '../../runtime/user-code/user-file.ts';
import { InputError } from '../input-error.ts';

/** Throws InputError. The map's own errors begin with their place in its file. */
export async function loadMapFile(file: string): Promise<RecordMap> {
  const loaded = await importUserFile(file).catch((error: unknown) => {
    throw error instanceof UserFileError ? new InputError(error.message) : error;
  });
  const map = loaded.exported.default;
  if (typeof map !== 'function')
    throw new InputError(`${file}: a map must export a function, as in: export default (record) => ({ … })`);
  return (record) => {
    try {
      return map(record);
    } catch (error) {
      throw prefixErrorLocation(error, path.dirname(loaded.path));
    }
  };
}
