/** Small projects around one store, for the tests of the agent. */

import { copyFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BUILT_IN_DEFINITIONS } from '../../../../trial/spec/definitions.ts';
import type { SpecInput } from '../../../../trial/spec/schema.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { withFile } from '../../../../trial/spec/user-files.ts';

export const COMMAND = `command: ({ port }) => ['node', './store.cjs', port]`;
export const CLIENT = `client: ({ url }) => ({ read: (key) => fetch(url + '/' + key), write: (key, value) => fetch(url + '/' + key, { method: 'PUT', body: JSON.stringify(value) }) })`;

/** Writes the files into a new folder in `parent`. Returns the path of the first one. */
export function writeProject(parent: string, files: Record<string, string>, name = 'project-'): string {
  const folder = mkdtempSync(path.join(parent, name));
  copyFileSync(new URL('store.cjs', import.meta.url), path.join(folder, 'store.cjs'));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
  return path.join(folder, Object.keys(files)[0] as string);
}

/** A sound system, whose fields are replaced by those in its third line. */
export const formatSystemFile = (fields: string): string =>
  `const never = () => new Promise(() => {}), seen = {};
  const sound = { name: 'store', nodes: 1, ${COMMAND}, ${CLIENT} };
  export default { ...sound, ${fields} };`;

export async function buildSpec(system: string, more: Partial<SpecInput> = {}) {
  const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
  const load = { timeMs: 1000, ratePerSecond: 40, clients: 8, keys: 1, bursts: true, faults: [], recoveryMs: 2000 };
  return parseSpec({ system, definitions, world: 'simulator', seed: 1, ...load, ...more });
}
