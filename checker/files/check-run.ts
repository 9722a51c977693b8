/**
 * Reads the history of one run of another tool's test, and judges it once. Every command that takes a history file
 * comes through here. Files that the test left beside the history may name its model.
 */

import { interpretHistory } from '../../history/files/interpret.ts';
import { PARSE_SUMMARY_BY_ERROR, type ReadHistoryOptions } from '../../history/files/read-history.ts';
import { recoverPollResults } from '../../history/files/recover-polls.ts';
import { findTestDescription, type TestDescription } from '../../history/files/test-description.ts';
import type { RawHistory } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { parseExpectation } from '../expectations.ts';
import { checkHistory } from './check-history.ts';
import type { CheckedFile, FileCheckOptions } from './checked-file.ts';

/**
 * Throws HistoryError if the run cannot be read.
 * @param name the run's name in the result
 */
export async function checkRun(
  path: string,
  read: (options: ReadHistoryOptions) => Promise<RawHistory>,
  requested: FileCheckOptions,
  name = path,
  startedMs = performance.now(),
): Promise<CheckedFile> {
  const run = await read(requested);
  try {
    // Only a history that Ordeal exported has `judging`, the options with which to judge it.
    const description = (requested.model ?? 'auto') === 'auto' && !run.judging ? findTestDescription(path) : null;
    const interpreted = interpretHistory(run, { ...requested, ...description }, name);
    const history = run.functions.has('poll')
      ? await recoverPollResults(path, { ...interpreted, operations: interpreted.operations.objects })
      : interpreted;
    if (description === null) return await checkHistory(name, history, requested, startedMs);
    const { options, note } = applyDescription(description, requested);
    const checked = await checkHistory(name, { ...history, notes: [note, ...history.notes] }, options, startedMs);
    return checked.error === null ? checked : { ...checked, error: `${checked.error} (${note})` };
  } catch (error) {
    // Keep the parser's summary of the file, so that check-files.ts can show it with the error.
    if (error instanceof HistoryError && run.reading) PARSE_SUMMARY_BY_ERROR.set(error, run.reading);
    throw error;
  }
}

function applyDescription({ model, source, expect: names = [] }: TestDescription, requested: FileCheckOptions) {
  const expect = names.flatMap((level) => parseExpectation(level) ?? []);
  // Use the described levels only if we know them all, since a subset would be a weaker check.
  const hasLevels = requested.expect === undefined && expect.length > 0 && expect.length === names.length;
  return {
    options: { ...requested, model, ...(hasLevels && { expect }) },
    note: `${source} says to judge by the model ${model}${hasLevels ? `, at ${expect.join(' and ')}` : ''}; --model overrides that`,
  };
}
