/**
 * Writes a nightly run's Markdown summary for CI: the verdict, what was not tested, and each failure with its command.
 * Everything else is folded.
 */

import { rankGaps } from '../../history/gaps/gap.ts';
import { NIGHTLY_ITEM_KINDS, type NightlyItem } from '../../history/store/nightly-run.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { truncate } from '../../runtime/text.ts';
import { escapeMarkdown } from '../escape.ts';
import { describeGap } from '../gaps.ts';
import { formatDuration } from '../times.ts';
import { capitalize } from '../wording.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { describeSkippedItems, listAllGaps, listNightlyNotes } from './notes.ts';
import {
  buildNightlyCommand,
  HOW_TO_REPRODUCE,
  nightlyExitCodeOf,
  nightlyOutcomeOf,
  outcomeOfItem,
  selectCountedItems,
  tallyItems,
} from './outcome.ts';
import {
  type FailureOutline,
  type GroupOutline,
  listCommitLines,
  outlineFailure,
  outlineFailureGroups,
} from './outline.ts';
import type { NightlyPage } from './page-data.ts';
import { formatNightlyHeadline } from './sentence.ts';
import { systemsOf } from './systems.ts';
import { formatTrendValue, type Trend } from './trends.ts';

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
  const { run } = page;
  const failures = page.failures.map((failure) => outlineFailure(failure, out));
  const progress = run.interrupted ? ' (interrupted)' : run.endedAt === null ? ' so far' : '';
  const notes = listNightlyNotes(page);
  const { shown, rest } = rankGaps(listAllGaps(page));
  const unexpected = failures.filter(({ state }) => state !== 'expected');
  const parts = [
    `${SUMMARY_HEAD}${nightlyOutcomeOf(run).toUpperCase()}${progress}`,
    escapeMarkdown(formatNightlyHeadline(run)),
    ...formatGroups(outlineFailureGroups(page, out)),
    unexpected.some(({ sightings }) => sightings.some(({ item }) => item.bundle !== null))
      ? `Run the commands in the project, with these results in ${formatCodeSpan(out)}.`
      : '',
    ...notes.map(({ label, line }) => formatLabelled(label, line)),
    shown.length === 0 ? '' : formatLabelled('not tested', shown.map(describeGap).join(' ')),
    ...fold('All results', [
      formatTallyTable(page),
      ...formatFailures(failures.filter(({ state }) => state === 'expected')),
      ...notes.map(({ label, details }) => formatQuotedList(capitalize(label), details)),
      formatQuotedList('Also not tested', [...rest.map(describeGap), ...describeSkippedItems(run)]),
      formatCanaries(page),
      formatTrends(page),
      failures.length === 0 ? '' : HOW_TO_REPRODUCE,
      formatFooter(page),
    ]),
  ];
  const text = `${parts.filter((part) => part !== '').join('\n\n')}\n`;
  if (text.length <= SUMMARY_CHARS_MAX) return text;
  const cut = text.slice(0, text.lastIndexOf('\n', SUMMARY_CHARS_MAX));
  return `${cut}\n\n… cut off here; \`index.html\` has everything.\n`;
}

function formatTallyTable({ run }: NightlyPage): string {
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

function formatGroups(groups: readonly GroupOutline[]): string[] {
  const paragraphs = groups.slice(0, FAILURES_MAX).flatMap((group) => {
    const { heading, bisect, failures } = group;
    return [
      heading === null ? '' : `### ${heading}`,
      listCommitLines(group)
        .map((line) => `* ${formatCodeSpan(line)}`)
        .join('\n'),
      ...(bisect === null ? [] : ['To find the commit:', formatCodeLine(bisect)]),
      ...formatFailures(failures, bisect !== null),
    ];
  });
  return [...paragraphs, describeRest(groups.slice(FAILURES_MAX).flatMap(({ failures }) => failures))];
}

const formatFailures = (failures: readonly FailureOutline[], foldsRepro = false): string[] => [
  ...failures.slice(0, FAILURES_MAX).flatMap((failure) => formatFailure(failure, foldsRepro)),
  describeRest(failures.slice(FAILURES_MAX)),
];

const describeRest = ({ length }: readonly FailureOutline[]): string =>
  length === 0 ? '' : `… and ${length} more failures.`;

function formatFailure(outline: FailureOutline, foldsRepro: boolean): string[] {
  const { id, name, place, state, headline, whyOpen, expectation, repro, steps, details, sightings } = outline;
  const command = repro === null ? '' : formatCodeLine(repro);
  return [
    `#### ${escapeMarkdown(`${name} in ${place}`)} · ${state} · \`${id}\``,
    formatCodeSpan(headline),
    whyOpen === null ? '' : formatLabelled('still open', whyOpen),
    expectation === null ? '' : `**${escapeMarkdown(capitalize(expectation))}**`,
    foldsRepro ? '' : command,
    ...(steps.length === 0 ? [] : fold('Script', [steps.map(formatCodeLine).join('\n')])),
    ...fold('Details', [
      ...details.map(([label, text]) => formatLabelled(label, text)),
      foldsRepro ? command : '',
      ...sightings.slice(0, ITEMS_OF_FAILURE_MAX).map(({ item, sentence }) => formatItem(item, sentence)),
      sightings.length > ITEMS_OF_FAILURE_MAX ? `* and ${sightings.length - ITEMS_OF_FAILURE_MAX} more` : '',
    ]),
  ];
}

const formatLabelled = (label: string, text: string): string => `**${capitalize(label)}:** ${formatCodeSpan(text)}`;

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

function formatItem(item: NightlyItem, sentence: string | null): string {
  const files = [item.report, item.bundle, item.log, item.nodeFiles].flatMap((file) =>
    file ? `\`${escapeInvisible(file)}\`` : [],
  );
  const report = files.length === 0 ? '' : ` (${files.join(', ')})`;
  const quote = sentence === null ? '' : `: ${formatCodeSpan(truncate(sentence, 1000))}`;
  return `* **${escapeMarkdown(item.id)}**${report}${quote}`;
}

function formatQuotedList(title: string, texts: readonly string[]): string {
  return texts.length === 0 ? '' : [`### ${title}`, '', ...texts.map((text) => `* ${formatCodeSpan(text)}`)].join('\n');
}

function formatCanaries({ run }: NightlyPage): string {
  const items = run.items.filter(({ kind }) => kind === 'canary');
  if (items.length === 0) return '';
  const lines = items.map((item) => {
    const result = outcomeOfItem(item) === 'pass' ? 'caught' : `**${item.outcome ?? 'not run'}**`;
    const shard = item.shard === null ? '' : ` (shard ${item.shard})`;
    return `| ${escapeMarkdown(item.id.replace(/^canary\//, ''))}${shard} | ${result} | ${formatTrendValue('ms', item.measures.detectedMs)} |`;
  });
  return [
    '### Items that must fail (canaries)',
    '',
    '| canary | result | caught after |',
    '|---|---|---:|',
    ...lines,
  ].join('\n');
}

function formatTrends({ recentOutcomes, trends }: NightlyPage): string {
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

function formatFooter({ run }: NightlyPage): string {
  const took = run.endedAt === null ? 'not ended' : `took ${formatDuration((run.endedAt - run.startedAt) * 1e6)}`;
  const bugs = run.bugs.length === 0 ? '' : `, with the bug ${run.bugs.join(' and ')} planted in every trial`;
  const text =
    `Plan ${run.plan} of ${run.date}${bugs}; tested ${systemsOf(run).join(', ') || 'nothing'}; ` +
    `commit ${run.commit ?? 'unknown'}; ${took}, budget ` +
    `${formatDuration(run.budgetMs * 1e6)}; exit code ${nightlyExitCodeOf(run)}. To repeat this plan, run this in the tested project:`;
  return `${escapeMarkdown(text)} \`${buildNightlyCommand(run)}\``;
}
