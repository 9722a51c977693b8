/**
 * Writes a nightly run's Markdown summary for CI: the verdict, what was not tested, and each failure with its command.
 * Everything else is folded.
 */

import { NIGHTLY_ITEM_KINDS, type NightlyItem, type NightlyRun } from '../../history/store/nightly-run.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { truncate } from '../../runtime/text.ts';
import { escapeMarkdown } from '../escape.ts';
import { formatDuration } from '../times.ts';
import { capitalize } from '../wording.ts';
import { buildBisectCommand, describeRange, HOW_TO_BISECT } from './commit-range.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { describeExpected } from './expected.ts';
import { describeFailure } from './failure-text.ts';
import { listNightlyNotes } from './notes.ts';
import {
  buildItemReproCommand,
  buildNightlyCommand,
  HOW_TO_REPRODUCE,
  nightlyExitCodeOf,
  nightlyOutcomeOf,
  outcomeOfItem,
  selectCountedItems,
  tallyItems,
} from './outcome.ts';
import type { NightlyPage } from './page-data.ts';
import { formatNightlyHeadline } from './sentence.ts';
import { systemsOf } from './systems.ts';
import {
  describeRecurrence,
  failureStateOf,
  formatTrendValue,
  isExcused,
  type NightlyFailure,
  type Trend,
} from './trends.ts';

/** GitHub allows summaries of up to 1 MiB, but nobody reads that much. */
const SUMMARY_CHARS_MAX = 60_000;
const FAILURES_MAX = 40;
const ITEMS_OF_FAILURE_MAX = 5;
const TREND_POINTS = 8;

export const SUMMARY_HEAD = '## Ordeal: ';

/** The summary of a run that could not start, or that ended with an error. */
export function renderProblem(problem: string): string {
  const lines = problem
    .split('\n')
    .filter(Boolean)
    .slice(0, 20)
    .map((line) => formatCodeSpan(truncate(line, 1000)));
  return `${SUMMARY_HEAD}NO VERDICT\n\nThe nightly run could not be completed: ${lines.join('\n\n')}\n`;
}

/** `out` is where the reader has the run's results. */
export function renderSummary(page: NightlyPage, out = DEFAULT_OUT): string {
  const { night: run, failures } = page;
  const state = run.interrupted ? ' (interrupted)' : run.endedAt === null ? ' so far' : '';
  const notes = listNightlyNotes(page);
  const unexpected = failures.filter((failure) => !isExcused(failure));
  const parts = [
    `${SUMMARY_HEAD}${nightlyOutcomeOf(run).toUpperCase()}${state}`,
    escapeMarkdown(formatNightlyHeadline(run)),
    ...notes.map(({ label, line }) => `**${capitalize(label)}:** ${formatCodeSpan(line)}`),
    ...formatFailures(run, unexpected, out),
    unexpected.some(({ items }) => items.some(({ bundle }) => bundle !== null))
      ? `Run the commands in the project, with these results in ${formatCodeSpan(out)}.`
      : '',
    ...fold('All results', [
      formatTallyTable(page),
      ...formatFailures(run, failures.filter(isExcused), out),
      ...notes.map(({ label, details }) => formatQuotedList(capitalize(label), details)),
      formatCanaries(page),
      formatTrends(page),
      failures.length === 0 ? '' : HOW_TO_REPRODUCE,
      failures.some((failure) => buildBisectCommand(run, failure) !== null) ? HOW_TO_BISECT : '',
      formatFooter(page),
    ]),
  ];
  const text = `${parts.filter((part) => part !== '').join('\n\n')}\n`;
  if (text.length <= SUMMARY_CHARS_MAX) return text;
  const cut = text.slice(0, text.lastIndexOf('\n', SUMMARY_CHARS_MAX));
  return `${cut}\n\n… cut off here; \`index.html\` has everything.\n`;
}

function formatTallyTable({ night: run }: NightlyPage): string {
  const rows = NIGHTLY_ITEM_KINDS.flatMap((kind) => {
    const items = selectCountedItems(run.items).filter((item) => item.kind === kind);
    if (items.length === 0) return [];
    const tally = tallyItems(items);
    const cell = (value: number): string => (value === 0 ? '·' : String(value));
    return [
      `| ${kind} | ${items.length} | ${[tally.pass, tally.violation, tally.broken, tally.unknown, tally.vacuous, tally['not-run']].map(cell).join(' | ')} |`,
    ];
  });
  if (rows.length === 0) return '';
  return [
    '| | items | pass | violation | broken | unknown | vacuous | not run |',
    '|---|---:|---:|---:|---:|---:|---:|---:|',
    ...rows,
  ].join('\n');
}

function fold(summary: string, paragraphs: readonly string[]): string[] {
  return [`<details><summary>${summary}</summary>`, ...paragraphs, '</details>'];
}

function formatFailures(run: NightlyRun, failures: readonly NightlyFailure[], out: string): string[] {
  const paragraphs = failures.slice(0, FAILURES_MAX).flatMap((failure) => formatFailure(run, failure, out));
  if (failures.length > FAILURES_MAX) paragraphs.push(`… and ${failures.length - FAILURES_MAX} more failures.`);
  return paragraphs;
}

function formatFailure(run: NightlyRun, failure: NightlyFailure, out: string): string[] {
  const { fingerprint, items, memory: recurrence } = failure;
  const { example, place, name, headline, steps } = describeFailure(failure);
  const repro = buildItemReproCommand(out, example);
  return [
    `#### ${escapeMarkdown(`${name} in ${place}`)} · ${failureStateOf(failure)} · \`${fingerprint.id}\``,
    formatCodeSpan(headline),
    repro === null ? '' : formatCodeLine(repro),
    ...(steps.length === 0 ? [] : fold('Script', [steps.map(formatCodeLine).join('\n')])),
    ...fold('Details', [
      `${capitalize(describeRecurrence(recurrence))}.`,
      ...formatFailureContext(run, failure, out),
      ...items.slice(0, ITEMS_OF_FAILURE_MAX).map((item) => formatItem(item, headline)),
      items.length > ITEMS_OF_FAILURE_MAX ? `* and ${items.length - ITEMS_OF_FAILURE_MAX} more` : '',
    ]),
  ];
}

function formatFailureContext(run: NightlyRun, failure: NightlyFailure, out: string): string[] {
  const { expected, aliases, range } = failure;
  const bisect = buildBisectCommand(run, failure, out);
  return [
    expected && `**${escapeMarkdown(capitalize(describeExpected(expected)))}**`,
    aliases.length === 0 ? null : `Also seen as ${aliases.map(formatCodeSpan).join(', ')}.`,
    range && `It ${escapeMarkdown(describeRange(range))}.${bisect === null ? '' : ' To find the commit:'}`,
    bisect && formatCodeLine(bisect),
  ].filter((paragraph) => paragraph !== null);
}

const formatCodeLine = (text: string): string => `    ${escapeInvisible(text.replace(/\s/g, ' '))}`;

/**
 * Text from nodes and clients goes in a code span. Anywhere else, GitHub would turn "@name" into a mention and an
 * address into a link.
 */
function formatCodeSpan(text: string): string {
  const line = escapeInvisible(text).replace(/\s+/g, ' ');
  const fence = '`'.repeat(1 + Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)));
  return `${fence} ${line} ${fence}`;
}

function formatItem(item: NightlyItem, headline: string): string {
  const files = [item.report, item.bundle, item.log, item.nodeFiles].flatMap((file) =>
    file ? `\`${escapeInvisible(file)}\`` : [],
  );
  const report = files.length === 0 ? '' : ` (${files.join(', ')})`;
  const sentence = item.sentence.endsWith(headline) ? '' : `: ${formatCodeSpan(truncate(item.sentence, 1000))}`;
  return `* **${escapeMarkdown(item.id)}**${report}${sentence}`;
}

function formatQuotedList(title: string, texts: readonly string[]): string {
  return texts.length === 0 ? '' : [`### ${title}`, '', ...texts.map((text) => `* ${formatCodeSpan(text)}`)].join('\n');
}

function formatCanaries({ night: run }: NightlyPage): string {
  const items = run.items.filter(({ kind }) => kind === 'canary');
  if (items.length === 0) return '';
  const lines = items.map((item) => {
    const result = outcomeOfItem(item) === 'pass' ? 'caught' : `**${item.outcome ?? 'not run'}**`;
    const shard = item.shard === null ? '' : ` (shard ${item.shard})`;
    return `| ${escapeMarkdown(item.id.replace(/^canary\//, ''))}${shard} | ${result} | ${formatTrendValue('ms', item.measures.detectedMs)} |`;
  });
  return [
    '### Checks that must fail (canaries)',
    '',
    '| canary | result | caught after |',
    '|---|---|---:|',
    ...lines,
  ].join('\n');
}

function formatTrends({ strip: recentOutcomes, trends }: NightlyPage): string {
  const runs = recentOutcomes.slice(-TREND_POINTS);
  if (runs.length < 2) return '';
  const row = (trend: Trend): string =>
    `| ${escapeMarkdown(trend.name)} | ${trend.points
      .slice(-TREND_POINTS)
      .map(({ value }) => formatTrendValue(trend.unit, value))
      .join(' | ')} |`;
  return [
    '### Trends',
    '',
    `| | ${runs.map(({ night: runId }) => runId.slice('YYYY-'.length)).join(' | ')} |`,
    `|---|${'---:|'.repeat(runs.length)}`,
    `| outcome | ${runs.map(({ outcome }) => (outcome === 'pass' ? outcome : `**${outcome}**`)).join(' | ')} |`,
    `| distinct failures | ${runs.map(({ failures }) => failures).join(' | ')} |`,
    ...trends.map(row),
  ].join('\n');
}

function formatFooter({ night: run }: NightlyPage): string {
  const took = run.endedAt === null ? 'not ended' : `took ${formatDuration((run.endedAt - run.startedAt) * 1e6)}`;
  const bugs = run.bugs.length === 0 ? '' : `, with the bug ${run.bugs.join(' and ')} planted in every trial`;
  const text =
    `Plan ${run.plan} of ${run.date}${bugs}; tested ${systemsOf(run).join(', ') || 'nothing'}; ` +
    `commit ${run.commit ?? 'unknown'}; ${took}, budget ` +
    `${formatDuration(run.budgetMs * 1e6)}; exit code ${nightlyExitCodeOf(run)}. To repeat this plan, run this in the tested project:`;
  return `${escapeMarkdown(text)} \`${buildNightlyCommand(run)}\``;
}
