/**
 * Runs the generative self-test of test/self-test/ for as long as you like. Exits with 1 if a property does not hold.
 */

import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { EXIT_USAGE } from '../history/outcome.ts';
import { COMMAND } from '../test/cli/command.ts';
import { speedUpProcesses } from '../test/environment.ts';
import { type Case, needsMount, PLAIN } from '../test/self-test/case.ts';
import { fitted } from '../test/self-test/draw-case.ts';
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
import { parseDurationFlag, parseIntegerFlag } from '../trial/spec/flag-values.ts';
import { whyCannotMount } from '../world/processes/disk/mount.ts';

interface Flags {
  readonly seed: number;
  readonly seeds?: number;
  readonly budget?: number;
  readonly case?: Partial<Case>;
  readonly only?: Partial<Case>;
  readonly patience?: number;
  readonly jobs: number;
  readonly checkout?: string;
  readonly keepGoing?: boolean;
  readonly shrink: boolean;
}

const DEFAULT_BUDGET_MS = 60_000;
const SHRINK_BUDGET_MS = 180_000;
const SEEDS_SKIPPED_MAX = 100_000;

const flags = new Command('npx tsx bench/self-test.ts')
  .description("checks Ordeal's verdicts on generated stores whose truth is known")
  .option('--seed <n>', 'the first seed; a new one each time', parseIntegerFlag, randomInt(1e9))
  .option('--seeds <n>', 'how many cases to try', parseIntegerFlag)
  .option('--budget <duration>', 'how long to start new cases (default, without --seeds: 60s)', parseDurationFlag)
  .option('--only <json>', `skip the seeds whose case lacks these fields: '{"command":"hunt"}'`, fieldsFlag)
  .option('--case <json>', 'try one case, as a failure prints it', fieldsFlag)
  .option('--patience <n>', 'try each case only once, with trials n times as long, as the suite does', parseIntegerFlag)
  .option('--jobs <n>', 'how many cases run at once', parseIntegerFlag, availableParallelism() + 1)
  .option('--checkout <folder>', 'test another copy of Ordeal', commandIn)
  .option('--keep-going', 'do not stop at the first failure')
  .option('--no-shrink', 'print failures as they were found')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))
  .parse()
  .opts<Flags>();

function fieldsFlag(text: string): Partial<Case> {
  try {
    return parseFields(text);
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

function commandIn(folder: string): string {
  const command = resolve(folder, 'bin/ordeal.mjs');
  if (!existsSync(command)) throw new InvalidArgumentError(`${command} does not exist`);
  return command;
}

const ordeal = flags.checkout ?? COMMAND;
const mountRefusal = whyCannotMount();
const began = performance.now();
const counts = { cases: 0, commands: 0, trials: 0, wrong: 0, sound: 0, mistaken: 0, extended: 0, failed: 0 };

function* seeds(): Generator<number> {
  const budgetMs = flags.budget ?? (flags.seeds === undefined ? DEFAULT_BUDGET_MS : Infinity);
  const isOver = (): boolean => performance.now() - began > budgetMs || (counts.failed > 0 && !flags.keepGoing);
  let taken = 0;
  let skipped = 0;
  for (let seed = flags.seed; taken < (flags.seeds ?? Infinity) && skipped < SEEDS_SKIPPED_MAX && !isOver(); seed++) {
    const one = caseOfSeed(seed);
    skipped++;
    if (briefly({ ...one, ...flags.only }) !== briefly(one)) continue;
    if (needsMount(one) && mountRefusal !== null) continue;
    [taken, skipped] = [taken + 1, 0];
    yield seed;
  }
}

async function tryAndCount(name: string, one: Case): Promise<Tried> {
  const start = performance.now();
  const tried = await tryCase(ordeal, one, flags.patience === undefined ? GROWING_PATIENCE : [flags.patience]);
  const { runs, failures } = tried;
  const trials = runs.flatMap(({ truth }) => truth.trials);
  counts.cases++;
  counts.commands += runs.length;
  counts.trials += trials.length;
  if (trials.some(({ contradiction, garbage }) => contradiction ?? garbage)) counts.wrong++;
  if (runs.some(shouldPass)) counts.sound++;
  if (runs.some(({ attempt }) => attempt.patience > 1)) counts.extended++;
  if (one.mistake !== null) counts.mistaken++;
  if (failures.length > 0) counts.failed++;
  const what = [one.command, one.description, one.workload, one.mistake ?? (one.flaws.join('+') || 'correct')].join(
    ', ',
  );
  const exits = runs.map(({ exitCode }) => exitCode).join();
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(`${failures.length > 0 ? 'FAIL' : 'ok  '} ${name}: ${what}: exit ${exits} in ${seconds} s`);
  return tried;
}

async function work(waiting: Iterable<number>): Promise<void> {
  for (const seed of waiting) {
    const tried = await tryAndCount(`seed ${seed}`, caseOfSeed(seed));
    if (tried.failures.length === 0) continue;
    if (flags.shrink) console.log(`shrinking seed ${seed} for up to ${SHRINK_BUDGET_MS / 1000} s`);
    console.log(describeFailures(ordeal, flags.shrink ? await shrink(ordeal, seed, tried, SHRINK_BUDGET_MS) : tried));
  }
}

speedUpProcesses();
// Overload is handled as it is for users.
delete process.env.ORDEAL_IGNORE_OVERLOAD;
if (flags.case === undefined) {
  if (mountRefusal !== null) console.log(`leaving out power cuts on processes: ${mountRefusal}`);
  const waiting = seeds();
  await Promise.all(Array.from({ length: flags.jobs }, () => work(waiting)));
} else {
  const tried = await tryAndCount('case', fitted({ ...PLAIN, ...flags.case }));
  if (tried.failures.length > 0) console.log(describeFailures(ordeal, tried));
}
console.log(`
${counts.failed} of ${counts.cases} cases failed: ${counts.commands} commands and ${counts.trials} trials in ${Math.round((performance.now() - began) / 1000)} s
  ${counts.wrong} had a provably wrong answer, ${counts.mistaken} a user's mistake
  ${counts.sound} had to pass, of which ${counts.extended} needed longer trials`);
process.exitCode = counts.failed > 0 || counts.cases === 0 ? 1 : 0;
