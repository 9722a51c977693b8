/** Tries cases against the properties, and shrinks a failure to a command that can be pasted. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { type Case, PLAIN } from './case.ts';
import { prefixOf } from './command-line.ts';
import { cases } from './draw-case.ts';
import { differenceBetween, PROPERTIES, SAME_IN_EVERY_SPELLING } from './properties.ts';
import { type Ended, EXIT, type Run, runCase } from './run-case.ts';
import { JOURNAL } from './store/journal.ts';

export interface Failure {
  readonly property: string;
  readonly problem: string;
  readonly runs: readonly Run[];
}

export interface Tried {
  readonly case: Case;
  readonly patiences: readonly number[];
  readonly runs: readonly Run[];
  readonly failures: readonly Failure[];
  /** Holds the projects of its runs. It is deleted unless there are failures. */
  readonly folder: string;
}

/**
 * A short trial may rightly be vacuous, and one on a busy machine unknown. Like a user, the long search then allows
 * more time and seeds.
 */
export const GROWING_PATIENCE = [1, 2, 3, 4, 5];
const MUST_PASS: keyof typeof PROPERTIES = 'a sound description of a correct store passes';
const SEED_STEP = 101;

const buildDrawOptions = (seed: number) => ({ seed, numRuns: 1, plugins: [fc.unbiased()] });

export const caseOfSeed = async (seed: number): Promise<Case> =>
  (await fc.sample(cases, buildDrawOptions(seed)))[0] as Case;

/**
 * `ordeal` is the path of the command. `patiences` has an entry for each try that is allowed. Every try is checked
 * against all properties, and another follows only if its sole failure is that a correct store was left undecided.
 */
export async function tryCase(ordeal: string, one: Case, patiences: readonly number[]): Promise<Tried> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-self-test-'));
  const runs: Run[] = [];
  const failures: Failure[] = [];
  for (const variant of variantsOf(one)) {
    for (const [index, patience] of patiences.entries()) {
      const attempt = { ...variant, patience, seed: one.seed + SEED_STEP * index };
      const run = await runCase(ordeal, join(folder, String(runs.length + 1)), attempt);
      const found = failuresOf(run);
      const triesAgain = index < patiences.length - 1 && needsMoreTime(run, found);
      if (!triesAgain) failures.push(...found);
      failures.push(...runs.flatMap((earlier) => disagreement(earlier, run)));
      runs.push(run);
      if (!triesAgain) break;
    }
  }
  if (failures.length === 0) rmSync(folder, { recursive: true, force: true });
  return { case: one, patiences, runs, failures, folder };
}

function variantsOf(one: Case): Case[] {
  if (one.inBothWorlds) return [one, { ...one, world: 'processes' }];
  return one.otherSpelling === null ? [one] : [one, { ...one, spelling: one.otherSpelling }];
}

const needsMoreTime = ({ exitCode }: Run, failures: readonly Failure[]): boolean =>
  (exitCode === EXIT.vacuous || exitCode === EXIT.unknown) &&
  failures.length === 1 &&
  failures[0]?.property === MUST_PASS;

function failuresOf(run: Run): Failure[] {
  return Object.entries(PROPERTIES).flatMap(([property, check]) => {
    const problem = check(run);
    return problem === null ? [] : [{ property, problem, runs: [run] }];
  });
}

function disagreement(one: Run, other: Run): Failure[] {
  const areTwins = (['patience', 'command', 'world'] as const).every(
    (name) => one.attempt[name] === other.attempt[name],
  );
  const problem = areTwins ? differenceBetween(one, other) : null;
  return problem === null ? [] : [{ property: SAME_IN_EVERY_SPELLING, problem, runs: [one, other] }];
}

/** The simplest case found within the budget that breaks the same property as `failed`, which is the case of `seed`. */
export async function shrink(ordeal: string, seed: number, failed: Tried, budgetMs: number): Promise<Tried> {
  const deadline = performance.now() + budgetMs;
  // Many draws are fitted to the same case.
  const holds = new Map([[JSON.stringify(failed.case), false]]);
  let smallest = failed;
  const property = fc.property(cases, async (one) => {
    const known = holds.get(JSON.stringify(one));
    if (known !== undefined || performance.now() > deadline) return known ?? true;
    const tried = await tryCase(ordeal, one, failed.patiences);
    const isSame = tried.failures.some(({ property }) => property === failed.failures[0]?.property);
    rmSync((isSame ? smallest : tried).folder, { recursive: true, force: true });
    if (isSame) smallest = tried;
    holds.set(JSON.stringify(one), !isSame);
    return !isSame;
  });
  // Without its default plugins, a failed property does not throw.
  await fc.assert(property, { ...buildDrawOptions(seed), noDefaultPlugins: true });
  return smallest;
}

/** The fields in which a case differs from the plain one, as JSON. */
export function briefly(one: Case): string {
  const differs = ([name, value]: [string, unknown]) =>
    JSON.stringify(value) !== JSON.stringify(PLAIN[name as keyof Case]);
  return JSON.stringify(Object.fromEntries(Object.entries(one).filter(differs)));
}

const SHOWN = { lines: 12, columns: 400 };

export function describeFailures(ordeal: string, { case: one, patiences, failures }: Tried): string {
  const patienceFlag = patiences.length === 1 ? ` --patience ${patiences[0]}` : '';
  const runs = [...new Set(failures.flatMap((failure) => failure.runs))];
  return [
    ...new Set(
      failures.map(({ property, problem }) => `NOT TRUE: ${property}: ${problem.slice(0, 3 * SHOWN.columns)}`),
    ),
    ...runs.map((run) => describeRun(ordeal, run)),
    '  to repeat the case, on any machine:',
    `    node bench/self-test.ts --case ${quoteForPosixShell(briefly(one))}${patienceFlag}`,
  ].join('\n');
}

export function describeRun(ordeal: string, { attempt, folder, words, exitCode, out, err }: Run): string {
  const command = [...prefixOf(attempt), 'node', ordeal, ...words].map(quoteForPosixShell).join(' ');
  return [
    `  exit code ${exitCode} from:`,
    `    (cd ${quoteForPosixShell(folder)} && rm -r ${JOURNAL} && mkdir ${JOURNAL} && ${command})`,
    ...quoteOutput({ out, err }),
  ].join('\n');
}

export function quoteOutput({ out, err }: Pick<Ended, 'out' | 'err'>): string[] {
  const lines = (out || err).split('\n').filter(Boolean).slice(-SHOWN.lines);
  return lines.map((line) => `    | ${line.slice(0, SHOWN.columns)}`);
}
