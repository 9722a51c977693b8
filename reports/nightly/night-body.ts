/**
 * The content of a night's page, for its index file and for the service: the verdict, then what failed, then everything
 * that ran.
 */

import { WORST_FIRST } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { outcomeBadge } from '../outcome-badge.ts';
import { command, facts, folded, list, paragraph, section, table } from '../parts.ts';
import { systemLabel, withTested } from '../tested-system.ts';
import { duration } from '../times.ts';
import { capital, count, plural, shortened } from '../wording.ts';
import { canaryWarning } from './canary-warning.ts';
import { bisectCommand, describeRange, HOW_TO_BISECT } from './commit-range.ts';
import { describeExpected, unusedExpectations } from './expected.ts';
import type { NightPage } from './night-page.ts';
import {
  exitCodeOfNight,
  outcomeOfItem,
  outcomeOfNight,
  repeatOfNight,
  sentencesOfNight,
  WHERE_TO_REPEAT,
} from './outcome.ts';
import { nightStrip } from './strip.ts';
import { systemsOf, testedInNight } from './systems.ts';
import { trendPicture } from './trend-picture.ts';
import { describeMemory, failureTitle, type GoneFailure, type NightFailure } from './trends.ts';

/** What depends on where the page is read. Each is null if the reader cannot reach it. */
export interface NightLinks {
  /** The address of an item's report. */
  report(item: NightlyItem): string | null;
  /** The address of a file among the night's results. */
  file?(path: string): string;
  /** How to run a failed item again. */
  again(item: NightlyItem): Markup | null;
  /** The address of a night's page. */
  night(id: string): string | null;
}

/** Maximum rows per table. Failures come first. */
const ROWS_MAX = 3000;
/** How many items a list holds. */
const ITEMS_MAX = 200;

const KINDS = [
  { kind: 'replay', id: 'replays', title: 'Replays that failed', note: 'The trials of earlier failures, run again.' },
  {
    kind: 'canary',
    id: 'canaries',
    title: 'Checks that must fail (canaries)',
    note: 'These test the checker with planted bugs and faulty systems. If it misses one, don’t trust this night’s passes.',
  },
  { kind: 'trial', id: 'trials', title: 'Trials', note: '' },
  { kind: 'hunt', id: 'hunt', title: 'Hunt', note: 'Random trials, run in the remaining time.' },
  {
    kind: 'corpus',
    id: 'regressions',
    title: 'Regressions',
    note: 'Failures found earlier. Fixed bugs must stay fixed, and planted bugs must still be caught.',
  },
] as const;

export function nightBody(page: NightPage, links: NightLinks): Markup {
  const { night } = page;
  return html`${head(page)}
${failures(page, links)}
${notRun(night)}
${earlierFailures(page)}
${section('Expected, but not seen', list(unusedExpectations(night)))}
${trends(page, links)}
${KINDS.map((kind) => itemTable(night, kind, links))}
${about(night)}`;
}

function head({ night, gaps }: NightPage): Markup {
  const outcome = outcomeOfNight(night);
  const state = night.interrupted ? 'interrupted' : night.endedAt === null ? 'not ended' : null;
  const names = systemsOf(night).map((one) =>
    systemLabel(one, night.items.findLast(({ system }) => system === one)?.systemName),
  );
  const tested = facts(
    [
      ['System', shortened(names.join(', '), 200) || 'none'],
      ['Commit', night.commit && shortened(night.commit, 20)],
      ['Planted in every trial', night.bugs.join(', ')],
    ],
    'facts',
  );
  const notCovered = gaps.length === 0 ? null : html`<div class="not-covered"><b>Not covered</b>${list(gaps)}</div>`;
  const [result, ...extent] = sentencesOfNight(night);
  return html`<header class="verdict ${outcome}">
<div class="verdict-line">${outcomeBadge(outcome)}${state && html`<span class="shape">${state}</span>`}<span class="brand">Ordeal nightly</span></div>
<h1>${withTested(result, testedInNight(night))}</h1>
${paragraph(extent, 'circumstances')}${notCovered}${canaryWarning(night)}${tested}
</header>`;
}

function failures({ night, failures: all }: NightPage, links: NightLinks): Markup | null {
  if (all.length === 0) return null;
  const where = folded('Where to run these commands', paragraph(WHERE_TO_REPEAT));
  return section('What failed', [all.map((one) => failure(night, one, links)), where], 'failures');
}

function failure(night: NightlyRun, one: NightFailure, links: NightLinks): Markup {
  const { fingerprint, items, memory, expected, aliases } = one;
  const { id, outcome } = fingerprint;
  const [first = null, ...others] = items
    .slice(0, ITEMS_MAX)
    .map((item) => [
      paragraph([nameOf(item, links.report(item)), ': ', shortened(item.sentence, 700)]),
      filesOf(item, links),
      links.again(item),
    ]);
  return html`<article class="failure ${outcome}" id="failure-${id}">
<h3>${capital(failureTitle(fingerprint))}${memory.seenOn === 0 ? html` <span class="fresh">new</span>` : null}</h3>
<p class="note">${outcomeBadge(outcome)} <span>${describeMemory(memory)}</span> <code>${id}</code></p>
${expected && paragraph(html`<b>${capital(describeExpected(expected))}</b>`)}
${aliases.length === 0 ? null : paragraph(`Also seen as: ${aliases.join('; ')}`, 'note')}
${first}${commits(night, one)}${folded(`${count(items.length - 1)} more with this failure`, list(others))}</article>`;
}

function filesOf({ log, nodeFiles, original }: NightlyItem, { file }: NightLinks): Markup | null {
  const named = Object.entries({ 'Whole log': log, 'Nodes’ files': nodeFiles, 'Report before shrinking': original });
  const links = named.map(([name, path]) => (path && file ? html`<a href="${file(path)}">${name}</a>` : null));
  return paragraph(links, 'note');
}

function commits(night: NightlyRun, one: NightFailure): Content {
  if (one.range === null) return null;
  const bisect = bisectCommand(night, one);
  const search = bisect && [command(bisect, `bisect ${one.fingerprint.id}`), paragraph(HOW_TO_BISECT, 'note')];
  return [paragraph(`It ${describeRange(one.range)}.${bisect === null ? '' : ' To find the commit:'}`), search];
}

/** Planned items that did not run, each with its reason. */
export function notRun({ items }: Pick<NightlyRun, 'items'>, max = ITEMS_MAX): Markup | null {
  const all = items.filter(({ state }) => state === 'not-run');
  const lines = all
    .slice(0, max)
    .map((item) => [nameOf(item, null), ': ', shortened(item.sentence.replace(/^not run: /, ''), 300)]);
  return section('Not run', list([...lines, all.length > max ? `and ${count(all.length - max)} more` : null]));
}

export function earlierFailures({ untested, gone }: Pick<NightPage, 'untested' | 'gone'>): Content {
  const line = ({ fingerprint, last, seenOn, replay }: GoneFailure): Content => [
    `${shortened(failureTitle(fingerprint), 300)}: seen on ${plural(seenOn, 'night')}, most recently on ${last} `,
    html`<code>${fingerprint.id}</code>`,
    replay === undefined ? null : html`<br>${capital(replay)}.`,
  ];
  return [
    section('Failed earlier, still open', list(untested.map(line))),
    section('No longer failing', list(gone.map(line))),
  ];
}

function trends({ strip, trends: all }: NightPage, links: NightLinks): Markup | null {
  if (strip.length < 2) return null;
  const measured = all.filter(({ points }) => points.some(({ value }) => value !== null));
  return section(
    'Trends',
    [nightStrip(strip, links.night), html`<div class="trends">${measured.map(trendPicture)}</div>`],
    'trends',
  );
}

function itemTable(
  night: NightlyRun,
  { kind, id, title, note }: (typeof KINDS)[number],
  links: NightLinks,
): Markup | null {
  const all = night.items.filter((item) => item.kind === kind);
  if (all.length === 0) return null;
  const rank = (item: NightlyItem): number => WORST_FIRST.indexOf(outcomeOfItem(item));
  const measures = MEASURES.filter(({ of }) => all.some((item) => of(item) !== null));
  const rows = all
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, ROWS_MAX)
    .map((item) => [
      sign(item),
      [nameOf(item, links.report(item)), said(item)],
      ...measures.map(({ of }) => of(item) ?? '–'),
    ]);
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'what', kind: 'head' },
    ...measures.map(({ name }) => ({ title: name, kind: 'number' }) as const),
  ] as const;
  const body = [
    paragraph(note, 'note'),
    html`<div class="items">${table(`${title} as a table`, columns, rows)}</div>`,
    all.length > ROWS_MAX ? paragraph(`and ${count(all.length - ROWS_MAX)} more, all in result.json`) : null,
  ];
  return section(html`${title} <span class="count">${all.length}</span>`, body, id);
}

/** A row only names a failure, whose sentence stands further up. */
function said({ fingerprint, state, kind, outcome, sentence }: NightlyItem): Markup | null {
  if (fingerprint !== null)
    return html`<span class="said"><a href="#failure-${fingerprint.id}">${shortened(capital(failureTitle(fingerprint)), 60)}</a></span>`;
  if (state !== 'done' || (outcome === 'pass' && kind === 'trial')) return null;
  return html`<span class="said">${shortened(sentence, kind === 'hunt' ? 1500 : 260)}</span>`;
}

interface Measure {
  readonly name: string;
  readonly of: (item: NightlyItem) => string | null;
}

const some = (value: number | null, written: (value: number) => string): string | null =>
  value === null ? null : written(value);

const MEASURES: readonly Measure[] = [
  { name: 'operations', of: ({ measures }) => (measures.operations === 0 ? null : count(measures.operations)) },
  {
    name: 'faults with effect',
    of: ({ measures }) => (measures.faults === 0 ? null : `${measures.faultsBit} of ${measures.faults}`),
  },
  { name: 'p50', of: ({ measures }) => some(measures.p50Ns, duration) },
  { name: 'p99', of: ({ measures }) => some(measures.p99Ns, duration) },
  { name: 'recovery', of: ({ measures }) => some(measures.recoveryNs, duration) },
  { name: 'checker', of: ({ measures }) => some(measures.checkMs, (ms) => duration(ms * 1e6)) },
  {
    name: 'seeds',
    of: ({ measures, kind }) => (measures.seeds === 0 || kind === 'trial' ? null : count(measures.seeds)),
  },
  { name: 'caught after', of: ({ measures }) => some(measures.detectedMs, (ms) => duration(ms * 1e6)) },
  { name: 'took', of: ({ wallMs }) => some(wallMs, (ms) => duration(ms * 1e6)) },
];

/** The item's outcome as a coloured icon and word. */
function sign(item: NightlyItem): Markup {
  if (item.outcome === null)
    return html`<span class="waiting">${item.state === 'running' ? 'running' : 'not run'}</span>`;
  return html`<span class="sign ${item.outcome}">${outcomeBadge(item.outcome)}</span>`;
}

function nameOf({ id, shard }: NightlyItem, address: string | null): Content {
  const name = id.replace(/^(trial|canary|corpus)\//, '');
  return [address === null ? name : html`<a href="${address}">${name}</a>`, shard === null ? '' : ` (shard ${shard})`];
}

function about(night: NightlyRun): Markup | null {
  const total = (name: 'operations' | 'seeds'): string =>
    count(night.items.reduce((sum, { measures }) => sum + measures[name], 0));
  const where = `To run this night again, type this in the project where it ran${night.commit === null ? '' : ', at the same commit'}:`;
  return section('About this night', [
    facts(
      [
        ['Began', `${new Date(night.startedAt).toISOString().slice(0, 19)}Z`],
        ['Took', night.endedAt && duration((night.endedAt - night.startedAt) * 1e6)],
        ['Budget', duration(night.budgetMs * 1e6)],
        ['Operations judged', total('operations')],
        ['Seeds', total('seeds')],
        ['Plan', night.plan],
        ['Host', shortened(night.host, 40)],
        ['Exit code', exitCodeOfNight(night)],
      ],
      'facts',
    ),
    paragraph(where),
    command(repeatOfNight(night), 'run this night again'),
    paragraph(
      'Simulated trials repeat exactly. Trials on real processes get the same faults at the same times but can end differently.',
      'note',
    ),
  ]);
}
