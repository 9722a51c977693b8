/**
 * Loads a model's file for a check outside a project, without the systems and schemas that take longer to load than
 * most checks. Whatever is unusual about the file is left to the project's loader, which says what is wrong.
 */

import { createUserModel } from '../../checker/models/registry.ts';
import { type Model, OPTIONAL_FUNCTIONS, type UserModel } from '../../checker/models/user/user-model.ts';
import { importUserFile } from '../../runtime/user-code/user-file.ts';
import { findClosestName } from '../input-error.ts';
import { toProjectName } from '../project/root.ts';

const TYPES = { init: 'function', step: 'function', name: 'string', key: 'function', nondeterministic: 'boolean' };
const REQUIRED = ['init', 'step'];
const FIELDS = [...Object.keys(TYPES), ...OPTIONAL_FUNCTIONS];

function isSurelyModel(value: unknown): value is Model {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const hasType = ([field, type]: [string, string]): boolean =>
    field in value ? typeof Reflect.get(value, field) === type : !REQUIRED.includes(field);
  const mayBeMisspelt = (field: string): boolean => !FIELDS.includes(field) && Boolean(findClosestName(field, FIELDS));
  return Object.entries(TYPES).every(hasType) && !Object.keys(value).some(mayBeMisspelt);
}

/** Null if the file cannot be loaded, or may have a mistake. */
export async function loadPlainModel(file: string): Promise<UserModel | null> {
  const loaded = await importUserFile(file).catch(() => null);
  if (loaded === null) return null;
  const { default: model = loaded.exported } = loaded.exported;
  return isSurelyModel(model) ? createUserModel(toProjectName(loaded.path, file), model) : null;
}
