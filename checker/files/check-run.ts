/**
 * Judges a run with the help of the files that its test left beside the history. Every command that takes a history
 * comes through here.
 */

import { descriptionBeside } from '../../history/files/description.ts';
import { interpret } from '../../history/files/interpret.ts';
import { READ_BEFORE } from '../../history/files/read-history.ts';
import { withWholePolls } from '../../history/files/whole-polls.ts';
import { parseColumns } from '../../history/formats/dialect/columns.ts';
import { findDoubts } from '../../history/formats/doubts/find-doubts.ts';
import type { Recorded } from '../../history/formats/file-history.ts';
import { HistoryError } from '../../history/formats/format.ts';
import { levelNamed } from '../expectations.ts';
import { checkHistory } from './check-history.ts';
import type { CheckedFile, CheckFilesOptions } from './checked-file.ts';
import { withDoubts } from './doubted-verdict.ts';
import { rereading } from './rereading.ts';
import type { Source } from './sources.ts';
import { tryAdvice } from './tried-advice.ts';
import { withTriedHints } from './tried-hints.ts';

/**
 * Reads and judges a run. Throws HistoryError, whose advice has been tried. @param name what the result calls the run
 */
export async function checkRun(
  path: string,
  read: Source,
  asked: CheckFilesOptions,
  name = path,
  began = performance.now(),
): Promise<CheckedFile> {
  const reread = rereading(async (options) => judgeRun(path, await read(options), options, name), asked, began);
  let run: Recorded | undefined;
  try {
    run = await read(asked);
    const doubts = run.unread ? findDoubts(run.unread, parseColumns(asked.columns)) : [];
    const checked = await withTriedHints(await judgeRun(path, run, asked, name, began), reread);
    if (doubts.length === 0) return checked;
    return { ...(await withDoubts(checked, doubts, reread, asked)), ms: Math.round(performance.now() - began) };
  } catch (error) {
    if (error instanceof Error && run?.reading) READ_BEFORE.set(error, run.reading);
    if (error instanceof HistoryError) await tryAdvice(error, reread);
    throw error;
  }
}

/**
 * A description counts unless the user named a model, or its own model can't judge the history. Throws HistoryError.
 */
async function judgeRun(path: string, run: Recorded, asked: CheckFilesOptions, name: string, began?: number) {
  const description = (asked.model ?? 'auto') === 'auto' && !run.judging ? descriptionBeside(path) : null;
  const history = await withWholePolls(path, interpret(run, { ...asked, ...description }, name));
  const check = (options: CheckFilesOptions, ...notes: string[]) =>
    checkHistory(name, { ...history, notes: [...notes, ...history.notes] }, options, began);
  if (description === null) return check(asked);
  const { model, source, expect: names = [] } = description;
  const expect = names.flatMap((level) => levelNamed(level) ?? []);
  // Checking only the levels that we know would be a weaker promise.
  const hasLevels = asked.expect === undefined && expect.length > 0 && expect.length === names.length;
  const note = `${source} says to judge by the model ${model}${hasLevels ? `, at ${expect.join(' and ')}` : ''}; --model overrides that`;
  const checked = await check({ ...asked, model, ...(hasLevels && { expect }) }, note);
  return checked.verdict === null ? check(asked, `${source} names the model ${model}, which does not fit`) : checked;
}
