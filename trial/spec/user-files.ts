/**
 * Loads systems, workloads and models from user files. A process runs only files that the user named in the
 * configuration or on the command line, now or when this results database recorded the trial. A spec, a bundle or a
 * request can never cause a file to run.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Model } from '../../checker/models/user/user-model.ts';
import type { Json } from '../../history/operation.ts';
import { mayExecute } from '../../runtime/optional-files.ts';
import { isScriptOnWindows, ONLY_EXECUTABLES_HINT } from '../../runtime/process/windows-processes.ts';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { importUserFile, type UserFile, UserFileError } from '../../runtime/user-code/user-file.ts';
import type { System } from '../../systems/define/system.ts';
import type { SystemDescription } from '../../systems/define/yaml/schema.ts';
import { splitCommand, whyBadShebang } from '../../systems/maelstrom/node-programs.ts';
import type { Workload } from '../../workload/workload.ts';
import { InputError } from '../input-error.ts';
import { projectRoot, toProjectName } from '../project/root.ts';
import { findSystemProject } from '../project/system-project.ts';
import { readYamlSystem } from '../project/yaml-system.ts';
import type { Definitions, FileRole, SpecNames, UserFileRecord } from './definitions.ts';
import {
  BUILT_IN_DEFINITIONS,
  filesOf,
  isNodeDefinition,
  withModel,
  withProgram,
  withSystem,
  withWorkload,
} from './definitions.ts';
import { warnOfIgnoredFields, whyInvalidExport } from './file-checks.ts';
import { isFileName, isYaml } from './file-name.ts';

export const isUserFile = (role: FileRole, name: string): boolean => role === 'node' || isFileName(name);

/** Converts a name relative to `folder` to its canonical form, relative to the project's root: "./test/store.js". */
export function nameInProject(role: FileRole, name: string, folder: string): string {
  const normalize = (file: string): string => toProjectName(file, name);
  if (role === 'node') return splitCommand(name, folder).map(normalize).map(quoteForPosixShell).join(' ');
  return isFileName(name) ? normalize(path.resolve(folder, name)) : name;
}

/** Turns a name relative to `root` into one that works from the working directory. */
export function resolveUserFile(role: FileRole, name: string, root = projectRoot()): string {
  if (role === 'node') return splitCommand(name, root).map(quoteForPosixShell).join(' ');
  return root === process.cwd() ? name : path.resolve(root, name);
}

export function isPresent(role: FileRole, location: string): boolean {
  return (role === 'node' ? splitCommand(location).filter(path.isAbsolute) : [location]).some(existsSync);
}

/** Adds a file, so that specs can name it. Throws an InputError with the location of any mistake. */
export async function withFile(known: Definitions, role: FileRole, name: string, file = name): Promise<Definitions> {
  if (known.files.some((loaded) => loaded.role === role && loaded.name === name)) return known;
  if (role === 'node') return withCommand(known, name, file);
  let imported: UserFile & { readonly description?: SystemDescription };
  try {
    imported = role === 'system' && isYaml(file) ? readYamlSystem(file) : await importUserFile(file);
  } catch (error) {
    if (error instanceof UserFileError) throw new InputError(`the ${role} ${error.message}`);
    throw error;
  }
  const { path: absolute, sha256, exported, description } = imported;
  const { default: value = exported } = exported;
  const kind = role === 'system' && isNodeDefinition(value) ? 'node' : role;
  const problem = whyInvalidExport(kind, value);
  if (problem !== null && exported.default === undefined)
    throw new InputError(`the ${role} ${file}: it has no "export default", and what it exports ${problem}`);
  if (problem !== null) throw new InputError(`the ${role} ${file}: its default export ${problem}`);
  if (!isYaml(file)) warnOfIgnoredFields(kind, name, value as object);
  const definitions = { ...known, files: [...known.files, { role, name, path: absolute, sha256 }] };
  if (role === 'system') {
    const source = { is: 'file', file: absolute, description, project: () => findSystemProject(absolute) } as const;
    return withSystem(definitions, name, value as System, path.dirname(absolute), absolute, source);
  }
  return role === 'workload'
    ? withWorkload(definitions, name, value as Workload)
    : withModel(definitions, name, value as Model);
}

/** A node program is not imported; each node runs it as a process. */
function withCommand(known: Definitions, name: string, command: string): Definitions {
  const argv = splitCommand(command);
  const files = argv.filter((arg) => path.isAbsolute(arg) && existsSync(arg));
  if (files.length === 0) throw new InputError(`the node ${name}: there is no such file`);
  const [program = ''] = argv;
  if (isScriptOnWindows(program)) throw new InputError(`the node ${name} can't be run: ${ONLY_EXECUTABLES_HINT}`);
  if (path.isAbsolute(program) && !mayExecute(program))
    throw new InputError(
      `the node ${name} can't be run: make it executable (chmod +x ${name}), or name its interpreter ("python3 ${name}")`,
    );
  const problem = path.isAbsolute(program) && statSync(program).isFile() ? whyBadShebang(program) : null;
  if (problem !== null) throw new InputError(`the node ${name} can't be run: ${problem}`);
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  const entry = {
    role: 'node',
    name,
    path: argv.map(quoteForPosixShell).join(' '),
    sha256: hash.digest('hex'),
  } as const;
  return withProgram({ ...known, files: [...known.files, entry] }, name, argv);
}

/** Imports the files that another Ordeal process or thread uses. */
export async function loadDefinitions(files: readonly UserFileRecord[]): Promise<Definitions> {
  let definitions = BUILT_IN_DEFINITIONS;
  for (const { role, name, path: file } of files) definitions = await withFile(definitions, role, name, file);
  return definitions;
}

/** The files that a spec names, for storing with the trial. Their paths are relative to the project. */
export function storedFilesOf(spec: SpecNames): Json[] {
  return filesOf(spec).map((file) => ({ ...file, path: nameInProject(file.role, file.path, '.') }));
}
