/**
 * Formats a nightly run's failures as GitHub Actions annotations, one workflow command per line. Items (the run's
 * checks) that failed in the same way share a fingerprint, and get one annotation.
 */

import { capitalize } from '../wording.ts';
import { NO_EARLIER_RUNS } from './gaps.ts';
import { effectiveOutcomeOf, nightlyOutcomeOf } from './outcome.ts';
import { outlineFailure } from './outline.ts';
import type { NightlyPage } from './page-data.ts';
import { formatNightlyHeadline } from './sentence.ts';

/** GitHub shows at most ten errors and ten warnings per step. */
const SHOWN_MAX = 10;
const MESSAGE_CHARS_MAX = 1500;

/**
 * Returns the lines to print, one per fingerprint. Violations and broken items are errors; the rest are warnings. If
 * there are too many of either, the last line says how many were left out.
 */
export function formatAnnotations(page: NightlyPage): string[] {
  const { run, failures } = page;
  const outcome = nightlyOutcomeOf(run);
  const isGreen = outcome === 'pass' && !run.interrupted;
  const errors = isGreen ? [] : [formatWorkflowCommand('error', `Ordeal: ${outcome}`, formatNightlyHeadline(run))];
  const warnings = page.hasEarlierRuns ? [] : [formatWorkflowCommand('warning', 'Ordeal', capitalize(NO_EARLIER_RUNS))];
  for (const failure of failures) {
    const { id, example, name, headline, whyOpen, expectation, repro, details, sightings } = outlineFailure(failure);
    const isError = ['violation', 'broken'].includes(effectiveOutcomeOf(example));
    const othersNote = sightings.length === 1 ? '' : ` (and ${sightings.length - 1} more like it)`;
    const lines = [`${example.id}: ${headline}${othersNote}`, whyOpen, expectation, repro && `Again: ${repro}`];
    const text = [...lines.filter(Boolean), ...details.map(([label, line]) => `${capitalize(label)}: ${line}`)].join(
      '\n',
    );
    (isError ? errors : warnings).push(formatWorkflowCommand(isError ? 'error' : 'warning', `${name} [${id}]`, text));
  }
  return [...limitAnnotations(errors, 'error'), ...limitAnnotations(warnings, 'warning')];
}

function limitAnnotations(lines: readonly string[], level: 'error' | 'warning'): string[] {
  if (lines.length <= SHOWN_MAX) return [...lines];
  const rest = lines.length - (SHOWN_MAX - 1);
  return [
    ...lines.slice(0, SHOWN_MAX - 1),
    formatWorkflowCommand(level, 'Ordeal', `${rest} more failures: see the summary`),
  ];
}

/**
 * Formats a workflow command such as `::error title=…::…`. Escapes characters that would end a value or the command.
 */
function formatWorkflowCommand(level: 'error' | 'warning', title: string, message: string): string {
  const escapeData = (text: string): string =>
    text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
  const property = escapeData(title.slice(0, 200)).replaceAll(':', '%3A').replaceAll(',', '%2C');
  return `::${level} title=${property}::${escapeData(message.slice(0, MESSAGE_CHARS_MAX))}`;
}
