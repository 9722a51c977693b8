/** Judges a history as the description beside it says, unless the user named a model. */

import { descriptionBeside } from '../../history/files/description.ts';
import { levelNamed } from '../expectations.ts';
import type { CheckedFile, CheckFilesOptions } from './checked-file.ts';

/** Calls `check` with the described model and levels. If that model can't judge the history, calls it again with what was asked for. */
export async function asDescribed(
  path: string,
  asked: CheckFilesOptions,
  check: (options: CheckFilesOptions) => Promise<CheckedFile>,
): Promise<CheckedFile> {
  const description = (asked.model ?? 'auto') === 'auto' ? descriptionBeside(path) : null;
  if (description === null) return check(asked);
  const { model, source, expect: names = [] } = description;
  const expect = names.flatMap((name) => levelNamed(name) ?? []);
  // Checking only the levels that we know would be a weaker promise.
  const hasLevels = asked.expect === undefined && expect.length > 0 && expect.length === names.length;
  const checked = await check({ ...asked, model, ...(hasLevels && { expect }) });
  if (checked.verdict === null) {
    const detected = await check(asked);
    return { ...detected, notes: [`${source} names the model ${model}, which does not fit`, ...detected.notes] };
  }
  const note = `${source} says to judge by the model ${model}${hasLevels ? `, at ${expect.join(' and ')}` : ''}; --model overrides that`;
  return { ...checked, notes: [note, ...checked.notes] };
}
