/**
 * Renders an excerpt of the nodes' logs beside an anomaly, interleaved with its operations, the faults and the leaders.
 * Such lines often name the cause.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { keepLowestRanked } from '../../../history/lists.ts';
import { formatCount, joinWithAnd, pluralize } from '../../../runtime/text.ts';
import { isSimulated } from '../../../world/name.ts';
import { html, type Markup } from '../../escape.ts';
import {
  formatTimeColumn,
  sortByTime,
  type TrialLogEntry,
  toCompletionEntry,
  toFaultEntries,
  toLineEntry,
  toNodeEntries,
} from '../../log/entries.ts';
import { type ExcerptRow, type SimilarLines, toExcerptRow } from '../../log/excerpt-row.ts';
import { letterOf } from '../../wording.ts';
import { sortNodeNames } from '../nodes/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { excerptStartOf } from './nearby.ts';
import { buildAnomalyTopic, selectQuotedLines } from './selection.ts';

const FAULTS_MAX = 8;
const LEADERS_MAX = 3;
const TIMESTAMP_CAVEAT =
  'A line has the time at which Ordeal read it, so it may stand after an answer that it preceded.';

/** Null if there is nothing to quote. */
export function renderLogExcerpt(data: TrialData, anomaly: Anomaly): Markup | null {
  const { lines, repeated } = selectQuotedLines(data, anomaly);
  const quoted = [...lines, ...repeated.flat()];
  if (quoted.length === 0) return null;
  const { operations, distance } = buildAnomalyTopic(data, anomaly);
  const answers = operations
    .map(toCompletionEntry)
    .map((entry, position) => ({ ...entry, text: `${entry.text} (${letterOf(position)})` }));
  const entries = [...lines.map(toLineEntry), ...answers];
  const until = Math.max(anomaly.at, ...entries.map(({ at }) => at));
  const since = excerptStartOf(data, anomaly);
  // An earlier fault is listed if it was still active.
  const faults = toFaultEntries(diagnose(data).periods).filter(
    ({ at, endsAt = at }) => at <= until && (at >= since || endsAt > since),
  );
  const leaders = toNodeEntries(data.nodeEvents).filter(({ at, isLeader }) => isLeader && at >= since && at <= until);
  const context = [...keepLowestRanked(faults, FAULTS_MAX, distance), ...leaders.slice(-LEADERS_MAX)];
  const nodes = sortNodeNames([...new Set(quoted.map(({ node }) => node))]);
  const faultsNote = faults.length > FAULTS_MAX ? ', with only the nearest faults' : '';
  // Start collapsed for an isolation anomaly, because a database logs unrelated conflicts all the time.
  const open = data.verdict.isolation === undefined ? html` open` : null;
  return html`<details class="core-table"${open}><summary>What ${joinWithAnd(nodes)} logged</summary>
${renderLogEntries([...context, ...entries])}
${renderRepeatedLines(repeated)}
<p class="note">${formatCount(quoted.length)} of ${pluralize(data.logs.length, 'log line')}${faultsNote}; times are in seconds.
Click a line to see it as it was written.
${isSimulated(data.trial) ? null : TIMESTAMP_CAVEAT}
<a href="#log">Search the log</a></p></details>`;
}

export function renderLogEntries(entries: readonly TrialLogEntry[]): Markup {
  return html`<div class="excerpt entries">${sortByTime(entries).map(renderEntry)}</div>`;
}

function renderEntry({ at, kind, node, text, line }: TrialLogEntry): Markup {
  if (line !== undefined) return renderLines([line]);
  const origin = kind === 'node' ? ' (seen by Ordeal)' : '';
  return html`<span class="entry-${kind}">${formatTimeColumn(at).trim()}  ${node ?? '- '}  ${text}${origin}</span>`;
}

function renderRepeatedLines(repeated: readonly SimilarLines[]): Markup | null {
  if (repeated.length === 0) return null;
  return html`<p class="note">Repeated around that time:</p>
<div class="excerpt entries">${repeated.map(renderLines)}</div>`;
}

const renderLines = (lines: SimilarLines): Markup => renderExcerptRow(toExcerptRow(lines));

export function renderExcerptRow({ time, node, message, note, raw }: ExcerptRow): Markup {
  const summary = html`<summary>${time}  ${node}  ${message}  <small>${note}</small></summary>`;
  return html`<details>${summary}<samp>${raw}</samp></details>`;
}
