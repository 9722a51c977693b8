/**
 * The report's searchable log. It merges the nodes' log lines with faults, node events, anomalies and, if the reader
 * ticks the box, client operations, and shows them a page at a time.
 */

import { countLeading } from '../../history/lists.ts';
import { formatCount, pluralize } from '../../runtime/text.ts';
import {
  formatEntry,
  formatTimeColumn,
  nodeColumnWidth,
  sortByTime,
  type TrialLogEntry,
  toAnomalyEntry,
  toCompletionEntry,
  toFaultEntries,
  toInvocationEntry,
  toLineEntry,
  toNodeEntries,
} from '../log/entries.ts';
import { filterEntries } from '../log/filter.ts';
import { toReadableEntries } from '../log/repeats.ts';
import { sortNodeNames } from '../trial/nodes/describe.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { createElement } from './element.ts';

const ROWS_MAX = 200;

export class LogView {
  readonly #page: PageData;
  readonly #nodeWidth: number;
  readonly #search = createElement('input', { type: 'search', id: 'log-search' });
  readonly #key = createElement('input', { type: 'search', id: 'log-key' });
  readonly #node = createElement('select', { id: 'log-node' }, createElement('option', { value: '' }, 'all'));
  readonly #operationsBox = createElement('input', { type: 'checkbox', id: 'log-operations' });
  readonly #rawBox = createElement('input', { type: 'checkbox', id: 'log-raw' });
  readonly #previousButton = createElement('button', { type: 'button' }, 'Previous lines');
  readonly #nextButton = createElement('button', { type: 'button' }, 'Next lines');
  readonly #status = createElement('p', { class: 'note', 'aria-live': 'polite' });
  readonly #rows = createElement('pre', { class: 'log entries', tabindex: '0' });
  #allEntries: readonly TrialLogEntry[];
  #matches: readonly TrialLogEntry[] = [];
  #firstShown = 0;

  constructor(root: HTMLElement, page: PageData) {
    this.#page = page;
    this.#allEntries = this.#collectEntries();
    const nodes = sortNodeNames([...new Set(this.#allEntries.flatMap(({ node }) => node ?? []))]);
    this.#nodeWidth = nodeColumnWidth(nodes);
    this.#node.append(...nodes.map((node) => createElement('option', { value: node }, node)));
    const createField = (name: string, input: HTMLElement): HTMLElement =>
      createElement('span', { class: 'field' }, createElement('label', { for: input.id }, name), input);
    const controls = createElement(
      'div',
      { class: 'controls' },
      createField('Text', this.#search),
      createField('Key', this.#key),
      createField('Node', this.#node),
      createField('Operations', this.#operationsBox),
      createField('Raw lines', this.#rawBox),
      createElement('span', { class: 'buttons' }, this.#previousButton, this.#nextButton),
    );
    controls.addEventListener('input', ({ target }) => {
      if (target === this.#operationsBox || target === this.#rawBox) this.#allEntries = this.#collectEntries();
      this.#applyFilters();
    });
    this.#previousButton.addEventListener('click', () =>
      this.#showPage(this.#firstShown - ROWS_MAX, this.#firstShown - 1),
    );
    this.#nextButton.addEventListener('click', () =>
      this.#showPage(this.#firstShown + ROWS_MAX, this.#firstShown + ROWS_MAX),
    );
    root.append(controls, this.#rows, this.#status);
    this.#applyFilters();
  }

  #collectEntries(): TrialLogEntry[] {
    const entries = mergeEntries(this.#page, this.#operationsBox.checked);
    return this.#rawBox.checked ? entries : [...toReadableEntries(entries)];
  }

  /** Applies the filters, and shows what is around `entry`, or else around the anomaly. */
  #applyFilters(entry?: TrialLogEntry): void {
    const toFilter = ({ value }: { readonly value: string }) => (value.trim() === '' ? undefined : [value.trim()]);
    const query = this.#search.value.toLowerCase();
    const entries = filterEntries(
      this.#allEntries,
      { nodes: toFilter(this.#node), keys: toFilter(this.#key) },
      this.#page.trial.system,
    );
    this.#matches = [...entries].filter(({ text, line }) =>
      `${text}\n${line?.text ?? ''}`.toLowerCase().includes(query),
    );
    const anomalyAt = this.#page.anomalies[0]?.at ?? 0;
    const middle = entry ? this.#matches.indexOf(entry) : countLeading(this.#matches, ({ at }) => at < anomalyAt);
    const row = this.#showPage(Math.min(middle - ROWS_MAX / 2, this.#matches.length - ROWS_MAX), middle);
    if (entry === undefined) return;
    row?.classList.add('chosen');
    this.#rows.focus({ preventScroll: true });
  }

  /** Shows a page of matches beginning at index `first`, scrolls to the match at `middle`, and returns that row. */
  #showPage(first: number, middle: number): HTMLElement | undefined {
    this.#firstShown = Math.max(0, first);
    const rows = this.#matches
      .slice(this.#firstShown, this.#firstShown + ROWS_MAX)
      .map((entry) => this.#createRow(entry));
    const end = this.#firstShown + rows.length;
    const total = this.#matches.length;
    this.#rows.replaceChildren(...rows);
    this.#previousButton.disabled = this.#firstShown === 0;
    this.#nextButton.disabled = end === total;
    const range = rows.length < total ? `${formatCount(this.#firstShown + 1)} to ${formatCount(end)} of ` : '';
    const help = this.#isSearching ? ' Click a time to see the lines around it.' : '';
    this.#status.textContent =
      total === 0 ? 'No line of this page matches.' : `${range}${pluralize(total, 'line')}.${help}`;
    const row = rows[middle - this.#firstShown] ?? rows.at(-1);
    this.#rows.scrollTop = (row?.offsetTop ?? 0) - this.#rows.clientHeight / 2;
    return row;
  }

  get #isSearching(): boolean {
    return this.#search.value !== '' || this.#key.value !== '';
  }

  #createRow(entry: TrialLogEntry): HTMLElement {
    const style = { class: `entry-${entry.kind}` };
    const text = formatEntry(entry, this.#nodeWidth);
    if (!this.#isSearching) return createElement('span', style, text);
    const time = formatTimeColumn(entry.at);
    const link = createElement('a', { href: '#log' }, time.trim());
    link.addEventListener('click', (event) => {
      event.preventDefault();
      this.#search.value = '';
      this.#key.value = '';
      this.#applyFilters(entry);
    });
    return createElement('span', style, time.replace(/\S+/, ''), link, text.slice(time.length));
  }
}

function mergeEntries(page: PageData, withOperations: boolean): TrialLogEntry[] {
  const operations = withOperations ? page.operations : [];
  return sortByTime([
    ...toFaultEntries(page.faults),
    ...operations.map(toInvocationEntry),
    ...toNodeEntries(page.nodeEvents),
    ...page.logs.map(toLineEntry),
    ...operations.filter(({ completedAt }) => completedAt !== null).map(toCompletionEntry),
    ...page.anomalies.map(toAnomalyEntry),
  ]);
}
