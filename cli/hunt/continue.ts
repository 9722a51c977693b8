/** `ordeal hunt --continue`: where a hunt begins, and the command that goes on after it. */

import type { Command } from 'commander';
import { raiseNextSeed, readNextSeed } from '../../history/store/hunts.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { findNextSeed, hashTarget, withoutDefaults } from '../../series/hunt/next-seed.ts';
import type { Tally } from '../../series/tally.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { specFieldsOf } from '../../trial/project/project.ts';
import { complain } from '../output/print.ts';
import type { HuntFlags, NextHunt } from './output.ts';

const NOT_REPEATED = ['seed', 'from', 'continue', 'learn'];

/** Returns a list that fills with the command's flags as they are parsed. */
export function wordsToRepeat(command: Command): readonly string[] {
  const words: string[] = [];
  for (const name of command.options.map((option) => option.name()).filter((one) => !NOT_REPEATED.includes(one)))
    command.on(`option:${name}`, (value?: string) => {
      // An address with a password must not reach a log.
      const shown = name === 'queue' && value?.includes('@') ? 'URL' : value;
      words.push(`--${name}`, ...(shown === undefined ? [] : [shown]));
    });
  return words;
}

/**
 * The first seed of each hunt. A target that was never hunted begins at 1, so a script needs only one command. Throws
 * StoreError.
 */
export function firstSeeds(flags: HuntFlags, hunts: readonly (readonly string[])[]): number[] {
  if (!flags.continue) return hunts.map(() => flags.seed);
  const seeds = hunts.map((bugs) => storedSeed(flags, bugs));
  if (seeds.every((seed) => seed === null))
    complain(
      `--continue: the results folder ${flags.store} has no earlier hunt of ${flags.node ?? flags.system ?? DEFAULT_SYSTEM} with the same ` +
        '--set, --workload, --model, --expect and --bug; beginning at seed 1',
    );
  return seeds.map((seed) => seed ?? flags.seed);
}

/** Earlier versions stored a target as it was written, with the defaults that it stated. */
function storedSeed(flags: HuntFlags, bugs: readonly string[]): number | null {
  const written = specFieldsOf(flags);
  const targets = [written, withoutDefaults(written)];
  const seeds = targets.flatMap((target) => readNextSeed(flags.store, hashTarget(target, bugs)) ?? []);
  return seeds.length === 0 ? null : Math.max(...seeds);
}

/** Notes in the store where a hunt ended. If `--continue` cannot go on from there, the command names the seed. */
export function rememberEnd(flags: HuntFlags, bugs: readonly string[], tally: Tally): NextHunt | null {
  const own = findNextSeed(flags.seed, tally);
  try {
    const key = hashTarget(withoutDefaults(specFieldsOf(flags)), bugs);
    const seed = raiseNextSeed(flags.store, key, Math.max(own, storedSeed(flags, bugs) ?? 0));
    if (seed <= SEED_MAX) return { seed, command: ordealCommand('hunt', ...flags.words, '--continue') };
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    complain(`the results folder cannot remember this hunt for --continue: ${error.message}`);
  }
  return own > SEED_MAX ? null : { seed: own, command: ordealCommand('hunt', ...flags.words, '--seed', own) };
}
