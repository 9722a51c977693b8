/**
 * Prints the results of `ordeal nightly` and `ordeal merge`, and passes them to GitHub Actions. Besides this run's
 * `failures`, a page lists those of earlier runs that are `gone`, and those that are still open because they went
 * `untested`.
 */

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { formatAnnotations } from '../../reports/nightly/annotations.ts';
import { buildBisectCommand, DEFAULT_OUT, describeRange } from '../../reports/nightly/commit-range.ts';
import { describeExpected, describeUnusedExpectations } from '../../reports/nightly/expected.ts';
import {
  buildItemReproCommand,
  describeNightlyRun,
  nightlyExitCodeOf,
  nightlyOutcomeOf,
} from '../../reports/nightly/outcome.ts';
import type { NightlyPage } from '../../reports/nightly/page-data.ts';
import { renderProblem, renderSummary } from '../../reports/nightly/summary.ts';
import { formatNightlyHeadline, systemsOf } from '../../reports/nightly/systems.ts';
import { describeRecurrence, type EarlierFailure } from '../../reports/nightly/trends.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { buildFailureJson, writeOnlySummary } from '../../series/nightly/out-directory.ts';
import type { NightlyPlan, Shard } from '../../series/nightly/plan.ts';
import { formatGapLines } from '../output/gap-lines.ts';
import { print, printJson, printProblem, printStderr } from '../output/print.ts';

/**
 * Calls `run`, and writes a summary of the error for CI if it throws. `run` calls `onPrepared` once `out` no longer
 * holds the results of an earlier nightly run.
 */
export async function withErrorSummary(
  out: string,
  run: (onPrepared: () => void) => number | Promise<number>,
): Promise<number> {
  let isPrepared = false;
  try {
    return await run(() => {
      isPrepared = true;
    });
  } catch (error) {
    writeErrorSummary(out, error instanceof Error ? error.message : String(error), isPrepared);
    throw error;
  }
}

/** Writes the summary for a command line that could not be parsed, so that CI does not show that of an earlier run. */
export function writeUsageErrorSummary(args: readonly string[], problem: string): void {
  const { values } = parseArgs({ args: [...args], options: { out: { type: 'string' } }, strict: false });
  if (!values['dry-run']) writeErrorSummary(typeof values.out === 'string' ? values.out : DEFAULT_OUT, problem, false);
}

function writeErrorSummary(out: string, problem: string, hasResults: boolean): void {
  const summary = renderProblem(problem);
  appendStepSummary(summary);
  try {
    writeOnlySummary(out, summary, hasResults);
  } catch {
    // The directory is unwritable or not ours. The first error is the one to report.
  }
}

/** Prints a finished nightly run. On GitHub Actions, also writes annotations and the step summary. */
export function printNightlyRun(page: NightlyPage, flags: { readonly out: string; readonly json?: boolean }): void {
  const { night: nightlyRun } = page;
  const outcome = nightlyOutcomeOf(nightlyRun);
  if (flags.json) {
    const { id, date, plan, commit } = nightlyRun;
    const failures = page.failures.map((failure) => buildFailureJson(nightlyRun, failure, flags.out));
    const exitCode = nightlyExitCodeOf(nightlyRun);
    const sentence = describeNightlyRun(nightlyRun);
    printJson({
      night: id,
      date,
      plan,
      commit,
      systems: systemsOf(nightlyRun),
      outcome,
      exitCode,
      sentence,
      failures,
      gone: page.gone,
      untested: page.untested,
      gaps: page.gaps,
      out: flags.out,
    });
  } else print(formatNightlyRun(page, flags.out));
  if (process.env.GITHUB_ACTIONS === 'true')
    for (const line of formatAnnotations(page)) (flags.json ? printStderr : print)(`${line}\n`);
  appendStepSummary(renderSummary(page));
}

function appendStepSummary(text: string): void {
  const summaryFile = process.env.GITHUB_STEP_SUMMARY;
  if (summaryFile === undefined || summaryFile === '') return;
  try {
    appendFileSync(summaryFile, text);
  } catch (error) {
    printProblem(`cannot write to GITHUB_STEP_SUMMARY (${(error as NodeJS.ErrnoException).code})`);
  }
}

function formatNightlyRun({ night: nightlyRun, failures, gone, untested, gaps }: NightlyPage, out: string): string {
  const lines = [`${nightlyOutcomeOf(nightlyRun).toUpperCase()}  ${formatNightlyHeadline(nightlyRun)}`];
  for (const failure of failures) {
    const { fingerprint, items, memory, expected, range } = failure;
    lines.push(`  ${escapeToOneLine(fingerprint.title)} [${fingerprint.id}], ${describeRecurrence(memory)}`);
    if (expected !== null) lines.push(`    ${escapeToOneLine(describeExpected(expected))}`);
    const [first] = items;
    if (first === undefined) continue;
    lines.push(
      `    ${escapeToOneLine(`${first.id}: ${first.sentence}`)}${items.length === 1 ? '' : ` (and ${items.length - 1} more)`}`,
    );
    const reproCommand = buildItemReproCommand(out, first);
    if (reproCommand !== null) lines.push(`    again    ${escapeToOneLine(reproCommand)}`);
    if (range !== null) lines.push(`    commits  ${escapeToOneLine(describeRange(range))}`);
    const bisect = buildBisectCommand(nightlyRun, failure, out);
    if (bisect !== null) lines.push(`    bisect   ${escapeToOneLine(bisect)}`);
  }
  const describeEarlierFailure = ({ fingerprint: { title }, replay }: EarlierFailure) =>
    escapeToOneLine(replay ? `${title}; ${replay}` : title);
  for (const failure of gone) lines.push(`  gone since ${failure.last}: ${describeEarlierFailure(failure)}`);
  for (const failure of untested)
    lines.push(`  failed on ${failure.last}, still open: ${describeEarlierFailure(failure)}`);
  for (const entry of describeUnusedExpectations(nightlyRun))
    lines.push(`  expected, but not seen: ${escapeToOneLine(entry)}`);
  lines.push(...formatGapLines('gaps     ', gaps));
  lines.push(`  results  ${escapeToOneLine(join(out, 'index.html'))}`);
  return `${lines.join('\n')}\n`;
}

export function describePlan(plan: NightlyPlan, shard: Shard | null): string {
  const part = shard === null ? '' : `, shard ${shard.index} of ${shard.count}`;
  const bugs = plan.bugs.length === 0 ? '' : `, with the bug ${plan.bugs.join(' and ')} planted everywhere`;
  const minutes = (plan.budgetMs / (shard?.count ?? 1) / 60_000).toFixed(1).replace(/\.0$/, '');
  const lines = plan.items.map(({ id, system, estimateMs }) => {
    const estimate = estimateMs === 0 ? 'what remains' : `${(estimateMs / 1000).toFixed(0)} s`;
    return `  ${escapeToOneLine(id).padEnd(64)} ${estimate.padStart(12)}  ${escapeToOneLine(system)}`;
  });
  const head = `plan ${plan.hash} of ${plan.date}${part}: ${plan.items.length} items in at most ${minutes} min${bugs}`;
  return `${head}\n${lines.join('\n')}\n`;
}
