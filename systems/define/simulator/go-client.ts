/**
 * Compiles a client that is started with `go run FILE`, outside the simulator. Inside, every trial begins without Go's
 * build cache, and compiling would take longer than most trials.
 */

import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { createTemporaryFolder } from '../../../runtime/temporary-folder.ts';
import { type MachineView, VIRTUAL_PATHS } from '../../../world/simulator/servers/view.ts';
import { resolvePrograms } from '../start-nodes.ts';
import type { AnySystem, ClientProgram } from '../system.ts';

const BINARY = path.join(VIRTUAL_PATHS.root, 'client');
const binaries = new WeakMap<AnySystem, Promise<Buffer | null>>();

/**
 * Resolves to the command that replaces the client's. It is undefined for any other client, and if compiling fails:
 * `go run` then shows the error in the trial.
 */
export async function prepareGoClient(
  system: AnySystem,
  folder: string,
  view: MachineView,
): Promise<string[] | undefined> {
  const { client } = system;
  if (typeof client !== 'object') return undefined;
  const [program, verb, ...words] = client.command.map(String);
  const firstArgument = words.findIndex((word) => !word.endsWith('.go'));
  const files = firstArgument < 0 ? words : words.slice(0, firstArgument);
  if (program !== 'go' || verb !== 'run' || files.length === 0) return undefined;
  const compiling = binaries.get(system) ?? compile(client, files, folder);
  binaries.set(system, compiling);
  const binary = await compiling;
  if (binary === null) return undefined;
  fs.writeFileSync(view.toRealPath(BINARY), binary, { mode: 0o755 });
  return [BINARY, ...words.slice(files.length)];
}

async function compile(client: ClientProgram, files: readonly string[], folder: string): Promise<Buffer | null> {
  const env = { ...process.env, ...resolvePrograms(client, folder)[0]?.environment };
  using scratch = createTemporaryFolder();
  const output = path.join(scratch.path, 'client');
  try {
    // Without real paths, the program is the same in every folder.
    await promisify(execFile)('go', ['build', '-trimpath', '-o', output, ...files], { cwd: folder, env });
    return fs.readFileSync(output);
  } catch {
    return null;
  }
}
