/**
 * Runs the generative self-test of test/self-test/ for a given time or number of seeds. Each seed draws a case: a small
 * store, with or without known flaws, and an Ordeal command to run on it. The verdict is then compared with what the
 * store really did. A failing case is shrunk and printed, and the exit code is 1. With `--lives`, each seed draws a
 * project's life instead: a sequence of code changes and commands. With `--windows`, it draws a server that loses data
 * at a crash between two calls. `--help` lists the flags.
 */

import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import { EXIT_USAGE } from '../history/outcome.ts';
import { COMMAND } from '../test/cli/command.ts';
import { speedUpProcesses } from '../test/environment.ts';
import { type Case, needsMount, PLAIN } from '../test/self-test/case.ts';
import { fitted } from '../test/self-test/draw-case.ts';
import { lifeOfSeed } from '../test/self-test/lives/draw-life.ts';
import { type Life, lifeSchema } from '../test/self-test/lives/life.ts';
import { describeLifeFailures, shrinkLife, tryLife } from '../test/self-test/lives/search.ts';
import { parseFields } from '../test/self-test/parse-fields.ts';
import { shouldPass } from '../test/self-test/properties.ts';
import {
  briefly,
  caseOfSeed,
  describeFailures,
  GROWING_PATIENCE,
  shrink,
  type Tried,
  tryCase,
} from '../test/self-test/search.ts';
import {
  type CrashWindowCase,
  findWindowFailure,
  windowOfSeed,
  windowSchema,
} from '../test/self-test/windows/window.ts';
import { parseDurationFlag, parseIntegerFlag } from '../trial/spec/flag-values.ts';
import { whyCannotMount } from '../world/processes/disk/mount.ts';

interface Flags {
  readonly seed: number;
  readonly seeds?: number;
  readonly budget?: number;
  readonly case?: Partial<Case>;
  readonly only?: Partial<Case>;
  readonly patience?: number;
  readonly lives?: boolean;
  readonly life?: Life;
  readonly windows?: boolean;
  readonly window?: CrashWindowCase;
  readonly jobs?: number;
  readonly checkout?: string;
  readonly keepGoing?: boolean;
  readonly shrink: boolean;
}

const DEFAULT_BUDGET_MS = 60_000;
const SHRINK_BUDGET_MS = 180_000;
const SEEDS_SKIPPED_MAX = 100_000;
/** Cases often wait for their servers, while the commands of a life use several threads each. */
const DEFAULT_JOBS = { cases: availableParallelism() + 1, lives: 2 };
const CASE_FLAGS = ['only', 'case', 'patience'];
const NOT_WINDOW_FLAGS = [...CASE_FLAGS, 'lives', 'life'];

const flags = new Command('node bench/self-test.ts')
  .description("checks Ordeal's verdicts on generated stores whose truth is known")
  .option('--seed <n>', 'the first seed; a new one each time', parseIntegerFlag, randomInt(1e9))
  .option('--seeds <n>', 'how many cases to try', parseIntegerFlag)
  .option('--budget <duration>', 'how long to start new cases (default, without --seeds: 60s)', parseDurationFlag)
  .option('--only <json>', `skip the seeds whose case lacks these fields: '{"command":"hunt"}'`, parseFieldsFlag)
  .option('--case <json>', 'try one case, as a failure prints it', parseFieldsFlag)
  .option('--patience <n>', 'try each case only once, with trials n times as long, as the suite does', parseIntegerFlag)
  .addOption(new Option('--lives', 'draw lives of a project instead of cases').conflicts(CASE_FLAGS))
  .addOption(
    new Option('--life <json>', 'try one life, as a failure prints it')
      .argParser(parseJsonFlag(lifeSchema))
      .conflicts(CASE_FLAGS),
  )
  .addOption(
    new Option('--windows', 'draw servers that lose data at a crash between two calls').conflicts(NOT_WINDOW_FLAGS),
  )
  .addOption(
    new Option('--window <json>', 'try one of those, as a failure prints it')
      .argParser(parseJsonFlag(windowSchema))
      .conflicts(NOT_WINDOW_FLAGS),
  )
  .option(
    '--jobs <n>',
    `how many run at once (default: ${DEFAULT_JOBS.cases} cases or ${DEFAULT_JOBS.lives} lives)`,
    parseIntegerFlag,
  )
  .option('--checkout <folder>', 'test another copy of Ordeal', resolveOrdealCommand)
  .option('--keep-going', 'do not stop at the first failure')
  .option('--no-shrink', 'print failures as they were found')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))
  .parse()
  .opts<Flags>();

function parseFieldsFlag(text: string): Partial<Case> {
  try {
    return parseFields(text);
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

function parseJsonFlag<T>(schema: z.ZodType<T>): (text: string) => T {
  return (text) => {
    try {
      return schema.parse(JSON.parse(text));
    } catch (error) {
      throw new InvalidArgumentError(error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message);
    }
  };
}

function resolveOrdealCommand(folder: string): string {
  const command = resolve(folder, 'bin/ordeal.mjs');
  if (!existsSync(command)) throw new InvalidArgumentError(`${command} does not exist`);
  return command;
}

const ordealCommand = flags.checkout ?? COMMAND;
const mountProblem = whyCannotMount();
const began = performance.now();
const counts = { cases: 0, commands: 0, trials: 0, wrong: 0, sound: 0, mistaken: 0, extended: 0, failed: 0 };

const formatTimeSince = (start: number): string => `${((performance.now() - start) / 1000).toFixed(1)} s`;

async function hasWantedCase(seed: number): Promise<boolean> {
  const testCase = await caseOfSeed(seed);
  if (needsMount(testCase) && mountProblem !== null) return false;
  return briefly({ ...testCase, ...flags.only }) === briefly(testCase);
}

async function* generateSeeds(isWanted = async (_seed: number) => true): AsyncGenerator<number> {
  const budgetMs = flags.budget ?? (flags.seeds === undefined ? DEFAULT_BUDGET_MS : Infinity);
  const isOver = (): boolean => performance.now() - began > budgetMs || (counts.failed > 0 && !flags.keepGoing);
  let taken = 0;
  let skipped = 0;
  for (let seed = flags.seed; taken < (flags.seeds ?? Infinity) && skipped < SEEDS_SKIPPED_MAX && !isOver(); seed++) {
    skipped++;
    if (!(await isWanted(seed))) continue;
    taken++;
    skipped = 0;
    yield seed;
  }
}

async function runAndCountCase(name: string, testCase: Case): Promise<Tried> {
  const start = performance.now();
  const result = await tryCase(
    ordealCommand,
    testCase,
    flags.patience === undefined ? GROWING_PATIENCE : [flags.patience],
  );
  const { runs, failures } = result;
  const trials = runs.flatMap(({ truth }) => truth.trials);
  counts.cases++;
  counts.commands += runs.length;
  counts.trials += trials.length;
  if (trials.some(({ contradiction, garbage }) => contradiction ?? garbage)) counts.wrong++;
  if (runs.some(shouldPass)) counts.sound++;
  if (runs.some(({ attempt }) => attempt.patience > 1)) counts.extended++;
  if (testCase.mistake !== null) counts.mistaken++;
  if (failures.length > 0) counts.failed++;
  const description = [
    testCase.command,
    testCase.description,
    testCase.workload,
    testCase.mistake ?? (testCase.flaws.join('+') || 'correct'),
  ].join(', ');
  const exits = runs.map(({ exitCode }) => exitCode).join();
  console.log(
    `${failures.length > 0 ? 'FAIL' : 'ok  '} ${name}: ${description}: exit ${exits} in ${formatTimeSince(start)}`,
  );
  return result;
}

async function runCaseWorker(seeds: AsyncIterable<number>): Promise<void> {
  for await (const seed of seeds) {
    const result = await runAndCountCase(`seed ${seed}`, await caseOfSeed(seed));
    if (result.failures.length === 0) continue;
    if (flags.shrink) console.log(`shrinking seed ${seed} for up to ${SHRINK_BUDGET_MS / 1000} s`);
    console.log(
      describeFailures(
        ordealCommand,
        flags.shrink ? await shrink(ordealCommand, seed, result, SHRINK_BUDGET_MS) : result,
      ),
    );
  }
}

async function searchCases(): Promise<void> {
  if (flags.case === undefined) {
    if (mountProblem !== null) console.log(`leaving out power cuts on processes: ${mountProblem}`);
    const seeds = generateSeeds(hasWantedCase);
    await Promise.all(Array.from({ length: flags.jobs ?? DEFAULT_JOBS.cases }, () => runCaseWorker(seeds)));
  } else {
    const result = await runAndCountCase('case', fitted({ ...PLAIN, ...flags.case }));
    if (result.failures.length > 0) console.log(describeFailures(ordealCommand, result));
  }
  console.log(`
${counts.failed} of ${counts.cases} cases failed: ${counts.commands} commands and ${counts.trials} trials in ${formatTimeSince(began)}
  ${counts.wrong} had a provably wrong answer, ${counts.mistaken} a user's mistake
  ${counts.sound} had to pass, of which ${counts.extended} needed longer trials`);
}

async function runAndReportLife(life: Life): Promise<void> {
  const start = performance.now();
  const tried = await tryLife(ordealCommand, life);
  const hasFailed = tried.failures.length > 0;
  const description = `${life.workload}, ${life.flaw}: ${tried.life.steps.map((step) => step.do).join(' ')}`;
  console.log(`${hasFailed ? 'FAIL' : 'ok  '} seed ${life.seed}: ${description} in ${formatTimeSince(start)}`);
  counts.cases++;
  if (!hasFailed) return;
  counts.failed++;
  const shouldShrink = flags.shrink && flags.life === undefined;
  if (shouldShrink) console.log(`shrinking seed ${life.seed} for up to ${SHRINK_BUDGET_MS / 1000} s`);
  console.log(describeLifeFailures(shouldShrink ? await shrinkLife(ordealCommand, tried, SHRINK_BUDGET_MS) : tried));
}

async function runLifeWorker(seeds: AsyncIterable<number>): Promise<void> {
  for await (const seed of seeds) await runAndReportLife(await lifeOfSeed(seed));
}

async function searchLives(): Promise<void> {
  if (flags.life === undefined) {
    const seeds = generateSeeds();
    await Promise.all(Array.from({ length: flags.jobs ?? DEFAULT_JOBS.lives }, () => runLifeWorker(seeds)));
  } else {
    await runAndReportLife(flags.life);
  }
  console.log(`\n${counts.failed} of ${counts.cases} lives failed in ${formatTimeSince(began)}`);
}

async function runAndReportWindow(window: CrashWindowCase): Promise<void> {
  const start = performance.now();
  const failure = await findWindowFailure(ordealCommand, window);
  const description = `${window.flaw}, ${window.faults}, ${window.logBytes ? `after ${window.logBytes} bytes` : 'at a start'}`;
  console.log(`${failure === null ? 'ok  ' : 'FAIL'} seed ${window.seed}: ${description} in ${formatTimeSince(start)}`);
  counts.cases++;
  if (failure === null) return;
  counts.failed++;
  console.log(failure);
}

async function runWindowWorker(seeds: AsyncIterable<number>): Promise<void> {
  for await (const seed of seeds) await runAndReportWindow(windowOfSeed(seed));
}

async function searchWindows(): Promise<void> {
  if (flags.window === undefined) {
    const seeds = generateSeeds();
    await Promise.all(Array.from({ length: flags.jobs ?? availableParallelism() }, () => runWindowWorker(seeds)));
  } else {
    await runAndReportWindow(flags.window);
  }
  console.log(`\n${counts.failed} of ${counts.cases} windows failed in ${formatTimeSince(began)}`);
}

speedUpProcesses();
// Overload is handled as it is for users.
delete process.env.ORDEAL_IGNORE_OVERLOAD;
if (flags.windows || flags.window) await searchWindows();
else await (flags.lives || flags.life ? searchLives() : searchCases());
process.exitCode = counts.failed > 0 || counts.cases === 0 ? 1 : 0;
