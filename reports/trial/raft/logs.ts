/**
 * Renders the nodes' Raft logs at a broken invariant, as figure 8 of the Raft paper does: a row for each node, with
 * each entry showing its term.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { LogExcerpt } from '../../../history/trial-records.ts';
import { truncate } from '../../../runtime/text.ts';
import { html, type Markup } from '../../escape.ts';
import { formatNodeName } from '../nodes/describe.ts';

const TERM_COLOURS = 6;
const NODES_MAX = 9;

export const termClassOf = (term: number | null): string => (term ? `term-${term % TERM_COLOURS}` : 'term-none');

export function renderRaftLogs(anomaly: Anomaly): Markup | null {
  const { index: violatingIndex, appliedIndex, nodes } = anomaly.facts;
  const [violatingNode] = nodes ?? [];
  const logs = (anomaly.facts.logs ?? []).filter(
    ({ node }, position) => position < NODES_MAX || node === violatingNode,
  );
  const [{ from: firstIndex = 1 } = {}] = logs;
  // Logs explain nothing about a rule that names none of their entries.
  if (logs.length === 0 || violatingIndex === undefined) return null;
  const last = Math.max(...logs.map(({ terms }) => firstIndex + terms.length - 1), firstIndex);
  const indexes = Array.from({ length: last - firstIndex + 1 }, (_, position) => firstIndex + position);
  const style = (index: number): string => (index === violatingIndex ? 'named' : '');
  // Long numbers do not fit above every entry.
  const isNumbered = (index: number): boolean => last < 1000 || (index - violatingIndex) % 2 === 0;
  const head = indexes.map(
    (index) => html`<th scope="col" class="${style(index)}"><span>${isNumbered(index) ? index : ''}</span></th>`,
  );
  const rows = logs.map((log) => {
    const { node, terms, lastIndex } = log;
    const applied = node === violatingNode ? appliedIndex : undefined;
    const filledUpTo = applied ?? log.commit;
    const cells =
      terms.length === 0
        ? html`<td colspan="${indexes.length}" class="short-log">${lastIndex === 0 ? 'empty' : `ends at entry ${lastIndex}`}</td>`
        : indexes.map((index) => html`<td class="${style(index)}">${renderEntry(log, index, filledUpTo)}</td>`);
    const state = log.isUp ? `${truncate(String(log.role), 14)}, term ${log.term}` : 'down';
    const progress = applied === undefined ? null : html`<small class="grave">applied up to ${applied}</small>`;
    const name = html`<b${node === violatingNode ? html` class="grave"` : null}>${formatNodeName(node)}</b> <small>${state}</small>${progress}`;
    return html`<tr><th scope="row">${name}</th>${cells}<td class="more">${lastIndex > last ? '…' : ''}</td></tr>`;
  });
  const exception = appliedIndex === undefined ? '' : `, or in the row of ${violatingNode}, applied it`;
  return html`<figure><table class="raft-logs" aria-label="The logs">
<thead><tr><th scope="col">index</th>${head}<td></td></tr></thead><tbody>${rows}</tbody></table>
<figcaption>The logs when the rule broke. Each entry shows its term, and is filled if the node had committed it${exception}.</figcaption></figure>`;
}

function renderEntry({ from: firstIndex, terms }: LogExcerpt, index: number, filledUpTo: number): Markup | null {
  const term = terms[index - firstIndex];
  if (term === undefined) return null;
  if (term === null) return html`<span class="entry term-none" title="in a snapshot">·</span>`;
  return html`<span class="entry ${termClassOf(term)}${index <= filledUpTo ? ' committed' : ''}"><span>${String(term)}</span></span>`;
}
