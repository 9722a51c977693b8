/** What a worker must have in common with the sender, so that its passes are about the same code. */

import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { relativePath } from '../../runtime/slashes.ts';
import { listFileAndImports } from '../../runtime/user-code/user-file.ts';
import { wordsOf } from '../../systems/maelstrom/node-programs.ts';
import { configName, projectRoot } from '../../trial/project/root.ts';
import { readSystemSources } from '../../trial/project/yaml-system.ts';
import { collectProvenance, projectCommit } from '../../trial/provenance.ts';
import type { UserFileRecord } from '../../trial/spec/definitions.ts';

export const identitySchema = z.object({
  version: z.string(),
  code: z.string(),
  /** The project's commit; null if it has none, or if none of its files take part. */
  commit: z.string().nullable(),
  /** The digest of each file, by its path in the project. */
  files: z.record(z.string(), z.string()),
});

export type Identity = z.output<typeof identitySchema>;

const RELATIVE_PATH = /['"`](\.\.?\/[^'"`\n]{1,200})['"`]/g;

/** Covers the user files that were loaded, as they are on disk now. */
export function ownIdentity(loaded: readonly UserFileRecord[]): Identity {
  const { version, code } = collectProvenance();
  const paths = loaded.flatMap(filesBehind).filter(isFile).sort();
  const digestOf = (file: string): string => createHash('sha256').update(readFileSync(file)).digest('hex');
  const files = Object.fromEntries(paths.map((file) => [relativePath(projectRoot(), file), digestOf(file)]));
  const commit = paths.length === 0 ? null : (projectCommit()?.replace('-dirty', '') ?? null);
  return { version, code, commit, files };
}

/** A file, what it imports, and the programs that it names, such as the store itself. */
function filesBehind({ role, path: file }: UserFileRecord): string[] {
  const named = (part: ReturnType<typeof readSystemSources>[number]): string[] =>
    Array.from(part.text.matchAll(RELATIVE_PATH), ([, name = '']) => path.resolve(part.file, '..', name));
  const programs =
    role === 'node' ? wordsOf(file).filter(path.isAbsolute) : [file, ...readSystemSources(file).flatMap(named)];
  return programs
    .filter(isFile)
    .flatMap((program) => (/\.[cm]?[jt]s$/.test(program) ? listFileAndImports(program) : program));
}

const isFile = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isFile() ?? false;

/** Why a worker cannot do the sender's work; null if it can. The worker may have further files. */
export function differenceOf(sender: Identity, worker: Identity): string | null {
  if (sender.version !== worker.version)
    return `the worker has Ordeal ${worker.version}, and the sender ${sender.version}`;
  if (sender.code !== worker.code)
    return `the worker has another build of Ordeal ${worker.version} (${worker.code}) than the sender (${sender.code})`;
  const names = Object.keys(sender.files).filter((name) => sender.files[name] !== worker.files[name]);
  const changed = names.filter((name) => Object.hasOwn(worker.files, name));
  if (changed.length > 0) return `these files differ from the sender's: ${changed.join(', ')}`;
  if (names.length > 0)
    return `the worker's project lacks ${names.join(', ')}: name the system, workload and model in its ${configName()} or its flags`;
  if (sender.commit !== null && worker.commit !== null && sender.commit !== worker.commit)
    return `the worker's project is at commit ${worker.commit}, and the sender's at ${sender.commit}`;
  return null;
}
