/** Finds the simplest `--initial` that explains a history's first reads, and says what the verdict would be with it. */

import { ANOMALY_KINDS } from '../explain/kinds.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { InitialGuess } from '../models/guess-initial.ts';
import { modelTraits } from '../models/registry.ts';
import { isCollection } from '../models/traits.ts';
import type { Anomaly, Verdict } from '../verdict.ts';

const SHOWN_MAX = 5;

/** Says where an operation stands in its file: "line 5". */
type Locator = (index: number) => string | null;

/**
 * Returns the first guess with which the history is valid. Failing that, returns the first needed guess (`isNeeded`):
 * one with a value that was read, but that no write explains. Null if there is neither.
 * @param judgeWith judges the history as the command would with these flags
 */
export async function findInitialHint(
  guesses: readonly InitialGuess[],
  judgeWith: (options: JudgeOptions) => Promise<Verdict>,
  placeOf: Locator,
): Promise<{ readonly verdict: Verdict; readonly note: string } | null> {
  let best = null;
  for (const guess of guesses) {
    // Any other guess is reported only if it passes, so `onlyPass` skips explaining its violations.
    const verdict = await judgeWith({ initial: guess.initial, onlyPass: !guess.isNeeded });
    const hint = { verdict, note: describeGuess(guess, verdict, placeOf) };
    if (verdict.valid === true) return hint;
    if (guess.isNeeded && verdict.outcome !== 'broken') best ??= hint;
  }
  return best;
}

function describeGuess(
  { initial, values }: InitialGuess,
  { valid, model, anomalies }: Verdict,
  placeOf: Locator,
): string {
  const joinFirstFew = (items: readonly string[], separator: string): string =>
    `${items.slice(0, SHOWN_MAX).join(separator)}${items.length > SHOWN_MAX ? ', …' : ''}`;
  const conditions = values.map(([key, value]) => {
    const held = (isCollection(modelTraits(model)) ? [value].flat() : [value]).map((element) =>
      JSON.stringify(element),
    );
    return `${key ?? `the ${model.replace('cas-', '')}`} did not hold ${joinFirstFew(held, ', ')}`;
  });
  const condition = `${joinFirstFew(conditions, ' or ')} before the test`;
  const flag = `--initial ${quoteForShell(JSON.stringify(initial))}`;
  if (valid === true) return `a violation only if ${condition}; if it did, pass ${flag}`;
  const [remaining] = anomalies;
  if (remaining !== undefined)
    return `this verdict assumes that ${joinFirstFew(conditions, ' and ')} before the test; a violation (${nameAnomaly(remaining, placeOf)}) remains even with ${flag}`;
  return `the first reads are wrong only if ${condition}; if it did, the rest was not decided: try ${flag}`;
}

/** "Stale read, line 7" */
function nameAnomaly({ shape, culprit }: Anomaly, placeOf: Locator): string {
  const place = culprit === null ? null : placeOf(culprit);
  return `${ANOMALY_KINDS[shape].title}${place === null ? '' : `, ${place}`}`;
}

/** Quotes JSON for a shell. */
const quoteForShell = (json: string): string => (/^[\w.-]+$/.test(json) ? json : `'${json.replaceAll("'", "'\\''")}'`);
