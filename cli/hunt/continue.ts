/**
 * `ordeal hunt --continue`. The results database records the next untried seed for each target (a system with its
 * options, workload, model and planted bugs). This file reads and advances that seed, and builds the command that
 * resumes a hunt.
 */

import { raiseNextSeed, readNextSeed } from '../../history/store/hunts.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { SEED_MAX } from '../../runtime/draw.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { findNextSeed, hashTarget, withoutDefaults } from '../../series/hunt/next-seed.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { specFieldsOf } from '../../trial/project/project.ts';
import { printProblem } from '../output/print.ts';
import type { HuntFlags, NextHunt } from './output.ts';

export const isRepeatedOnResume = (flag: string): boolean => !['seed', 'continue'].includes(flag);

/**
 * The first seed of each hunt. A target that was never hunted begins at 1, so a script needs only one command. Throws
 * StoreError.
 */
export function findFirstSeeds(flags: HuntFlags, bugsPerHunt: readonly (readonly string[])[]): number[] {
  if (!flags.continue) return bugsPerHunt.map(() => flags.seed);
  const seeds = bugsPerHunt.map((bugs) => readStoredSeed(flags, bugs));
  if (seeds.every((seed) => seed === null))
    printProblem(
      `--continue: the results folder ${flags.store} has no earlier hunt of ${flags.node ?? flags.system ?? DEFAULT_SYSTEM} with the same ` +
        '--set, --workload, --model, --expect and --bug; beginning at seed 1',
    );
  return seeds.map((seed) => seed ?? flags.seed);
}

/** A target may be stored with or without the fields that have their default values. */
function readStoredSeed(flags: HuntFlags, bugs: readonly string[]): number | null {
  const fields = specFieldsOf(flags);
  const targets = [fields, withoutDefaults(fields)];
  const seeds = targets.flatMap((target) => readNextSeed(flags.store, hashTarget(target, bugs)) ?? []);
  return seeds.length === 0 ? null : Math.max(...seeds);
}

/**
 * Records where a hunt ended, and returns the command that resumes it. The command uses `--seed` if `--continue` would
 * not work. Returns null if no seeds are left.
 */
export function saveNextSeed(flags: HuntFlags, bugs: readonly string[], tally: HuntTally): NextHunt | null {
  const seedAfterHunt = findNextSeed(flags.seed, tally);
  try {
    const key = hashTarget(withoutDefaults(specFieldsOf(flags)), bugs);
    const seed = raiseNextSeed(flags.store, key, Math.max(seedAfterHunt, readStoredSeed(flags, bugs) ?? 0));
    if (seed <= SEED_MAX) return { seed, command: ordealCommand('hunt', ...flags.typedArgs, '--continue') };
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    printProblem(`the results folder cannot remember this hunt for --continue: ${error.message}`);
  }
  return seedAfterHunt > SEED_MAX
    ? null
    : { seed: seedAfterHunt, command: ordealCommand('hunt', ...flags.typedArgs, '--seed', seedAfterHunt) };
}
