/** Judges a run with the help of the files that its test left beside the history. Every command that takes a history comes through here. */

import { descriptionBeside } from '../../history/files/description.ts';
import { interpret } from '../../history/files/interpret.ts';
import { withWholePolls } from '../../history/files/whole-polls.ts';
import type { Recorded } from '../../history/formats/file-history.ts';
import { levelNamed } from '../expectations.ts';
import { checkHistory } from './check-history.ts';
import type { CheckFilesOptions } from './checked-file.ts';

/** A description counts unless the user named a model, or its own model can't judge the history. Throws HistoryError. */
export async function checkRun(path: string, run: Recorded, asked: CheckFilesOptions, name = path, began?: number) {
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
