/** Turns found cases into tests. */

import { expect, it } from 'vitest';
import { COMMAND } from '../cli/command.ts';
import { lacks } from '../needs.ts';
import { needsPython, PLAIN } from './case.ts';
import { fitted } from './draw-case.ts';
import type { FoundCases } from './found-cases/found-case.ts';
import { EXIT } from './run-case.ts';
import { describeFailures, type Tried, tryCase } from './search.ts';

export const expectNoFailure = (tried: Tried): void =>
  expect(tried.failures.length, describeFailures(COMMAND, tried)).toBe(0);

export function testFoundCases(cases: FoundCases): void {
  for (const [what, { fields, patience = 1, outcome, says }] of Object.entries(cases)) {
    const one = fitted({ ...PLAIN, ...fields });
    it.skipIf(needsPython(one) && lacks('python3'))(`about ${what}`, async () => {
      const tried = await tryCase(COMMAND, one, [patience]);
      expectNoFailure(tried);
      const expected = { exitCode: EXIT[outcome], output: expect.stringMatching(says) };
      for (const { exitCode, out, err } of tried.runs) expect({ exitCode, output: out + err }).toEqual(expected);
    });
  }
}
