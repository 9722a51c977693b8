/** The list of nights, and the page of one night. */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { type Content, html } from '../../reports/escape.ts';
import { type NightlyLinks, renderNightlyBody } from '../../reports/nightly/page-body.ts';
import { buildNightlyPage } from '../../reports/nightly/page-data.ts';
import { renderOutcomeStrip } from '../../reports/nightly/strip.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { failureTitle, groupFailures, toStripCell } from '../../reports/nightly/trends.ts';
import { renderCopyableCommand, renderList, renderParagraph, renderTable } from '../../reports/parts.ts';
import { capitalize, truncate } from '../../reports/wording.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { nightFilterFields } from '../api/nights.ts';
import { nightsMatching } from '../nights.ts';
import type { TrialService } from '../trial-service.ts';
import { choiceFilter, filterForm, parseQuery } from './filters.ts';
import { nightAddress, nightLink, outcome, type Page, when } from './layout.ts';

const FAILURES_NAMED = 4;
const COLUMNS = [
  { title: 'outcome', kind: 'bare' },
  { title: 'night', kind: 'head' },
  'failures',
  'system',
  'commit',
  { title: 'started (UTC)', kind: 'number' },
] as const;

export function nightsPage({ parts: { nights, listing } }: TrialService, query: object): Page {
  const { values, given } = parseQuery(nightFilterFields, query);
  const all = nights.all();
  const matching = nightsMatching(all, values);
  const filters = filterForm('/nights', given, [
    choiceFilter(given, 'outcome', OUTCOMES),
    choiceFilter(given, 'anomaly', listing.valuesOf('anomaly')),
    choiceFilter(given, 'system', [...new Set(all.flatMap(systemsOf))].sort()),
  ]);
  const nothing =
    all.length > 0
      ? 'No night matches these filters.'
      : html`No nights yet: run <code>npx ordeal nightly</code> with this results folder.`;
  const found =
    matching.length === 0
      ? renderParagraph(nothing)
      : [
          renderOutcomeStrip(matching.map(toStripCell), nightAddress),
          renderTable('Nights', COLUMNS, matching.map(row).reverse()),
        ];
  return { title: 'Nights', under: '/nights', body: html`<h1>Nights</h1>${filters}${found}` };
}

function row(night: NightlyRun): Content[] {
  const titles = groupFailures(night, []).map(({ fingerprint }) => truncate(capitalize(failureTitle(fingerprint)), 80));
  const more = titles.length > FAILURES_NAMED ? `and ${titles.length - FAILURES_NAMED} more` : null;
  return [
    night.endedAt === null ? outcome(null, 'not ended') : outcome(toStripCell(night).outcome, ''),
    nightLink(night.id),
    renderList([...titles.slice(0, FAILURES_NAMED), more], 'plain') ?? '–',
    systemsOf(night).join(', ') || '–',
    truncate(night.commit ?? '–', 20),
    when(night.startedAt),
  ];
}

export function oneNightPage({ parts: { nights, listing } }: TrialService, id: string): Page {
  const { night, earlier } = nights.upTo(id);
  // A night's trials may be in another store, or deleted.
  const storedTrial = ({ trial }: NightlyItem): string | null => trial && (listing.line(trial)?.id ?? null);
  const links: NightlyLinks = {
    report: (item) => storedTrial(item) && `/trials/${item.trial}`,
    again(item) {
      const { again, bundle } = item;
      const trial = storedTrial(item);
      const name = `repeat ${item.id}`;
      if (again === null) return null;
      if (trial === null || bundle === null) return renderCopyableCommand(again, name);
      const downloaded = again.replace(ordealCommand('repro', bundle), ordealCommand('repro', `${trial}.ordeal`));
      const step = html`<a href="/api/v1/trials/${trial}/bundle" download>Download the bundle</a> into your project, then type:`;
      return html`${renderParagraph(step)}${renderCopyableCommand(downloaded, name)}`;
    },
    night: nightAddress,
  };
  return {
    title: `Night of ${id}`,
    under: '/nights',
    body: renderNightlyBody(buildNightlyPage(night, earlier), links),
  };
}
