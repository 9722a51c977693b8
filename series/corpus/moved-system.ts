/**
 * A corpus entry (a regression test) names the file that defines its system under test. If that definition has moved,
 * this finds its new file by the system's name. Only files that the project's configuration names are candidates.
 */

import path from 'node:path';
import { isSameName } from '../../trial/project/names.ts';
import { loadTarget, type Project, targetsOf } from '../../trial/project/project.ts';
import { type Definitions, namedSystem } from '../../trial/spec/definitions.ts';
import { isPresent, isUserFile, resolveUserFile } from '../../trial/spec/user-files.ts';

/** Returns undefined unless `file` holds no system any more, and exactly one file of the project takes its place. */
export async function findMovedSystem(
  { file, name }: { readonly file: string; readonly name: string | undefined },
  { config, file: configFile }: Project,
  definitions: Definitions,
): Promise<string | undefined> {
  if (configFile === null || !isUserFile('system', file)) return undefined;
  const configuredSystems = new Set(targetsOf(config).flatMap(({ system }) => system ?? []));
  const files = [...configuredSystems].filter((candidate) => isUserFile('system', candidate));
  if (files.some((candidate) => isSameName('system', candidate, file))) return undefined;
  const wasInConfig = isSameName('system', file, path.resolve(configFile));
  if (!wasInConfig && isPresent('system', resolveUserFile('system', file))) return undefined;
  // If the entry does not name its system, a missing file could have held any. Only a system that was defined in
  // the configuration file is known to be the project's main one.
  if (name === undefined) return files.find((candidate) => wasInConfig && candidate === config.system);
  const loaded = await loadTarget({ definitions }, ...files.map((system) => ({ system })));
  const matches = files.filter((system) => namedSystem({ system, definitions: loaded }).name === name);
  return matches.length === 1 ? matches[0] : undefined;
}
