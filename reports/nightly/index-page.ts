/** Renders a night's index page. It is one self-contained HTML file that links to the trials' reports. */

import { WORST_FIRST } from '../../history/outcome.ts';
import type { Night, NightItem } from '../../history/store/night-records.ts';
import { pageStyle } from '../browser-bundle.ts';
import { html, type Markup } from '../escape.ts';
import { outcomeBadge } from '../outcome-badge.ts';
import { staticPage } from '../static-page.ts';
import { duration } from '../times.ts';
import { capital, count, plural, shortened } from '../wording.ts';
import type { NightPage } from './night-page.ts';
import {
  exitCodeOfNight,
  outcomeOfItem,
  outcomeOfNight,
  repeatOfNight,
  sentenceOfNight,
  WHERE_TO_REPEAT,
} from './outcome.ts';
import { systemsOf } from './systems.ts';
import { trendPicture } from './trend-picture.ts';
import { describeMemory, failureTitle } from './trends.ts';

/** Maximum rows per table. Failures come first. */
const ROWS_MAX = 3000;
/** How many items a failure lists at first, and how many once the reader expands the list. */
const FIRST_ITEMS = 4;
const ITEMS_MAX = 200;

export function renderIndex(page: NightPage): string {
  const { night } = page;
  const sentence = sentenceOfNight(night);
  const body = html`<a class="skip" href="#trials">Skip to the trials</a>
<main>
${head(night, sentence)}
${failures(page)}
${notRun(night)}
${earlierFailures('untested', 'Failed earlier, not tested again', page.untested)}
${earlierFailures('gone', 'No longer failing', page.gone)}
${items(night, 'canary', 'Checks that must fail (canaries)', 'These test the checker with planted bugs and faulty systems. If it misses one, don’t trust this night’s passes.')}
${items(night, 'trial', 'Trials', 'Each links to its report.')}
${items(night, 'hunt', 'Hunt', 'Random trials, run in the remaining time.')}
${items(night, 'corpus', 'Regressions', 'Failures found earlier. Fixed bugs must stay fixed, and planted bugs must still be caught.')}
${trends(page)}
${again(night)}
</main>`;
  return staticPage(html`${shortened(sentence, 90)} · Ordeal`, pageStyle('night'), body);
}

function head(night: Night, sentence: string): Markup {
  const outcome = outcomeOfNight(night);
  const state = night.interrupted ? 'interrupted' : night.endedAt === null ? 'not ended' : null;
  const item = (name: string, text: string): Markup => html`<div><dt>${name}</dt><dd>${text}</dd></div>`;
  const took = night.endedAt === null ? '–' : duration((night.endedAt - night.startedAt) * 1e6);
  const operations = night.items.reduce((sum, { measures }) => sum + measures.operations, 0);
  const seeds = night.items.reduce((sum, { measures }) => sum + measures.seeds, 0);
  return html`<header class="verdict ${outcome}">
<div class="verdict-line">${outcomeBadge(outcome)}${state === null ? null : html`<span class="shape">${state}</span>`}<span class="brand">Ordeal nightly</span></div>
<h1>${sentence}</h1>
<dl class="facts">${item('Date', night.date)}${item('System', shortened(systemsOf(night).join(', '), 200) || 'none')}${night.commit === null ? null : item('Commit', shortened(night.commit, 20))}${item('Began', `${new Date(night.startedAt).toISOString().slice(0, 19)}Z`)}${item('Took', took)}${item('Budget', duration(night.budgetMs * 1e6))}${item('Operations judged', count(operations))}${item('Seeds', count(seeds))}${item('Plan', night.plan)}${item('Host', shortened(night.host, 40))}${night.bugs.length === 0 ? null : item('Planted in every trial', night.bugs.join(', '))}${item('Exit code', String(exitCodeOfNight(night)))}</dl>
</header>`;
}

function failures({ failures: all }: NightPage): Markup | null {
  if (all.length === 0) return null;
  return html`<section id="failures" aria-labelledby="failures-title"><h2 id="failures-title">What failed</h2><p class="note">${WHERE_TO_REPEAT}</p>${all.map(
    ({ fingerprint, items: having, memory }) =>
      html`<article class="failure ${fingerprint.outcome}"><h3>${capital(failureTitle(fingerprint))}${memory.seenOn === 0 ? html` <span class="fresh">new</span>` : null}</h3>
<p class="note">${outcomeBadge(fingerprint.outcome)} <span>${describeMemory(memory)}</span> <code>${fingerprint.id}</code></p>
<ul>${having.slice(0, FIRST_ITEMS).map(failedItem)}</ul>${
        having.length <= FIRST_ITEMS
          ? null
          : html`<details><summary>${having.length - FIRST_ITEMS} more with this failure</summary><ul>${having.slice(FIRST_ITEMS, ITEMS_MAX).map(failedItem)}</ul></details>`
      }</article>`,
  )}</section>`;
}

function failedItem(item: NightItem): Markup {
  const again =
    item.again === null
      ? null
      : html`<p class="again"><span class="offscreen">Again: </span><code>${item.again}</code></p>`;
  return html`<li><p>${link(item)}${shardOf(item)}: ${shortened(item.sentence, 700)}</p>${again}</li>`;
}

/** Planned items that did not run, each with its reason. */
function notRun(night: Night): Markup | null {
  const all = night.items.filter(({ state }) => state === 'not-run');
  if (all.length === 0) return null;
  return html`<section aria-labelledby="not-run-title"><h2 id="not-run-title">Not run</h2><ul>${all
    .slice(0, ITEMS_MAX)
    .map((item) => html`<li>${link(item)}${shardOf(item)}: ${shortened(item.sentence, 300)}</li>`)}</ul></section>`;
}

function earlierFailures(id: string, title: string, all: NightPage['gone']): Markup | null {
  if (all.length === 0) return null;
  return html`<section aria-labelledby="${id}-title"><h2 id="${id}-title">${title}</h2><ul>${all.map(
    ({ fingerprint, last, seenOn }) =>
      html`<li>${failureTitle(fingerprint)}: seen on ${plural(seenOn, 'night')}, most recently on ${last} <code>${fingerprint.id}</code></li>`,
  )}</ul></section>`;
}

const SECTIONS: { readonly [kind in NightItem['kind']]: string } = {
  canary: 'canaries',
  trial: 'trials',
  hunt: 'hunt',
  corpus: 'regressions',
};

function items(night: Night, kind: NightItem['kind'], title: string, note: string): Markup | null {
  const all = night.items.filter((item) => item.kind === kind);
  if (all.length === 0) return null;
  const rank = (item: NightItem): number => WORST_FIRST.indexOf(outcomeOfItem(item));
  const sorted = [...all].sort((a, b) => rank(a) - rank(b));
  const columns = COLUMNS.filter(({ of }) => all.some((item) => of(item) !== null));
  return html`<section id="${SECTIONS[kind]}" aria-labelledby="${kind}-title"><h2 id="${kind}-title">${title} <span class="count">${all.length}</span></h2><p class="note">${note}</p>
<div class="scroll" tabindex="0" role="region" aria-label="${title} as a table"><table class="items"><thead><tr><th scope="col">outcome</th><th scope="col">what</th>${columns.map(({ name }) => html`<th scope="col" class="n">${name}</th>`)}</tr></thead><tbody>${sorted
    .slice(0, ROWS_MAX)
    .map(
      (item) =>
        html`<tr><td>${sign(item)}</td><th scope="row">${link(item)}${shardOf(item)}${
          item.outcome === 'pass' && kind === 'trial'
            ? null
            : html`<span class="said">${shortened(item.sentence, 260)}</span>`
        }</th>${columns.map(({ of }) => html`<td class="n">${of(item) ?? '–'}</td>`)}</tr>`,
    )}</tbody></table></div>${sorted.length > ROWS_MAX ? html`<p>and ${count(sorted.length - ROWS_MAX)} more, all in result.json</p>` : null}</section>`;
}

interface Column {
  readonly name: string;
  readonly of: (item: NightItem) => string | null;
}

const some = (value: number | null, written: (value: number) => string): string | null =>
  value === null ? null : written(value);

const COLUMNS: readonly Column[] = [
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
function sign(item: NightItem): Markup {
  if (item.outcome === null)
    return html`<span class="waiting">${item.state === 'running' ? 'running' : 'not run'}</span>`;
  return html`<span class="sign ${item.outcome}">${outcomeBadge(item.outcome)}</span>`;
}

function link(item: NightItem): Markup {
  const name = item.id.replace(/^(trial|canary|corpus)\//, '');
  return item.report === null ? html`<span>${name}</span>` : html`<a href="${encodeURI(item.report)}">${name}</a>`;
}

function shardOf({ shard }: NightItem): string {
  return shard === null ? '' : ` (shard ${shard})`;
}

function trends({ trends: all }: NightPage): Markup | null {
  if ((all[0]?.points.length ?? 0) < 2) return null;
  return html`<section id="trends" aria-labelledby="trends-title"><h2 id="trends-title">Trends</h2><div class="trends">${all.map(trendPicture)}</div></section>`;
}

function again(night: Night): Markup {
  return html`<section aria-labelledby="again-title"><h2 id="again-title">Run this night again</h2><p><code>${repeatOfNight(night)}</code></p><p>Run this in the project where the night ran${night.commit === null ? '' : ', at the commit above'}. Simulated trials repeat exactly. Trials on real processes get the same faults at the same times but can end differently.</p></section>`;
}
