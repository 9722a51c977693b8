/**
 * Renders the page of `ordeal compare`, which runs the same workload and faults against several systems. It shows each
 * system's lost writes, outages and latency, in a single file without scripts.
 */

import type { FaultRecord } from '../../history/trial-records.ts';
import { blocksLinks } from '../../nemesis/lookup.ts';
import { formatCount, formatPercent, pluralize, truncate } from '../../runtime/text.ts';
import { loadPageStyle } from '../browser-bundle.ts';
import { html, type Markup, renderScrollBox } from '../escape.ts';
import { renderOutcomeBadge } from '../outcome-badge.ts';
import { renderCollapsed, renderFacts, renderParagraph, renderSection } from '../parts.ts';
import { renderStaticPage } from '../static-page.ts';
import { renderTimeline } from '../static-timeline/picture.ts';
import type { StaticLane } from '../static-timeline/timeline.ts';
import { formatDuration, formatTime, formatTimeRange, type TimeScale } from '../times.ts';
import { faultNameOf } from '../trial/faults/describe.ts';
import { faultIndexOf } from '../trial/faults/effective.ts';
import { BIN_COUNT, type SystemResult } from './compared-trial.ts';
import { describeComparison, formatSystemName } from './sentence.ts';

export interface ComparisonPage {
  readonly trials: readonly SystemResult[];
  readonly nodes: number;
  readonly clients: number;
  readonly timeMs: number;
  readonly workload: { readonly name: string; readonly summary: string };
  readonly seed: number;
  /** The command that runs the comparison again. */
  readonly command: string;
}

const TENTHS_OF_SECOND: TimeScale = { unit: 's', decimals: 1 };

export function renderComparison(comparison: ComparisonPage): string {
  const { trials, command, seed } = comparison;
  const sentence = describeComparison(trials);
  const sameSeed = `The same seed (${seed}) gives the same faults. Each system’s behaviour still varies a little between runs.`;
  const body = html`<main class="comparison">
<header><p class="brand">Ordeal comparison</p><h1>${sentence}</h1>${renderIntroduction(comparison)}</header>
<div class="systems">${trials.map(renderSystemCard)}</div>
${renderAnswers(comparison)}
${renderFaultTable(trials)}
${renderSection('Run it yourself', [renderParagraph(html`<code>${command}</code>`), renderParagraph(sameSeed, 'note')])}
</main>`;
  return renderStaticPage(html`${truncate(sentence, 90)} · Ordeal`, loadPageStyle('picture', 'comparison'), body);
}

function renderIntroduction({ trials, nodes, clients, timeMs, workload }: ComparisonPage): Markup {
  const usage = `${pluralize(clients, 'client')} used it for ${formatDuration(timeMs * 1e6)}${workload.summary === '' ? '' : ` (${workload.summary})`}`;
  return html`<p>Each system ran as ${pluralize(nodes, 'node')} on one machine, while ${usage}. ${describeFaults(trials)}</p>
<p>A write is <em>confirmed</em> when the system has told the client that it is done. From then on the write must survive any fault.</p>`;
}

function describeFaults([first]: readonly SystemResult[]): string {
  const [fault, another] = first?.faults ?? [];
  if (first === undefined || fault === undefined) return 'There were no faults.';
  const from = fault.startedAt - first.beganAt;
  const to = (fault.endedAt ?? first.durationNs) - first.beganAt;
  const isLeaderCutOff = blocksLinks(fault) && fault.params.shape === 'leader';
  const singleFaultText = isLeaderCutOff
    ? `When the clients had run for ${formatTime(from, TENTHS_OF_SECOND)}, each system’s leader (the node that accepts writes) ` +
      `was cut off from the other nodes for about ${formatTime(to - from, TENTHS_OF_SECOND)}.`
    : 'There was one fault, the same for all.';
  return `${another === undefined ? singleFaultText : 'All had the same faults, equally long after their clients began.'} Then everything was repaired, and the clients read the data back.`;
}

function renderSystemCard(trial: SystemResult): Markup {
  const {
    system,
    summary,
    outcome,
    lost,
    confirmed,
    silenceNs: longestOutageNs,
    latency,
    unanswered,
    operations,
    report,
    sentence,
  } = trial;
  const measures = renderFacts([
    ['Longest outage', longestOutageNs < 1e8 ? '< 0.1 s' : formatDuration(longestOutageNs)],
    ['Median latency', latency === null ? '–' : formatDuration(latency.p50)],
    ['p99 latency', latency === null ? '–' : formatDuration(latency.p99)],
    ['Refused, or no answer', formatPercent(unanswered, operations)],
  ]);
  return html`<article class="system ${outcome}">
<h2>${formatSystemName(system)}</h2><p class="what">${summary}</p>
${
  lost === null
    ? html`<p class="lost">${renderOutcomeBadge(outcome)}</p>`
    : html`<p class="lost ${lost > 0 ? 'some' : 'none'}"><strong>${formatCount(lost)} lost</strong> of ${pluralize(confirmed, 'confirmed write')}</p>`
}
${measures}
<p class="why">${explainOutcome(trial)}</p>
${renderCollapsed('In detail', [renderParagraph(sentence), renderParagraph(report && html`<a href="${report}">Full report</a>`)])}
</article>`;
}

/** The verdict in words for a newcomer. */
function explainOutcome({ outcome, lost, answeredWrongly }: SystemResult): string {
  switch (outcome) {
    case 'pass':
      return 'Every answer was right.';
    case 'violation':
      if (!answeredWrongly && !lost) return 'It failed without giving a wrong answer: see the details.';
      return lost === 0
        ? 'It lost nothing, but some of its answers were wrong, such as old data.'
        : 'Some of its answers were wrong.';
    default:
      return 'This trial proves nothing: see the details.';
  }
}

/** One lane for each system, all on the same axes. As in its report, a system's time counts from its start. */
function renderAnswers({ trials, timeMs }: ComparisonPage): Markup | null {
  const title = 'Answers over time';
  const peak = Math.max(1, ...trials.flatMap(({ bins }) => bins.map(({ kept, lost }) => kept + lost)));
  const binNs = (timeMs * 1e6) / BIN_COUNT;
  const binCount = BIN_COUNT + Math.max(...trials.map(({ beganAt }) => Math.round(beganAt / binNs)));
  const lanes = trials.map((trial) => {
    const first = Math.round(trial.beganAt / binNs);
    const bins = Array.from({ length: binCount }, (_, bin) => trial.bins[bin - first] ?? { kept: 0, lost: 0 });
    return buildLane({ ...trial, bins }, peak);
  });
  const note =
    'Time counts from each system’s start. Faults are shaded. All nodes shared one machine and one disk, so compare the lost writes rather than the speed.';
  const picture = renderTimeline({ title, lanes, times: { from: 0, to: binCount * binNs }, scale: TENTHS_OF_SECOND });
  return renderSection(title, [picture, renderParagraph(note, 'note')]);
}

function buildLane({ system, lost, bins, periods }: SystemResult, peak: number): StaticLane {
  const losses = { style: 'lost', label: 'confirmed, and lost later', counts: bins.map((bin) => bin.lost) } as const;
  const answers = { style: 'ok', label: 'answered', counts: bins.map((bin) => bin.kept) } as const;
  return {
    histogram: { title: formatSystemName(system), layers: lost ? [losses, answers] : [answers], peak },
    shades: periods.map(({ startedAt: from, endedAt: to }) => ({ from, to, style: 'fault' })),
  };
}

function renderFaultTable(trials: readonly SystemResult[]): Markup | null {
  const trialWithMostFaults = trials.reduce((longest, trial) =>
    trial.faults.length > longest.faults.length ? trial : longest,
  );
  if (trialWithMostFaults.faults.length === 0) return null;
  const formatPeriod = ({ startedAt, endedAt }: FaultRecord): string =>
    endedAt === null
      ? `${formatTime(startedAt, TENTHS_OF_SECOND)} to the end`
      : formatTimeRange(startedAt, endedAt, TENTHS_OF_SECOND);
  const rows = trialWithMostFaults.faults.map(({ index }) => {
    const cells = trials.map((trial) => {
      const periods = trial.periods.filter((period) => faultIndexOf(period) === index);
      const lines = periods.map(
        (fault) => html`<div>${faultNameOf(fault)}<br><span class="n">${formatPeriod(fault)}</span></div>`,
      );
      return html`<td>${lines.length === 0 ? '–' : lines}</td>`;
    });
    return html`<tr>${cells}</tr>`;
  });
  const head = trials.map(({ system }) => html`<th scope="col">${formatSystemName(system)}</th>`);
  const note =
    '{n1} | {n2,n3} means that n1 and the other two could not reach each other. Which node is the leader differs from system to system.';
  const grid = html`<table><thead><tr>${head}</tr></thead><tbody>${rows}</tbody></table>`;
  return renderSection('Injected faults', [renderScrollBox('Faults', grid), renderParagraph(note, 'note')]);
}
