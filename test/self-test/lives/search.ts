/** Tries a life against the properties, and shrinks a failure to a command that can be pasted. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { findRoundTripLoss } from '../oracle/round-trip.ts';
import { findObjection, NAIVE_VERDICT_AGREES } from '../properties.ts';
import { listStoredTrials } from '../run-case.ts';
import { quoteOutput } from '../search.ts';
import type { Life, Step } from './life.ts';
import { advance, createModel, isPossible, type Model } from './model.ts';
import { CommandError, type CommandRun } from './project.ts';
import { PROPERTIES } from './properties.ts';
import { FlawNotFound, User } from './user.ts';

interface Failure {
  readonly property: string;
  readonly problem: string;
  /** Counts from 1. */
  readonly stepNumber: number;
  readonly run: CommandRun;
}

export interface TriedLife {
  /** Has only the steps that were taken. */
  readonly life: Life;
  readonly failures: readonly Failure[];
  /** Holds the project. It is deleted unless there are failures. */
  readonly folder: string;
}

/** `ordeal` is the path of the command. A life goes on after a wrong answer, because it may show further ones. */
export async function tryLife(ordeal: string, { steps, ...life }: Life): Promise<TriedLife> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-self-test-'));
  const model = createModel(life);
  const failures: Failure[] = [];
  const addFailure = (property: string, problem: string | null, run: CommandRun): void => {
    if (problem !== null) failures.push({ property, problem, run, stepNumber: model.past.length });
  };
  let lastRun: CommandRun | undefined;
  const toCommand = (step: Step): fc.AsyncCommand<Model, User> => ({
    check: () => isPossible(model, step),
    async run(_, user) {
      advance(model, step);
      const seen = await user.take(step);
      if (seen === null) return;
      lastRun = seen.run;
      for (const [property, check] of Object.entries(PROPERTIES)) addFailure(property, check(seen), seen.run);
    },
  });
  try {
    await fc.asyncModelRun(() => ({ model, real: new User(ordeal, folder, model) }), steps.map(toCommand));
  } catch (error) {
    if (error instanceof CommandError) addFailure('each step can be taken', error.message, error.run);
    else if (!(error instanceof FlawNotFound)) throw error;
  }
  if (lastRun) addFailure('every stored record can be exported and read again', findRoundTripLoss(folder), lastRun);
  if (lastRun) addFailure(NAIVE_VERDICT_AGREES, findObjection(listStoredTrials(folder), ['pass']), lastRun);
  if (failures.length === 0) rmSync(folder, { recursive: true, force: true });
  return { life: { ...life, steps: model.past }, failures, folder };
}

/** Drops one step at a time, last first, as long as the same property breaks. There is time for only a few tries. */
export async function shrinkLife(ordeal: string, failed: TriedLife, budgetMs: number): Promise<TriedLife> {
  const deadline = performance.now() + budgetMs;
  const [first] = failed.failures;
  let smallest = failed;
  let steps: readonly Step[] = failed.life.steps.slice(0, first?.stepNumber);
  for (let index = steps.length - 2; index > 0 && performance.now() < deadline; index--) {
    const tried = await tryLife(ordeal, { ...failed.life, steps: steps.toSpliced(index, 1) });
    const isSame = tried.failures.some(({ property }) => property === first?.property);
    rmSync((isSame ? smallest : tried).folder, { recursive: true, force: true });
    if (!isSame) continue;
    smallest = tried;
    steps = tried.life.steps;
  }
  return smallest;
}

export function describeLifeFailures({ life, failures, folder }: TriedLife): string {
  return [
    ...failures.flatMap(({ property, problem, stepNumber, run }) => [
      `NOT TRUE: ${property}: ${problem}`,
      `  step ${stepNumber}, exit code ${run.exitCode} from: ordeal ${run.words.map(quoteForPosixShell).join(' ')}`,
      ...quoteOutput(run),
    ]),
    `  the project is in ${folder}; to repeat its life, on any machine:`,
    `    node bench/self-test.ts --life ${quoteForPosixShell(JSON.stringify(life))}`,
  ].join('\n');
}
