/**
 * Extra sections for transactions: which isolation levels hold, how often each anomaly occurred, and a minimal history.
 */

import { KIND_OF_ISOLATION_ANOMALY } from '../../checker/explain/kinds/isolation-names.ts';
import { kindOf } from '../../checker/explain/kinds.ts';
import { extractSmallHistory } from '../../checker/transactions/small-history.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import { formatCount, pluralize } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { renderCollapsed } from '../parts.ts';
import { capitalize } from '../wording.ts';
import { describeConsistencyLevels } from './sentence/levels.ts';
import type { TrialData } from './trial-data.ts';

/** Names the consistency models that hold, and the one that was expected. */
export function renderConsistencyLevels(data: TrialData): Markup | null {
  const sentence = describeConsistencyLevels(data.verdict, data);
  return sentence === null ? null : html`<p class="levels">${capitalize(sentence)}.</p>`;
}

/** Counts each kind of anomaly, and gives its name in the literature. */
export function renderAnomalyCounts({ verdict }: TrialData): Markup | null {
  const { isolation } = verdict;
  if (isolation === undefined || isolation.anomalies.length === 0) return null;
  return html`<p class="more">How often: ${isolation.anomalies.map(
    ({ name, count: times }, at) =>
      html`${at === 0 ? '' : ', '}${kindOf({ shape: KIND_OF_ISOLATION_ANOMALY[name], facts: {} }).title} ${formatCount(times)} × <small>(${name})</small>`,
  )}.${verdict.anomalies.length > 1 ? html` <a href="#others">An example of each</a>` : null}</p>`;
}

/** Renders the anomaly's transactions as a standalone history for a bug report. That history gets the same verdict. */
export function renderStandaloneHistory({ verdict, operations }: TrialData, anomaly: Anomaly): Markup | null {
  // `facts.example` is an index into the isolation checker's own list of anomalies.
  const isolationAnomaly = verdict.isolation?.anomalies[anomaly.facts.example ?? -1];
  const history = isolationAnomaly === undefined ? null : extractSmallHistory(isolationAnomaly, operations, verdict);
  if (history === null) return null;
  const text = [...writeNdjson(history)].join('');
  const button = html`<button type="button" class="copy" data-copy="${text}" aria-label="Copy the history">Copy</button>`;
  const summary = `${pluralize(history.length, 'transaction')} as a standalone history with the same verdict`;
  return renderCollapsed(summary, html`<pre class="log" tabindex="0">${text}</pre>${button}`, 'core-table');
}
