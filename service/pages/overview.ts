/** The first page: what needs attention, what is running, and how the numbers change from night to night. */

import type { Night, NightItem } from '../../history/store/night-records.ts';
import { html, type Markup, scriptJson } from '../../reports/escape.ts';
import { sentenceOfNight } from '../../reports/nightly/outcome.ts';
import { trendValue } from '../../reports/nightly/summary.ts';
import { nightsLike, systemsOf } from '../../reports/nightly/systems.ts';
import {
  describeMemory,
  failuresOf,
  failureTitle,
  type GoneFailure,
  goneSince,
  type Trend,
  trendsOf,
  untestedSince,
} from '../../reports/nightly/trends.ts';
import { table } from '../../reports/parts.ts';
import { count, plural, shortened } from '../../reports/wording.ts';
import { ageOf } from '../badge.ts';
import { type Standing, standingOf, standingsOf } from '../standing.ts';
import type { TrialService } from '../trial-service.ts';
import { outcome, type Page, trialLink, trialTable } from './layout.ts';
import { jobTable } from './queue.ts';

const LATEST = 8;
const NOT_RUN_MAX = 10;

export function overviewPage(trialService: TrialService): Page {
  const { nights, jobs, listing } = trialService.parts;
  const all = nights.all();
  const running = jobs.in('running');
  const waiting = jobs.count('waiting');
  const latest = listing.page({}, LATEST);
  const going = all.at(-1);
  const standings = standingsOf(trialService);
  const worst = standingOf(standings);
  const shown = all.find(({ id }) => id === worst.name);
  const current = all.filter(({ id }) => standings.some(({ name }) => name === id));
  const body = html`${standing(worst, shown)}
${standings.length < 2 ? null : systemTable(standings)}
${attention(trialService, current, all)}
<section><h2>Now</h2>${going?.endedAt === null && !going.interrupted ? html`<p>${sentenceOfNight(going)}</p>` : null}${running.length === 0 ? html`<p>Nothing is running${waiting === 0 ? '' : `, ${plural(waiting, 'job')} waiting`}. <a href="/start">Start a trial</a></p>` : html`${jobTable(running)}${waiting === 0 ? null : html`<p><a href="/queue">${plural(waiting, 'job')} waiting</a></p>`}`}</section>
<section><h2>Latest trials</h2>${latest.total === 0 ? html`<p>None yet: <a href="/start">start one</a>, or run <code>npx ordeal run</code>.</p>` : html`${trialTable(latest.trials, 'Latest trials')}<p><a href="/trials">All trials (${latest.total})</a></p>`}</section>
${trends(trendsOf(shown === undefined ? all : nightsLike(shown, all)), shown)}`;
  return { title: 'Overview', under: '/', body };
}

function systemTable(standings: readonly Standing[]): Markup {
  const rows = standings.map(({ system, what, outcome: of, at, name }) => [
    outcome(of, ''),
    system ?? '–',
    what === 'trial' && name !== null ? trialLink(name) : `night of ${name}`,
    at === null ? '–' : ageOf(Date.now() - at),
  ]);
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'system', kind: 'head' },
    'last tested',
    'when',
  ] as const;
  return html`<section><h2>Systems</h2>${table('Standing of each system', columns, rows)}</section>`;
}

function standing({ system, outcome: of, at, name }: Standing, night: Night | undefined): Markup {
  const ago = at === null ? '' : ageOf(Date.now() - at);
  const commit = night === undefined || night.commit === null ? null : html`, commit <code>${night.commit}</code>`;
  const told =
    night !== undefined
      ? html`<h1>${sentenceOfNight(night)}</h1><p class="note">Ended ${ago}${system === null ? '' : `, system ${system}`}${commit}</p>`
      : name === null
        ? html`<h1>No result yet from a run without planted bugs.</h1>`
        : html`<h1>Latest trial without a planted bug: ${trialLink(name)}, ${ago}</h1><p class="note">System ${system}</p>`;
  return html`<header class="verdict ${of ?? 'none'}"><div class="verdict-line">${outcome(of, 'no result')}</div>${told}</header>`;
}

/** Lists the failures of each system's latest night. Also lists the items that were skipped, and why. */
function attention(trialService: TrialService, current: readonly Night[], nights: readonly Night[]): Markup {
  const all = current.flatMap(({ items }) => items);
  const failures = current.flatMap((night) => failuresOf(night, nights));
  const left = all.filter(({ state }) => state === 'not-run');
  const gone = current.flatMap((night) => goneSince(night, nights));
  const untested = current.flatMap((night) => untestedSince(night, nights));
  // The night's trials may be in a different store.
  const trialOf = (items: readonly NightItem[]): string | null =>
    items.find(({ trial }) => trial !== null && trialService.parts.listing.line(trial) !== null)?.trial ?? null;
  const rows = failures.map(({ fingerprint, items, memory }) => {
    const trial = trialOf(items);
    return [
      outcome(fingerprint.outcome, ''),
      html`${shortened(failureTitle(fingerprint), 200)}<br><small>${shortened(items[0]?.sentence ?? '', 300)}</small>`,
      items.length,
      describeMemory(memory),
      trial === null ? '–' : trialLink(trial),
    ];
  });
  // List interrupted items too. They have no fingerprint, but they keep the night from passing.
  for (const item of all)
    if (item.state !== 'not-run' && item.fingerprint === null && item.outcome !== null && item.outcome !== 'pass')
      rows.push([
        outcome(item.outcome, ''),
        html`${shortened(item.id, 200)}<br><small>${shortened(item.sentence, 300)}</small>`,
        1,
        '–',
        '–',
      ]);
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'failure', kind: 'head' },
    { title: 'times', kind: 'number' },
    'seen before',
    'trial',
  ] as const;
  return html`${rows.length === 0 ? null : html`<section><h2>Needs attention</h2>${table('Failures of the night', columns, rows)}</section>`}
${left.length === 0 ? null : html`<section><h2>Not run</h2><ul>${left.slice(0, NOT_RUN_MAX).map(({ id, sentence }) => html`<li>${shortened(id, 100)}: ${shortened(sentence.replace(/^not run: /, ''), 300)}</li>`)}</ul>${left.length > NOT_RUN_MAX ? html`<p>and ${count(left.length - NOT_RUN_MAX)} more</p>` : null}</section>`}
${earlierFailures('Failed earlier, not tested again', untested)}
${earlierFailures('No longer failing', gone)}`;
}

function earlierFailures(title: string, failures: readonly GoneFailure[]): Markup | null {
  if (failures.length === 0) return null;
  return html`<section><h2>${title}</h2><ul>${failures.map(({ fingerprint, seenOn, last }) => html`<li>${shortened(failureTitle(fingerprint), 200)}: seen on ${plural(seenOn, 'night')}, last on ${last}</li>`)}</ul></section>`;
}

/** Charts that the browser draws from embedded data, plus a table of the same numbers. */
function trends(all: readonly Trend[], of: Night | undefined): Markup | null {
  const told = all.filter(({ points }) => points.some(({ value }) => value !== null));
  const nights = told[0]?.points ?? [];
  // A trend needs at least two nights.
  if (nights.length < 2) return null;
  return html`<section id="trends"><h2>Trends</h2>${of === undefined ? null : html`<p class="note">Nights of ${systemsOf(of).join(', ')}</p>`}<div class="charts js-only">${told.map(
    ({ name }, i) =>
      html`<figure class="chart"><figcaption>${name}</figcaption><div class="chart-box"><canvas data-trend="${i}" role="img" aria-label="${name}, night by night"></canvas></div></figure>`,
  )}</div><script type="application/json" id="trend-data">${scriptJson(told)}</script>
<details><summary>The last nights as a table</summary>${table(
    'Trends',
    [{ title: 'night', kind: 'head' }, ...told.map(({ name }) => ({ title: name, kind: 'number' }) as const)],
    nights
      .map(({ night }, at) => [night, ...told.map(({ unit, points }) => trendValue(unit, points[at]?.value ?? null))])
      .slice(-14)
      .reverse(),
  )}</details></section>`;
}
