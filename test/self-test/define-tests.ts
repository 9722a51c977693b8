/** Turns found cases into tests. */

import { expect, it } from 'vitest';
import { COMMAND } from '../cli/command.ts';
import { PLAIN } from './case.ts';
import { fitted } from './draw-case.ts';
import type { FoundCases } from './found-cases.ts';
import { EXIT } from './run-case.ts';
import { describeFailures, type Tried, tryCase } from './search.ts';

export const expectNoFailure = (tried: Tried): void =>
  expect(tried.failures.length, describeFailures(COMMAND, tried)).toBe(0);

export function testFoundCases(cases: FoundCases): void {
  it.each(Object.entries(cases))('about %s', async (_, { fields, patience = 1, outcome, says }) => {
    const tried = await tryCase(COMMAND, fitted({ ...PLAIN, ...fields }), [patience]);
    expectNoFailure(tried);
    for (const { exitCode, out, err } of tried.runs)
      expect({ exitCode, output: out + err }).toEqual({ exitCode: EXIT[outcome], output: expect.stringMatching(says) });
  });
}
