/**
 * Reads and judges the history of one run of another tool's test. Every command that takes a history file comes through
 * here. Files that the test left beside the history may name its model. The history is judged again with other flags to
 * verify any advice to the user, and to see whether a field that the parser did not understand (a doubt) affects the
 * verdict.
 */

import { interpretHistory } from '../../history/files/interpret.ts';
import { PARSE_SUMMARY_BY_ERROR } from '../../history/files/read-history.ts';
import { recoverPollResults } from '../../history/files/recover-polls.ts';
import { findTestDescription } from '../../history/files/test-description.ts';
import { parseColumns } from '../../history/formats/dialect/columns.ts';
import { findDoubts } from '../../history/formats/doubts/find-doubts.ts';
import type { RawHistory } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { parseExpectation } from '../expectations.ts';
import { checkHistory } from './check-history.ts';
import type { CheckedFile, FileCheckOptions } from './checked-file.ts';
import { createReread } from './rereading.ts';
import { resolveDoubts } from './resolve-doubts.ts';
import type { RereadableHistory } from './sources.ts';
import { verifyAdvice } from './verify-advice.ts';
import { verifyHints } from './verify-hints.ts';

/**
 * Throws HistoryError if the run cannot be parsed. The flags that the error suggests have then been tried.
 * @param name the run's name in the result
 */
export async function checkRun(
  path: string,
  read: RereadableHistory,
  requested: FileCheckOptions,
  name = path,
  startedMs = performance.now(),
): Promise<CheckedFile> {
  const reread = createReread(
    async (options) => judgeRun(path, await read(options), options, name),
    requested,
    startedMs,
  );
  let run: RawHistory | undefined;
  try {
    run = await read(requested);
    // Only fields that the parser did not understand can raise doubts.
    const allDoubts = run.unread
      ? findDoubts(run.unread, parseColumns(requested.columns), typeof requested.model === 'object')
      : [];
    const checked = await verifyHints(await judgeRun(path, run, requested, name, startedMs), reread);
    const adopted = run.unread?.fields.filter(({ isAdopted }) => isAdopted) ?? [];
    const doubts = allDoubts.filter(({ field }) => !adopted.some(({ name }) => name === field));
    if (doubts.length === 0) return checked;
    return {
      ...(await resolveDoubts(checked, doubts, reread, requested)),
      ms: Math.round(performance.now() - startedMs),
    };
  } catch (error) {
    // Keep the parser's summary of the file, so that check-files.ts can show it with the error.
    if (error instanceof Error && run?.reading) PARSE_SUMMARY_BY_ERROR.set(error, run.reading);
    if (error instanceof HistoryError) await verifyAdvice(error, reread);
    throw error;
  }
}

/**
 * Uses the model and levels from the test's description file, unless the user named a model, the history names its own,
 * or the described model cannot judge the history. Throws HistoryError.
 */
async function judgeRun(path: string, run: RawHistory, requested: FileCheckOptions, name: string, startedMs?: number) {
  // Only a history that Ordeal exported has `judging`, the options with which to judge it.
  const isModelUnspecified = (requested.model ?? 'auto') === 'auto' && !run.judging;
  const description = isModelUnspecified ? findTestDescription(path) : null;
  const history = await recoverPollResults(path, interpretHistory(run, { ...requested, ...description }, name));
  const check = (options: FileCheckOptions, ...notes: string[]) =>
    checkHistory(name, { ...history, notes: [...notes, ...history.notes] }, options, startedMs);
  if (description === null) return check(requested);
  const { model, source, expect: names = [] } = description;
  const expect = names.flatMap((level) => parseExpectation(level) ?? []);
  // Use the described levels only if we know them all, since a subset would be a weaker check.
  const hasLevels = requested.expect === undefined && expect.length > 0 && expect.length === names.length;
  const note = `${source} says to judge by the model ${model}${hasLevels ? `, at ${expect.join(' and ')}` : ''}; --model overrides that`;
  const checked = await check({ ...requested, model, ...(hasLevels && { expect }) }, note);
  return checked.verdict === null
    ? check(requested, `${source} names the model ${model}, which does not fit`)
    : checked;
}
