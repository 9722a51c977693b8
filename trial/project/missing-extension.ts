/** Catches `--system my-store` where the user means my-store.js. A file runs only if it is named in full. */

import { existsSync } from 'node:fs';
import { isBuiltInModel } from '../../checker/models/registry.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS } from '../spec/definitions.ts';
import { isFileName } from '../spec/file-name.ts';
import type { TestTarget } from './layers.ts';

const SCRIPTS = ['ts', 'js', 'mts', 'mjs', 'cts', 'cjs'];
const EXTENSIONS = { system: [...SCRIPTS, 'yaml', 'yml'], workload: SCRIPTS, model: SCRIPTS };

/** Throws InputError. Other unknown names are refused when the spec is parsed. */
export function requireFileExtensions({ definitions = BUILT_IN_DEFINITIONS, ...names }: TestTarget): void {
  for (const role of ['system', 'workload', 'model'] as const) {
    const name = names[role];
    if (name === undefined || isFileName(name) || definitions[`${role}s`].has(name)) continue;
    if (role === 'model' && isBuiltInModel(name)) continue;
    const file = EXTENSIONS[role].map((extension) => `./${name}.${extension}`).find(existsSync);
    if (file !== undefined) throw new InputError(`unknown ${role} "${name}" (did you mean the file ${file}?)`);
  }
}
