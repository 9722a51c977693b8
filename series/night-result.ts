/** Reads the result file in the output directory of a nightly run. `merge` and `repro` both begin with it. */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { type NightlyRun, storedNightlyRunSchema } from '../history/store/nightly-run.ts';
import { tryReadText } from '../runtime/optional-files.ts';
import { InputError } from '../trial/input-error.ts';

export const RESULT_FILE = 'result.json';
/** Where a nightly run keeps the earlier results until it has its own. */
export const PREVIOUS_RUN_FOLDER = 'previous-night';
const RESULT_BYTES_MAX = 200_000_000;
const PROBLEM_CHARS_MAX = 1000;

/** Returns the nightly run, null if there is no result, or an error message if the result is damaged. */
export function readNightlyRun(directory: string): NightlyRun | string | null {
  if (existsSync(directory) && !statSync(directory).isDirectory())
    throw new InputError(`${directory} is not a directory: give the --out directories of \`ordeal nightly --shard\``);
  const file = join(directory, RESULT_FILE);
  if (existsSync(file) && statSync(file).size > RESULT_BYTES_MAX)
    return `${file} is larger than ${RESULT_BYTES_MAX} bytes: is it the result of a nightly run?`;
  const text = tryReadText(file);
  if (text === null) return null;
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    return `${file} is no JSON: ${error instanceof Error ? error.message : String(error)}`.slice(0, PROBLEM_CHARS_MAX);
  }
  const result = z.object({ night: storedNightlyRunSchema }).safeParse(parsed);
  if (result.success) return result.data.night;
  const [issue] = result.error.issues;
  const problem = `${file} is not the result of a nightly run: ${issue?.path.join('.')}: ${issue?.message}`;
  return problem.slice(0, PROBLEM_CHARS_MAX);
}
