/** A night's failures as GitHub annotations: one workflow command per line. */

import { describeExpected } from './expected.ts';
import type { NightPage } from './night-page.ts';
import { effectOnNight, outcomeOfNight } from './outcome.ts';
import { headlineOfNight } from './systems.ts';
import { describeMemory } from './trends.ts';

/** GitHub shows at most ten errors and ten warnings per step. */
const SHOWN_MAX = 10;
const MESSAGE_CHARS_MAX = 1500;

/**
 * Returns the lines to print, one per fingerprint. Violations and broken items are errors; the rest are warnings. If
 * there are too many of either, the last line says how many were left out.
 */
export function annotationsOf(page: NightPage): string[] {
  const { night, failures } = page;
  const outcome = outcomeOfNight(night);
  const isGreen = outcome === 'pass' && !night.interrupted;
  const errors = isGreen ? [] : [command('error', `Ordeal: ${outcome}`, headlineOfNight(night))];
  const warnings: string[] = [];
  for (const { fingerprint, items, memory, expected } of failures) {
    const [first] = items;
    if (first === undefined) continue;
    const serious = ['violation', 'broken'].includes(effectOnNight(first));
    const more = items.length === 1 ? '' : ` (and ${items.length - 1} more like it)`;
    const again = first.again === null ? '' : `\nAgain: ${first.again}`;
    const note = expected === null ? '' : `; ${describeExpected(expected)}`;
    const text = `${first.id}: ${first.sentence}${more}\n${describeMemory(memory)}${note}${again}`;
    (serious ? errors : warnings).push(command(serious ? 'error' : 'warning', fingerprint.title, text));
  }
  return [...limited(errors, 'error'), ...limited(warnings, 'warning')];
}

function limited(lines: readonly string[], level: 'error' | 'warning'): string[] {
  if (lines.length <= SHOWN_MAX) return [...lines];
  const rest = lines.length - (SHOWN_MAX - 1);
  return [...lines.slice(0, SHOWN_MAX - 1), command(level, 'Ordeal', `${rest} more failures: see the summary`)];
}

/**
 * Formats a workflow command such as `::error title=…::…`. Escapes characters that would end a value or the command.
 */
function command(level: 'error' | 'warning', title: string, message: string): string {
  const data = (text: string): string => text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
  const property = data(title.slice(0, 200)).replaceAll(':', '%3A').replaceAll(',', '%2C');
  return `::${level} title=${property}::${data(message.slice(0, MESSAGE_CHARS_MAX))}`;
}
