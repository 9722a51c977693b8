/** Quotes the nodes' logs beside an anomaly, between its operations and the faults. They often name the cause. */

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
import { count, letter, listed, plural } from '../../wording.ts';
import { periodsOf } from '../faults/periods.ts';
import { inOrder } from '../nodes/timeline.ts';
import { nearest } from '../page-data/selection.ts';
import type { TrialData } from '../trial-data.ts';
import { quotedLines, topicOf } from './choice.ts';

const FAULTS_MAX = 12;
const TEXT_CHARS_MAX = 400;
const LATE_LINES = 'A line has the time at which Ordeal read it, so it may stand after an answer that it preceded.';

/** Null if there is nothing to quote. */
export function nodeOutput(data: TrialData, anomaly: Anomaly): Markup | null {
  const lines = quotedLines(data, anomaly);
  if (lines.length === 0) return null;
  const { operations, distance } = topicOf(data, anomaly);
  const answers = operations.map(toCompletionEntry).map((one, at) => ({ ...one, text: `${one.text} (${letter(at)})` }));
  const told = [...lines.map(toLineEntry), ...answers];
  const until = Math.max(...told.map(({ at }) => at));
  const faults = toFaultEntries(periodsOf(data)).filter(({ at }) => at <= until);
  const nodes = inOrder([...new Set(lines.map(({ node }) => node))]);
  const which = faults.length > FAULTS_MAX ? ', with only the nearest faults' : '';
  // A database logs the conflicts of other transactions all the time.
  const open = data.verdict.isolation === undefined ? html` open` : null;
  return html`<details class="core-table"${open}><summary>What ${listed(nodes)} logged</summary>
${entryBlock([...nearest(faults, FAULTS_MAX, distance), ...told])}
<p class="note">${count(lines.length)} of ${plural(data.logs.length, 'log line')}${which}; times are in seconds.
${traitsOf(data.trial).hasRealTime ? LATE_LINES : null}
<a href="#log">Search the log</a></p></details>`;
}

export function entryBlock(entries: readonly TrialLogEntry[]): Markup {
  const width = nodeColumnWidth(entries.map(({ node }) => node ?? ''));
  const rows = sortByTime(entries).map((entry) => {
    const text = entry.text.length > TEXT_CHARS_MAX ? `${entry.text.slice(0, TEXT_CHARS_MAX)}…` : entry.text;
    return html`<span class="entry-${entry.kind}">${formatEntry({ ...entry, text }, width)}</span>`;
  });
  return html`<pre class="log entries" tabindex="0">${rows}</pre>`;
}
