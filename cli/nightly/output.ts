/**
 * Prints the results of `ordeal nightly` and `ordeal merge`, and passes them to GitHub Actions. Besides this run's
 * `failures`, a page lists those of earlier runs that are `gone`, and those that stay open without having shown
 * again, as `untested`.
 */

import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { textsOf } from '../../history/gaps/gap.ts';
import { formatAnnotations } from '../../reports/nightly/annotations.ts';
import { DEFAULT_OUT } from '../../reports/nightly/default-out.ts';
import { nightlyExitCodeOf, nightlyOutcomeOf } from '../../reports/nightly/outcome.ts';
import type { NightlyPage } from '../../reports/nightly/page-data.ts';
import { describeNightlyRun } from '../../reports/nightly/sentence.ts';
import { renderProblem, renderSummary } from '../../reports/nightly/summary.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { maskSecrets } from '../../runtime/secrets/mask.ts';
import { buildFailureJson, claimOutputDirectory } from '../../series/nightly/out-directory.ts';
import type { NightlyPlan, Shard } from '../../series/nightly/plan.ts';
import { isWithinOutput } from '../../trial/write-file.ts';
import { print, printJson, printProblem, printStderr } from '../output/print.ts';
import { formatNightlyRun, type NightlyOutputFlags } from './result.ts';

/** Claims `out` before `run` does anything else. If either throws, writes a summary of the error for CI. */
export async function withOutputDirectory(out: string, run: () => number | Promise<number>): Promise<number> {
  let claim: Disposable | undefined;
  try {
    claim = claimOutputDirectory(out);
    return await run();
  } catch (error) {
    const summary = renderProblem(maskSecrets(error instanceof Error ? error.message : String(error)));
    appendStepSummary(summary);
    try {
      if (claim !== undefined) writeFileSync(join(out, 'summary.md'), summary);
    } catch {
      // The disk may be full. The first error is the one to report.
    }
    throw error;
  } finally {
    claim?.[Symbol.dispose]();
  }
}

/** Writes the summary for a command line that could not be parsed, so that CI does not show that of an earlier run. */
export async function writeUsageErrorSummary([command, ...args]: readonly string[], error: Error): Promise<void> {
  const options = { out: { type: 'string' }, store: { type: 'string' } } as const;
  const { values, positionals } = parseArgs({ args, options, strict: false });
  const out = typeof values.out === 'string' ? values.out : DEFAULT_OUT;
  const holdsShard = command === 'merge' && positionals.some((directory) => isWithinOutput(out, directory));
  // The caller has reported the error.
  if (!values['dry-run'] && !holdsShard) await withOutputDirectory(out, () => Promise.reject(error)).catch(() => {});
}

/** Prints a finished nightly run. On GitHub Actions, also writes annotations and the step summary. */
export function printNightlyRun(page: NightlyPage, flags: NightlyOutputFlags): void {
  const { run: nightlyRun } = page;
  const outcome = nightlyOutcomeOf(nightlyRun);
  if (flags.json) {
    const { id, date, plan, commit } = nightlyRun;
    const failures = page.failures.map((failure) => buildFailureJson(failure, flags.out));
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
      untested: page.open,
      gaps: textsOf(page.gaps),
      out: flags.out,
    });
  } else print(formatNightlyRun(page, flags));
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

export function describePlan(plan: NightlyPlan, shard: Shard | null): string {
  const part = shard === null ? '' : `, shard ${shard.index} of ${shard.count}`;
  const bugs = plan.bugs.length === 0 ? '' : `, with the bug ${plan.bugs.join(' and ')} planted everywhere`;
  const minutes = (plan.budgetMs / (shard?.count ?? 1) / 60_000).toFixed(1).replace(/\.0$/, '');
  const lines = plan.items.map((item) => {
    const { id, system, estimateMs } = item;
    const worlds =
      item.kind === 'hunt' && item.mayUseBothWorlds ? ', in the simulator if possible, and then on processes' : '';
    const length = item.kind === 'trial' && item.isShortened ? `, shortened to ${item.spec.timeMs / 1000} s` : '';
    const estimate = estimateMs === 0 ? 'what remains' : `${(estimateMs / 1000).toFixed(0)} s`;
    return `  ${escapeToOneLine(id).padEnd(64)} ${estimate.padStart(12)}  ${escapeToOneLine(system)}${worlds}${length}`;
  });
  const head = `plan ${plan.hash} of ${plan.date}${part}: ${plan.items.length} items in ${minutes} min${bugs}`;
  if (plan.unplanned.length > 0) lines.push(`  and ${plan.unplanned.length} more for which the budget has no room`);
  return `${head}\n${lines.join('\n')}\n`;
}
