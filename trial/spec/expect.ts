/** Parses `--expect`: the consistency models or isolation levels that a history must satisfy. */

import { EXPECTATION_NAMES, type Expectation, parseExpectation } from '../../checker/expectations.ts';
import { MODEL_NAMES, resolveModel } from '../../checker/models/registry.ts';
import { whyOptionsUnsupported } from '../../checker/models/settings.ts';
import type { UserModel } from '../../checker/models/user/user-model.ts';
import { isRealTimeLevel } from '../../checker/transactions/lost-appends.ts';
import { describeUnknownName, InputError } from '../input-error.ts';

/** Takes names separated by commas. Throws InputError for an unknown one. */
export function parseExpectations(text: string): Expectation[] {
  return text.split(',').map((name) => {
    const level = parseExpectation(name);
    if (level === undefined) throw new InputError(describeUnknownName('level', name, EXPECTATION_NAMES));
    return level;
  });
}

/** Throws InputError if the model cannot check what is expected, so that no trial runs in vain. */
export function requireCheckableExpectation(expect: string | undefined, model: string | UserModel): void {
  if (expect === undefined) return;
  const options = { expect: parseExpectations(expect) };
  const problem =
    typeof model !== 'string' || MODEL_NAMES.includes(model)
      ? whyOptionsUnsupported(resolveModel(model), options)
      : null;
  if (problem !== null) throw new InputError(problem);
}

export const allowsStaleReads = (expect: string | undefined): boolean =>
  expect !== undefined &&
  !parseExpectations(expect).some((level) => level === 'linearizable' || isRealTimeLevel(level));
