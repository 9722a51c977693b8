/**
 * Loads a model for the fast start of `check`, which has neither a project nor the schemas that validate a user's file.
 * Whatever is unusual about the file is left to the whole program, which says what is wrong.
 */

import { createUserModel } from '../../checker/models/registry.ts';
import { type Model, OPTIONAL_FUNCTIONS, type UserModel } from '../../checker/models/user/user-model.ts';
import { createHeapGuard } from '../../runtime/heap.ts';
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

const HEAP_CHECK = { everySteps: 8, everyMs: 2 };

/** The search cannot tell how large a state is, and no parent process is there to explain a crash. */
function createStepHeapGuard(): () => void {
  const guardHeap = createHeapGuard();
  let stepsLeft = 0;
  let dueMs = 0;
  // Once it has thrown, it looks at every step, because the checks of a model go on after an error.
  return () => {
    if (stepsLeft-- > 0) return;
    if (performance.now() >= dueMs) {
      guardHeap();
      dueMs = performance.now() + HEAP_CHECK.everyMs;
    }
    stepsLeft = HEAP_CHECK.everySteps;
  };
}

/** Null if the file cannot be loaded, or may have a mistake. */
export async function loadPlainModel(file: string): Promise<UserModel | null> {
  const loaded = await importUserFile(file).catch(() => null);
  if (loaded === null) return null;
  const { default: model = loaded.exported } = loaded.exported;
  if (!isSurelyModel(model)) return null;
  return { ...createUserModel(toProjectName(loaded.path, file), model), beforeStep: createStepHeapGuard() };
}
