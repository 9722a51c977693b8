/**
 * Renders an excerpt of the nodes' logs beside an anomaly, interleaved with its operations and the faults. Such lines
 * often name the cause.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { traitsOf } from '../../../world/traits.ts';
import { html, type Markup } from '../../escape.ts';
import {
  formatEntry,
  nodeColumnWidth,
  sortByTime,
  type TrialLogEntry,
  toCompletionEntry,
  toFaultEntries,
  toLineEntry,
} from '../../log/entries.ts';
import { formatCount, joinWithAnd, letterOf, pluralize } from '../../wording.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import { sortNodeNames } from '../nodes/timeline.ts';
import { keepLowestRanked } from '../page-data/selection.ts';
import type { TrialData } from '../trial-data.ts';
import { buildAnomalyTopic, selectQuotedLines } from './selection.ts';

const FAULTS_MAX = 12;
const TEXT_CHARS_MAX = 400;
const TIMESTAMP_CAVEAT =
  'A line has the time at which Ordeal read it, so it may stand after an answer that it preceded.';

/** Null if there is nothing to quote. */
export function renderLogExcerpt(data: TrialData, anomaly: Anomaly): Markup | null {
  const lines = selectQuotedLines(data, anomaly);
  if (lines.length === 0) return null;
  const { operations, distance } = buildAnomalyTopic(data, anomaly);
  const answers = operations
    .map(toCompletionEntry)
    .map((entry, position) => ({ ...entry, text: `${entry.text} (${letterOf(position)})` }));
  const entries = [...lines.map(toLineEntry), ...answers];
  const until = Math.max(...entries.map(({ at }) => at));
  const faults = toFaultEntries(faultPeriodsOf(data)).filter(({ at }) => at <= until);
  const nodes = sortNodeNames([...new Set(lines.map(({ node }) => node))]);
  const faultsNote = faults.length > FAULTS_MAX ? ', with only the nearest faults' : '';
  // Start collapsed for an isolation anomaly, because a database logs unrelated conflicts all the time.
  const open = data.verdict.isolation === undefined ? html` open` : null;
  return html`<details class="core-table"${open}><summary>What ${joinWithAnd(nodes)} logged</summary>
${renderLogEntries([...keepLowestRanked(faults, FAULTS_MAX, distance), ...entries])}
<p class="note">${formatCount(lines.length)} of ${pluralize(data.logs.length, 'log line')}${faultsNote}; times are in seconds.
${traitsOf(data.trial).hasRealTime ? TIMESTAMP_CAVEAT : null}
<a href="#log">Search the log</a></p></details>`;
}

export function renderLogEntries(entries: readonly TrialLogEntry[]): Markup {
  const width = nodeColumnWidth(entries.map(({ node }) => node ?? ''));
  const rows = sortByTime(entries).map((entry) => {
    const text = entry.text.length > TEXT_CHARS_MAX ? `${entry.text.slice(0, TEXT_CHARS_MAX)}…` : entry.text;
    return html`<span class="entry-${entry.kind}">${formatEntry({ ...entry, text }, width)}</span>`;
  });
  return html`<pre class="log entries" tabindex="0">${rows}</pre>`;
}
