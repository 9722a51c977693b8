/** Finds the simplest `--initial` that explains a history's first reads, and says what the verdict would be with it. */

import type { JudgeOptions } from '../judge-options.ts';
import type { Guess } from '../models/likely-initial.ts';
import { modelTraits } from '../models/registry.ts';
import { isCollection } from '../models/traits.ts';
import type { Verdict } from '../verdict.ts';

const SHOWN_MAX = 5;

/** Null if no guess is worth telling. @param judgeWith judges the history as the command would with these flags */
export async function initialHint(
  guesses: readonly Guess[],
  judgeWith: (options: JudgeOptions) => Promise<Verdict>,
): Promise<{ readonly verdict: Verdict; readonly note: string } | null> {
  let best = null;
  for (const guess of guesses) {
    const verdict = await judgeWith({ initial: guess.initial, onlyPass: !guess.isNeeded });
    const hint = { verdict, note: noteOn(guess, verdict) };
    if (verdict.valid === true) return hint;
    if (guess.isNeeded && verdict.outcome !== 'broken') best ??= hint;
  }
  return best;
}

function noteOn({ initial, values }: Guess, { valid, model }: Verdict): string {
  const few = (all: readonly string[], joint: string): string =>
    `${all.slice(0, SHOWN_MAX).join(joint)}${all.length > SHOWN_MAX ? ', …' : ''}`;
  const lacks = values.map(([key, value]) => {
    const held = (isCollection(modelTraits(model)) ? [value].flat() : [value]).map((one) => JSON.stringify(one));
    return `${key ?? `the ${model.replace('cas-', '')}`} did not hold ${few(held, ', ')}`;
  });
  const lacked = `${few(lacks, ' or ')} before the test`;
  const flag = `--initial ${quoted(JSON.stringify(initial))}`;
  if (valid === true) return `a violation only if ${lacked}; if it did, pass ${flag}`;
  if (valid === false) return `the first reads are wrong too if ${lacked}; this violation remains even with ${flag}`;
  return `the first reads are wrong only if ${lacked}; if it did, the rest was not decided: try ${flag}`;
}

/** Quotes JSON for a shell. */
const quoted = (json: string): string => (/^[\w.-]+$/.test(json) ? json : `'${json.replaceAll("'", "'\\''")}'`);
