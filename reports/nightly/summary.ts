/**
 * Writes a short Markdown summary of a nightly run for CI: a tally of its items (checks), new and known failures,
 * canaries (known bugs that must be caught) and trends.
 */

import {
  type Fingerprint,
  NIGHTLY_ITEM_KINDS,
  type NightlyItem,
  type NightlyRun,
} from '../../history/store/nightly-run.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { escapeMarkdown } from '../escape.ts';
import { formatDuration } from '../times.ts';
import { capitalize, pluralize, truncate } from '../wording.ts';
import { CANARY_SETTING, NO_CANARY_WARNING } from './canary-warning.ts';
import { buildBisectCommand, describeRange, HOW_TO_BISECT } from './commit-range.ts';
import { describeExpected, describeUnusedExpectations } from './expected.ts';
import {
  buildNightlyCommand,
  describeNightlyRun,
  HOW_TO_REPRODUCE,
  nightlyExitCodeOf,
  nightlyOutcomeOf,
  outcomeOfItem,
  selectCountedItems,
  tallyItems,
} from './outcome.ts';
import type { NightlyPage } from './page-data.ts';
import { describeTestedSystems, systemsOf } from './systems.ts';
import { describeRecurrence, formatTrendValue, type NightlyFailure, type Trend } from './trends.ts';

/** GitHub allows summaries of up to 1 MiB, but nobody reads that much. */
const SUMMARY_CHARS_MAX = 60_000;
const FAILURES_MAX = 40;
const ITEMS_OF_FAILURE_MAX = 5;
const NOT_RUN_MAX = 20;
const TREND_POINTS = 8;

export const SUMMARY_HEAD = '## Ordeal: ';

/** The summary of a run that could not start, or that ended with an error. */
export function renderProblem(problem: string): string {
  const lines = problem
    .split('\n')
    .filter(Boolean)
    .slice(0, 20)
    .map((line) => formatCodeSpan(truncate(line, 1000)));
  return `${SUMMARY_HEAD}NO VERDICT\n\nThe night could not be completed: ${lines.join('\n\n')}\n`;
}

export function renderSummary(page: NightlyPage): string {
  const { night: run } = page;
  const outcome = nightlyOutcomeOf(run);
  const state = run.interrupted ? ' (interrupted)' : run.endedAt === null ? ' so far' : '';
  const tested = describeTestedSystems(run);
  const parts = [
    `${SUMMARY_HEAD}${outcome.toUpperCase()}${state}${tested === null ? '' : ` · ${escapeMarkdown(tested)}`}`,
    escapeMarkdown(describeNightlyRun(run)),
    formatTallyTable(page),
    formatQuotedList('Not covered', page.gaps),
    formatFailures(page),
    formatEarlierFailures('Failed earlier, still open', page.untested),
    formatEarlierFailures('No longer failing', page.gone),
    formatQuotedList('Expected, but not seen', describeUnusedExpectations(run)),
    formatSkippedItems(page),
    formatCanaries(page),
    formatTrends(page),
    formatFooter(page),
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

function formatFailures({ night: run, failures }: NightlyPage): string {
  if (failures.length === 0) return '';
  const lines = ['### What failed'];
  for (const failure of failures.slice(0, FAILURES_MAX)) {
    const { fingerprint, items, memory: recurrence } = failure;
    lines.push(
      '',
      `#### ${formatTitle(fingerprint)}`,
      `${fingerprint.outcome} · ${describeRecurrence(recurrence).replace(/^new/, '**new**')} · \`${fingerprint.id}\``,
      '',
      ...formatFailureContext(run, failure).flatMap((paragraph) => [paragraph, '']),
      ...items.slice(0, ITEMS_OF_FAILURE_MAX).flatMap(formatItemLines),
    );
    if (items.length > ITEMS_OF_FAILURE_MAX) lines.push(`* and ${items.length - ITEMS_OF_FAILURE_MAX} more`);
  }
  if (failures.length > FAILURES_MAX) lines.push('', `… and ${failures.length - FAILURES_MAX} more failures.`);
  const canBisect = failures.some((failure) => buildBisectCommand(run, failure) !== null);
  return [...lines, '', HOW_TO_REPRODUCE, ...(canBisect ? [HOW_TO_BISECT] : [])].join('\n');
}

function formatFailureContext(run: NightlyRun, failure: NightlyFailure): string[] {
  const { expected, aliases, range } = failure;
  const bisect = buildBisectCommand(run, failure);
  return [
    expected && `**${escapeMarkdown(capitalize(describeExpected(expected)))}**`,
    aliases.length === 0 ? null : `Also seen as ${aliases.map(formatCodeSpan).join(', ')}.`,
    range && `It ${escapeMarkdown(describeRange(range))}.${bisect === null ? '' : ' To find the commit:'}`,
    bisect && `    ${escapeInvisible(bisect.replace(/\s+/g, ' '))}`,
  ].filter((paragraph) => paragraph !== null);
}

/** If a fingerprint has a `code`, its title quotes an untrusted message, which must go in a code span. */
function formatTitle({ title, code }: Fingerprint): string {
  return code === undefined ? escapeMarkdown(title) : formatCodeSpan(title);
}

/**
 * Text from nodes and clients goes in a code span. Anywhere else, GitHub would turn "@name" into a mention and an
 * address into a link.
 */
function formatCodeSpan(text: string): string {
  const line = escapeInvisible(text).replace(/\s+/g, ' ');
  const fence = '`'.repeat(1 + Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)));
  return `${fence} ${line} ${fence}`;
}

function formatItemLines(item: NightlyItem): string[] {
  const files = [item.report, item.log, item.nodeFiles].flatMap((file) => (file ? `\`${escapeInvisible(file)}\`` : []));
  const report = files.length === 0 ? '' : ` (${files.join(', ')})`;
  const lines = [`* **${escapeMarkdown(item.id)}**${report}: ${formatCodeSpan(truncate(item.sentence, 500))}`];
  const { again: reproCommand } = item;
  if (reproCommand !== null) lines.push('', `      ${escapeInvisible(reproCommand.replace(/\s+/g, ' '))}`, '');
  return lines;
}

function formatEarlierFailures(title: string, failures: NightlyPage['gone']): string {
  if (failures.length === 0) return '';
  const lines = failures
    .slice(-FAILURES_MAX)
    .map(
      ({ fingerprint, last: lastSeenDate, seenOn: failedRunCount, replay }) =>
        `* ${formatTitle(fingerprint)}: last seen on ${lastSeenDate} (failed on ${pluralize(failedRunCount, 'night')})` +
        (replay === undefined ? '' : `; ${formatCodeSpan(replay)}`),
    );
  return [`### ${title}`, '', ...lines].join('\n');
}

function formatSkippedItems({ night: run }: NightlyPage): string {
  const items = run.items.filter(({ outcome, state }) => outcome === null && state !== 'running');
  if (items.length === 0) return '';
  const lines = items
    .slice(0, NOT_RUN_MAX)
    .map(({ id, sentence }) => `* ${escapeMarkdown(id)}${sentence === '' ? '' : `: ${formatCodeSpan(sentence)}`}`);
  if (items.length > NOT_RUN_MAX) lines.push(`* and ${items.length - NOT_RUN_MAX} more`);
  return ['### Not run', '', ...lines].join('\n');
}

function formatQuotedList(title: string, texts: readonly string[]): string {
  return texts.length === 0 ? '' : [`### ${title}`, '', ...texts.map((text) => `* ${formatCodeSpan(text)}`)].join('\n');
}

function formatCanaries({ night: run }: NightlyPage): string {
  const items = run.items.filter(({ kind }) => kind === 'canary');
  if (items.length === 0) return `### Checks that must fail (canaries)\n\n${NO_CANARY_WARNING} \`${CANARY_SETTING}\``;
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
    `${formatDuration(run.budgetMs * 1e6)}; exit code ${nightlyExitCodeOf(run)}. To repeat this plan, run this in the project where the night ran:`;
  return `${escapeMarkdown(text)} \`${buildNightlyCommand(run)}\``;
}
