/**
 * The library's `checkFiles`: checks history files. Its `model` and `expect` take the same forms as those of `check`.
 */

import { checkFiles as checkEach } from '../checker/files/check-files.ts';
import type { CheckedFile, FileCheckOptions as Options } from '../checker/files/checked-file.ts';
import { createUserModel } from '../checker/models/registry.ts';
import type { Judge, Model } from '../checker/models/user/user-model.ts';
import { parseExpectations } from '../trial/spec/expect.ts';

export interface CheckFilesOptions extends Omit<Options, 'model' | 'expect' | 'everyAnswer'> {
  readonly model?: NonNullable<Options['model']> | Model | Judge;
  readonly expect?: Options['expect'] | string;
}

/**
 * Judges each file, and each history in each folder. Throws HistoryError for a missing path. An unreadable file yields
 * an ordinary result, with outcome `broken` and the error.
 */
export async function* checkFiles(
  paths: string | readonly string[],
  { model = 'auto', expect, ...options }: CheckFilesOptions = {},
): AsyncGenerator<CheckedFile> {
  yield* checkEach([paths].flat(), {
    ...options,
    // An object with the field `own` is a user's model that `createUserModel` has already wrapped.
    model: typeof model === 'string' || 'own' in model ? model : createUserModel(model.name || 'your model', model),
    ...(expect !== undefined && { expect: typeof expect === 'string' ? parseExpectations(expect) : expect }),
  });
}
