/** Writes a short Markdown summary of a night for CI. It covers new and known failures, canaries and trends. */

import {
  type Fingerprint,
  NIGHTLY_ITEM_KINDS,
  type NightlyItem,
  type NightlyRun,
} from '../../history/store/nightly-run.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';
import { escapeMarkdown } from '../escape.ts';
import { duration } from '../times.ts';
import { capital, plural, shortened } from '../wording.ts';
import { CANARY_SETTING, NO_CANARY } from './canary-warning.ts';
import { bisectCommand, describeRange, HOW_TO_BISECT } from './commit-range.ts';
import { describeExpected, unusedExpectations } from './expected.ts';
import type { NightPage } from './night-page.ts';
import {
  countedItems,
  exitCodeOfNight,
  outcomeOfItem,
  outcomeOfNight,
  repeatOfNight,
  sentenceOfNight,
  tallyOf,
  WHERE_TO_REPEAT,
} from './outcome.ts';
import { systemsOf, testedInNight } from './systems.ts';
import { describeMemory, type NightFailure, type Trend, trendValue } from './trends.ts';

/** GitHub allows summaries of up to 1 MiB, but nobody reads that much. */
const SUMMARY_CHARS_MAX = 60_000;
const FAILURES_MAX = 40;
const ITEMS_OF_FAILURE_MAX = 5;
const NOT_RUN_MAX = 20;
const TREND_POINTS = 8;

export const SUMMARY_HEAD = '## Ordeal: ';

/** The summary of a night that was refused, or that an error ended. */
export function renderProblem(problem: string): string {
  const lines = problem
    .split('\n')
    .filter(Boolean)
    .slice(0, 20)
    .map((line) => codeSpan(shortened(line, 1000)));
  return `${SUMMARY_HEAD}NO VERDICT\n\nThe night could not be completed: ${lines.join('\n\n')}\n`;
}

export function renderSummary(page: NightPage): string {
  const { night } = page;
  const outcome = outcomeOfNight(night);
  const state = night.interrupted ? ' (interrupted)' : night.endedAt === null ? ' so far' : '';
  const tested = testedInNight(night);
  const parts = [
    `${SUMMARY_HEAD}${outcome.toUpperCase()}${state}${tested === null ? '' : ` · ${escapeMarkdown(tested)}`}`,
    escapeMarkdown(sentenceOfNight(night)),
    tallyTable(page),
    quotedList('Not covered', page.gaps),
    failures(page),
    earlierFailures('Failed earlier, still open', page.untested),
    earlierFailures('No longer failing', page.gone),
    quotedList('Expected, but not seen', unusedExpectations(night)),
    notRun(page),
    canaries(page),
    trends(page),
    foot(page),
  ];
  const text = `${parts.filter((part) => part !== '').join('\n\n')}\n`;
  if (text.length <= SUMMARY_CHARS_MAX) return text;
  const cut = text.slice(0, text.lastIndexOf('\n', SUMMARY_CHARS_MAX));
  return `${cut}\n\n… cut off here; \`index.html\` has everything.\n`;
}

function tallyTable({ night }: NightPage): string {
  const rows = NIGHTLY_ITEM_KINDS.flatMap((kind) => {
    const items = countedItems(night.items).filter((item) => item.kind === kind);
    if (items.length === 0) return [];
    const tally = tallyOf(items);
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

function failures({ night, failures: all }: NightPage): string {
  if (all.length === 0) return '';
  const lines = ['### What failed'];
  for (const failure of all.slice(0, FAILURES_MAX)) {
    const { fingerprint, items, memory } = failure;
    lines.push(
      '',
      `#### ${titleOf(fingerprint)}`,
      `${fingerprint.outcome} · ${describeMemory(memory).replace(/^new/, '**new**')} · \`${fingerprint.id}\``,
      '',
      ...background(night, failure).flatMap((paragraph) => [paragraph, '']),
      ...items.slice(0, ITEMS_OF_FAILURE_MAX).flatMap(itemLines),
    );
    if (items.length > ITEMS_OF_FAILURE_MAX) lines.push(`* and ${items.length - ITEMS_OF_FAILURE_MAX} more`);
  }
  if (all.length > FAILURES_MAX) lines.push('', `… and ${all.length - FAILURES_MAX} more failures.`);
  const bisects = all.some((failure) => bisectCommand(night, failure) !== null);
  return [...lines, '', WHERE_TO_REPEAT, ...(bisects ? [HOW_TO_BISECT] : [])].join('\n');
}

function background(night: NightlyRun, failure: NightFailure): string[] {
  const { expected, aliases, range } = failure;
  const bisect = bisectCommand(night, failure);
  return [
    expected && `**${escapeMarkdown(capital(describeExpected(expected)))}**`,
    aliases.length === 0 ? null : `Also seen as ${aliases.map(codeSpan).join(', ')}.`,
    range && `It ${escapeMarkdown(describeRange(range))}.${bisect === null ? '' : ' To find the commit:'}`,
    bisect && `    ${escapeInvisible(bisect.replace(/\s+/g, ' '))}`,
  ].filter((paragraph) => paragraph !== null);
}

/** A title with a code quotes a message. */
function titleOf({ title, code }: Fingerprint): string {
  return code === undefined ? escapeMarkdown(title) : codeSpan(title);
}

/**
 * Text from nodes and clients goes in a code span. Anywhere else, GitHub would turn "@name" into a mention and an
 * address into a link.
 */
function codeSpan(text: string): string {
  const line = escapeInvisible(text).replace(/\s+/g, ' ');
  const fence = '`'.repeat(1 + Math.max(0, ...(line.match(/`+/g) ?? []).map(({ length }) => length)));
  return `${fence} ${line} ${fence}`;
}

function itemLines(item: NightlyItem): string[] {
  const files = [item.report, item.log, item.nodeFiles].flatMap((file) => (file ? `\`${escapeInvisible(file)}\`` : []));
  const report = files.length === 0 ? '' : ` (${files.join(', ')})`;
  const lines = [`* **${escapeMarkdown(item.id)}**${report}: ${codeSpan(shortened(item.sentence, 500))}`];
  if (item.again !== null) lines.push('', `      ${escapeInvisible(item.again.replace(/\s+/g, ' '))}`, '');
  return lines;
}

function earlierFailures(title: string, all: NightPage['gone']): string {
  if (all.length === 0) return '';
  const lines = all
    .slice(-FAILURES_MAX)
    .map(
      ({ fingerprint, last, seenOn, replay }) =>
        `* ${titleOf(fingerprint)}: last seen on ${last} (failed on ${plural(seenOn, 'night')})` +
        (replay === undefined ? '' : `; ${codeSpan(replay)}`),
    );
  return [`### ${title}`, '', ...lines].join('\n');
}

function notRun({ night }: NightPage): string {
  const items = night.items.filter(({ outcome, state }) => outcome === null && state !== 'running');
  if (items.length === 0) return '';
  const lines = items
    .slice(0, NOT_RUN_MAX)
    .map(({ id, sentence }) => `* ${escapeMarkdown(id)}${sentence === '' ? '' : `: ${codeSpan(sentence)}`}`);
  if (items.length > NOT_RUN_MAX) lines.push(`* and ${items.length - NOT_RUN_MAX} more`);
  return ['### Not run', '', ...lines].join('\n');
}

function quotedList(title: string, texts: readonly string[]): string {
  return texts.length === 0 ? '' : [`### ${title}`, '', ...texts.map((text) => `* ${codeSpan(text)}`)].join('\n');
}

function canaries({ night }: NightPage): string {
  const items = night.items.filter(({ kind }) => kind === 'canary');
  if (items.length === 0) return `### Checks that must fail (canaries)\n\n${NO_CANARY} \`${CANARY_SETTING}\``;
  const lines = items.map((item) => {
    const mark = outcomeOfItem(item) === 'pass' ? 'caught' : `**${item.outcome ?? 'not run'}**`;
    const shard = item.shard === null ? '' : ` (shard ${item.shard})`;
    return `| ${escapeMarkdown(item.id.replace(/^canary\//, ''))}${shard} | ${mark} | ${trendValue('ms', item.measures.detectedMs)} |`;
  });
  return [
    '### Checks that must fail (canaries)',
    '',
    '| canary | result | caught after |',
    '|---|---|---:|',
    ...lines,
  ].join('\n');
}

function trends({ strip, trends: all }: NightPage): string {
  const nights = strip.slice(-TREND_POINTS);
  if (nights.length < 2) return '';
  const row = (trend: Trend): string =>
    `| ${escapeMarkdown(trend.name)} | ${trend.points
      .slice(-TREND_POINTS)
      .map(({ value }) => trendValue(trend.unit, value))
      .join(' | ')} |`;
  return [
    '### Trends',
    '',
    `| | ${nights.map(({ night }) => night.slice(5)).join(' | ')} |`,
    `|---|${'---:|'.repeat(nights.length)}`,
    `| outcome | ${nights.map(({ outcome }) => (outcome === 'pass' ? outcome : `**${outcome}**`)).join(' | ')} |`,
    `| distinct failures | ${nights.map(({ failures }) => failures).join(' | ')} |`,
    ...all.map(row),
  ].join('\n');
}

function foot({ night }: NightPage): string {
  const took = night.endedAt === null ? 'not ended' : `took ${duration((night.endedAt - night.startedAt) * 1e6)}`;
  const bugs = night.bugs.length === 0 ? '' : `, with the bug ${night.bugs.join(' and ')} planted in every trial`;
  const text =
    `Plan ${night.plan} of ${night.date}${bugs}; tested ${systemsOf(night).join(', ') || 'nothing'}; ` +
    `commit ${night.commit ?? 'unknown'}; ${took}, budget ` +
    `${duration(night.budgetMs * 1e6)}; exit code ${exitCodeOfNight(night)}. To repeat this plan, run this in the project where the night ran:`;
  return `${escapeMarkdown(text)} \`${repeatOfNight(night)}\``;
}
