/** Parses the promise that a user asks for. */

import { EXPECTATION_NAMES, type Expectation, parseExpectation } from '../../checker/expectations.ts';
import type { OwnModel } from '../../checker/models/own-model.ts';
import { anyModelFor, MODEL_NAMES } from '../../checker/models/registry.ts';
import { unusedSetting } from '../../checker/models/settings.ts';
import { isRealTimeLevel } from '../../checker/transactions/lost-appends.ts';
import { describeUnknownName, InputError } from '../input-error.ts';

/** Takes names separated by commas. Throws InputError for an unknown one. */
export function expectationsIn(text: string): Expectation[] {
  return text.split(',').map((name) => {
    const level = parseExpectation(name);
    if (level === undefined) throw new InputError(describeUnknownName('level', name, EXPECTATION_NAMES));
    return level;
  });
}

/** Throws InputError if the model cannot check this promise, so that no trial runs in vain. */
export function refuseUndecidable(expect: string | undefined, model: string | OwnModel): void {
  if (expect === undefined) return;
  const options = { expect: expectationsIn(expect) };
  const unused =
    typeof model !== 'string' || MODEL_NAMES.includes(model) ? unusedSetting(anyModelFor(model), options) : null;
  if (unused !== null) throw new InputError(unused);
}

export const allowsStaleReads = (expect: string | undefined): boolean =>
  expect !== undefined && !expectationsIn(expect).some((level) => level === 'linearizable' || isRealTimeLevel(level));
