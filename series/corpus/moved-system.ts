/** Finds the system of a regression after it has moved to another file. Only the project's own files are candidates. */

import path from 'node:path';
import { isSameName } from '../../trial/project/names.ts';
import { loadTarget, type Project, targetsOf } from '../../trial/project/project.ts';
import { type Definitions, namedSystem } from '../../trial/spec/definitions.ts';
import { isPresent, isUserFile, resolveUserFile } from '../../trial/spec/user-files.ts';

/** Returns undefined unless `file` holds no system any more, and exactly one file of the project takes its place. */
export async function movedSystem(
  { file, name }: { readonly file: string; readonly name: string | undefined },
  { config, file: configFile }: Project,
  definitions: Definitions,
): Promise<string | undefined> {
  if (configFile === null || !isUserFile('system', file)) return undefined;
  const named = new Set(targetsOf(config).flatMap(({ system }) => system ?? []));
  const files = [...named].filter((one) => isUserFile('system', one));
  if (files.some((one) => isSameName('system', one, file))) return undefined;
  const wasInConfig = isSameName('system', file, path.resolve(configFile));
  if (!wasInConfig && isPresent('system', resolveUserFile('system', file))) return undefined;
  // Without a name to go by, a missing file may have been any system. A configuration describes the project's own.
  if (name === undefined) return files.find((one) => wasInConfig && one === config.system);
  const loaded = await loadTarget({ definitions }, ...files.map((system) => ({ system })));
  const alike = files.filter((system) => namedSystem({ system, definitions: loaded }).name === name);
  return alike.length === 1 ? alike[0] : undefined;
}
