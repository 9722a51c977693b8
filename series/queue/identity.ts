/**
 * Identifies the code under test: Ordeal's build, the project's commit, and digests of the user's files. The sender of
 * distributed work publishes its identity, and a queue worker whose own differs refuses the work, because its passes
 * would be about other code.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { isFile, listFolderOrEmpty } from '../../runtime/optional-files.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { listFileAndImports } from '../../runtime/user-code/user-file.ts';
import { splitCommand } from '../../systems/maelstrom/node-programs.ts';
import { configName, projectRoot } from '../../trial/project/root.ts';
import { readSystemSources } from '../../trial/project/yaml-system.ts';
import { collectProvenance, projectCommit } from '../../trial/provenance.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';
import { listUncommittedFiles } from './uncommitted.ts';

export const identitySchema = z.object({
  version: z.string(),
  /** Identifies the build of Ordeal. */
  code: z.string(),
  /** The project's commit; null if it has none, or if none of its files take part. */
  commit: z.string().nullable(),
  /** The digest of each file, by its path in the project. */
  files: z.record(z.string(), z.string()),
  /** The same for the files that differ from the commit. Missing if there is no commit. */
  uncommitted: z.record(z.string(), z.string()).optional(),
});

export type CodeIdentity = z.output<typeof identitySchema>;

const SCRIPT_EXTENSIONS = ['.py', '.rb', '.lua', '.php'];
const NAMED_FILES_MAX = 10;
const RELATIVE_PATH = /['"`](\.\.?\/[^'"`\n]{1,200})['"`]/g;

/** Covers the user files that were loaded, as they are on disk now. */
export function computeCodeIdentity(loaded: readonly UserFileRecord[]): CodeIdentity {
  const { version, code } = collectProvenance();
  const paths = loaded.flatMap(listDependencies).filter(isFile).sort();
  const commit = paths.length === 0 ? null : (projectCommit()?.replace('-dirty', '') ?? null);
  const uncommitted = commit === null ? null : listUncommittedFiles(projectRoot());
  return {
    version,
    code,
    commit,
    files: digestFiles(paths),
    ...(uncommitted && { uncommitted: digestFiles(uncommitted) }),
  };
}

function digestFiles(paths: readonly string[]): CodeIdentity['files'] {
  const digestOf = (file: string): string =>
    isFile(file) ? createHash('sha256').update(readFileSync(file)).digest('hex') : 'no file';
  return Object.fromEntries(paths.map((file) => [relativePath(projectRoot(), file), digestOf(file)]));
}

/** A file, what it imports, and the programs that it names, such as the store itself. */
function listDependencies({ role, path: file }: UserFileRecord): string[] {
  const findMentionedPaths = (source: ReturnType<typeof readSystemSources>[number]): string[] =>
    Array.from(source.text.matchAll(RELATIVE_PATH), ([, name = '']) => path.resolve(source.file, '..', name));
  const programs =
    role === 'node'
      ? splitCommand(file).filter(path.isAbsolute)
      : [file, ...readSystemSources(file).flatMap(findMentionedPaths)];
  return programs
    .filter(isFile)
    .flatMap((program) => (/\.[cm]?[jt]s$/.test(program) ? listFileAndImports(program) : listModulesBeside(program)));
}

/** A script's imports are not followed, and a project need not be in git. So its likely modules count too. */
function listModulesBeside(program: string): string[] {
  const { dir, ext } = path.parse(program);
  if (!SCRIPT_EXTENSIONS.includes(ext)) return [program];
  return listFolderOrEmpty(dir).flatMap((name) => (name.endsWith(ext) ? path.join(dir, name) : []));
}

/** Why a worker cannot do the sender's work; null if it can. The worker may have further files. */
export function whyIncompatible(sender: CodeIdentity, worker: CodeIdentity): string | null {
  if (sender.version !== worker.version)
    return `the worker has Ordeal ${worker.version}, and the sender ${sender.version}`;
  if (sender.code !== worker.code)
    return `the worker has another build of Ordeal ${worker.version} (${worker.code}) than the sender (${sender.code})`;
  const mismatched = Object.keys(sender.files).filter((name) => sender.files[name] !== worker.files[name]);
  const changed = mismatched.filter((name) => Object.hasOwn(worker.files, name));
  if (changed.length > 0) return `these files differ from the sender's: ${changed.join(', ')}`;
  if (mismatched.length > 0)
    return `the worker's project lacks ${mismatched.join(', ')}: name the system, workload and model in its ${configName()} or its flags`;
  if (sender.commit !== null && worker.commit !== null && sender.commit !== worker.commit)
    return `the worker's project is at commit ${worker.commit}, and the sender's at ${sender.commit}`;
  return sender.commit === null ? null : describeUncommittedDifference(sender, worker);
}

function describeUncommittedDifference(sender: CodeIdentity, worker: CodeIdentity): string | null {
  const digestIn = ({ files, uncommitted }: CodeIdentity, name: string) => files[name] ?? uncommitted?.[name];
  const differing = Object.keys({ ...sender.uncommitted, ...worker.uncommitted }).filter(
    (name) => digestIn(sender, name) !== digestIn(worker, name),
  );
  if (differing.length === 0) return null;
  return `the worker and the sender do not have the same uncommitted changes: commit, copy or undo those of ${differing.slice(0, NAMED_FILES_MAX).join(', ')}`;
}
