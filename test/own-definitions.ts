/** Collects the systems, workloads and files of one test file, and parses specs that name them. */

import { expect } from 'vitest';
import type { System } from '../systems/define/system.ts';
import {
  BUILT_IN_DEFINITIONS,
  type Definitions,
  type FileRole,
  type UserFileRecord,
  withSystem,
  withWorkload,
} from '../trial/spec/definitions.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { parseSpec } from '../trial/spec/spec.ts';
import { withFile } from '../trial/spec/user-files.ts';
import type { Workload } from '../workload/workload.ts';

/** Test files share this module, but not their definitions. */
const byFile = new Map<string | undefined, Definitions>();

export const own = {
  get definitions(): Definitions {
    return byFile.get(expect.getState().testPath) ?? BUILT_IN_DEFINITIONS;
  },
  set definitions(definitions: Definitions) {
    byFile.set(expect.getState().testPath, definitions);
  },
};

export const ownSpec = (input: object): CompleteSpec => parseSpec({ ...input, ...own });

export function addSystem(name: string, system: System, folder: string, file?: string): string {
  own.definitions = withSystem(own.definitions, name, system, folder, file);
  return name;
}

export function addWorkload(name: string, workload: Workload): string {
  own.definitions = withWorkload(own.definitions, name, workload);
  return name;
}

let adding = Promise.resolve();

export async function addFile(role: FileRole, name: string): Promise<UserFileRecord | undefined> {
  // Concurrent tests take turns, or one would drop the other's file.
  const added = adding.then(async () => {
    own.definitions = await withFile(own.definitions, role, name);
  });
  adding = added.catch(() => {});
  await added;
  return own.definitions.files.find((file) => file.role === role && file.name === name);
}
