/**
 * Renders the top of a nightly run's page and of the service's overview: the verdict in one sentence, the
 * failures with the commits in which they began, and what was not tested.
 */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { truncate } from '../../runtime/text.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { renderRankedGaps } from '../gaps.ts';
import { renderOutcomeBadge } from '../outcome-badge.ts';
import { renderCollapsed, renderCopyableCommand, renderList, renderParagraph } from '../parts.ts';
import { capitalize } from '../wording.ts';
import { describeSkippedItems, listAllGaps, listNightlyNotes, type NightlyNote } from './notes.ts';
import { nightlyOutcomeOf } from './outcome.ts';
import { COMMITS_SHOWN_MAX, type FailureOutline, type GroupOutline, outlineFailureGroups } from './outline.ts';
import type { NightlyPage } from './page-data.ts';
import { formatNightlyHeadline } from './sentence.ts';

/** Links that differ between the index file and the service. Each is null if the reader cannot reach its target. */
export interface NightlyLinks {
  /** The address of an item's report. */
  report(item: NightlyItem): string | null;
  /** The address of a file among the run's results. */
  file?(path: string): string;
  /** Renders the command or control that reproduces a failed item. */
  renderRepro(item: NightlyItem): Markup | null;
  /** The address of another nightly run's page. */
  runUrl(id: string): string | null;
  /** Only the service knows a failure's state today, and whether a run is still running. */
  stateOf?(failure: string): string | undefined;
  describeProgress?(run: NightlyRun): string | null;
}

const ITEMS_MAX = 200;

/** `origin` stands beside the outcome, before the commit. */
export function renderNightlyBanner(page: NightlyPage, links: NightlyLinks, origin: Content): Markup {
  const { run } = page;
  const progress = links.describeProgress?.(run);
  const outcome = progress ? 'none' : nightlyOutcomeOf(run);
  const badge = outcome === 'none' ? html`<span class="outcome none">running</span>` : renderOutcomeBadge(outcome);
  const commit = run.commit && ` · commit ${truncate(run.commit, 20)}`;
  const planted = run.bugs.length === 0 ? null : ` · planted in every trial: ${run.bugs.join(', ')}`;
  return html`<header class="verdict ${outcome}">
<div class="verdict-line">${badge}<span class="run-origin">${origin}${commit}${planted}</span></div>
<h1>${progress ?? formatNightlyHeadline(run)}</h1>
${renderNotesAndFailures(page, links)}
</header>`;
}

export function renderNotesAndFailures(page: NightlyPage, links: NightlyLinks): Content {
  return [
    outlineFailureGroups(page).map((group) => renderGroup(group, links)),
    listNightlyNotes(page).map(renderNote),
    links.describeProgress?.(page.run) ? null : renderRankedGaps(listAllGaps(page), describeSkippedItems(page.run)),
  ];
}

const renderLabelled = (label: string, text: string): Markup => html`<b>${capitalize(label)}:</b> ${text}`;

function renderNote({ label, line, details }: NightlyNote): Markup | null {
  const text = renderLabelled(label, line);
  return renderCollapsed(text, renderList(details), 'run-note') ?? renderParagraph(text, 'run-note');
}

function renderGroup({ heading, commits, unlisted, bisect, failures }: GroupOutline, links: NightlyLinks): Markup {
  const lines = commits.map(({ commit, title }) => html`<code>${commit}</code> <span>${title}</span>`);
  const earlier = [
    renderList(lines.slice(COMMITS_SHOWN_MAX), 'commits'),
    unlisted === 0 ? null : renderParagraph(`and ${unlisted} more`, 'note'),
  ];
  return html`<div class="failure-group">${heading && html`<h2>${heading}</h2>`}
${renderList(lines.slice(0, COMMITS_SHOWN_MAX), 'commits')}
${renderCollapsed('Earlier commits', earlier)}
${bisect && [renderParagraph('To find the commit, type this in your clone:'), renderCopyableCommand(bisect, `bisect ${failures[0]?.id}`)]}
${failures.map((failure) => renderFailure(failure, links, bisect !== null))}</div>`;
}

export function renderFailure(outline: FailureOutline, links: NightlyLinks, foldsRepro = false): Markup {
  const { id, name, place, headline, whyOpen, expectation, example, steps, details, sightings } = outline;
  const state = links.stateOf?.(id) ?? outline.state;
  const report = links.report(example);
  const items = sightings
    .slice(0, ITEMS_MAX)
    .map(({ item, sentence }) => [
      renderItemName(item, links),
      sentence && `: ${truncate(sentence, 1500)}`,
      renderFileLinks(item, links),
      item === example ? null : links.renderRepro(item),
    ]);
  const script = steps.length === 0 ? null : html`<pre tabindex="0">${steps.join('\n')}</pre>`;
  const folded = [
    details.map(([label, text]) => renderParagraph(renderLabelled(label, text))),
    foldsRepro ? links.renderRepro(example) : null,
    renderList(items),
  ];
  return html`<article class="failure ${whyOpen === null ? (example.fingerprint ?? example).outcome : example.outcome}" id="failure-${id}">
<div class="failure-line"><h2>${report === null ? name : html`<a href="${report}">${name}</a>`}</h2>
<span class="failure-state is-${state}">${state}</span> <small>in ${place} · <code>${id}</code></small></div>
${renderParagraph(headline)}
${renderParagraph(whyOpen, 'why-open')}
${renderParagraph(expectation && capitalize(expectation))}
${foldsRepro ? null : links.renderRepro(example)}
${renderCollapsed('Script', script)}
${renderCollapsed('Details', folded)}</article>`;
}

function renderFileLinks({ log, nodeFiles, original }: NightlyItem, { file }: NightlyLinks): Markup | null {
  const named = Object.entries({ 'Whole log': log, 'Nodes’ files': nodeFiles, 'Report before shrinking': original });
  const links = named.map(([name, path]) => (path && file ? html`<a href="${file(path)}">${name}</a>` : null));
  return renderParagraph(links, 'note file-links');
}

export function renderItemName(item: NightlyItem, links: NightlyLinks): Content {
  const { id, shard } = item;
  const address = links.report(item);
  const name = id.replace(/^(trial|canary|corpus)\//, '');
  return [address === null ? name : html`<a href="${address}">${name}</a>`, shard === null ? '' : ` (shard ${shard})`];
}
