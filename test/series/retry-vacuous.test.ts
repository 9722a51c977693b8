import { expect, it } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import { runWithVacuousRetries } from '../../series/retry-vacuous.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { buildIdleSummary, buildSummary } from './summaries.ts';

const idle = buildIdleSummary('kill');
const unexplained = buildSummary('vacuous', { reasons: [...idle.reasons, because('no-operations')] });

it.each([
  { name: 'stays vacuous', trials: [idle], runs: 4 },
  { name: 'passes with another seed', trials: [idle, buildSummary('pass')], runs: 2 },
  { name: 'fails', trials: [buildSummary('violation', { reasons: [] })], runs: 1 },
  { name: 'is not vacuous by chance alone', trials: [unexplained], runs: 1 },
  { name: 'has no faults', trials: [idle], faults: [], runs: 1 },
  { name: 'has no time left', trials: [idle], hasTime: false, runs: 1 },
])('a trial that $name gets $runs schedules', async ({ trials, faults = ['kill'], hasTime = true, runs }) => {
  const specs: CompleteSpec[] = [];
  const { spec, trial, note } = await runWithVacuousRetries(
    parseSpec({ seed: 1, faults }),
    async (next) => trials[specs.push(next) - 1] ?? idle,
    () => hasTime,
  );
  expect(specs).toHaveLength(runs);
  expect(new Set(specs.map(({ schedule }) => JSON.stringify(schedule))).size).toBe(runs);
  expect({ spec, trial, hasNote: note !== '' }).toEqual({
    spec: specs.at(-1),
    trial: trials.at(-1),
    hasNote: runs > 1,
  });
  expect(note).toContain(
    specs
      .slice(0, -1)
      .map(({ seed }) => seed)
      .join(', '),
  );
});
