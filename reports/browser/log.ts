/** The searchable log: the page's lines with the faults and the nodes' events, and on request the operations. */

import { countLeading } from '../../history/lists.ts';
import {
  anomalyEntry,
  answerEntry,
  callEntry,
  entryText,
  faultEntries,
  inTimeOrder,
  type LogEntry,
  lineEntry,
  nodeColumnWidth,
  nodeEntries,
  timeColumn,
} from '../log/entries.ts';
import { filtered } from '../log/filter.ts';
import { inOrder } from '../trial/nodes/timeline.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { count, plural } from '../wording.ts';
import { element } from './element.ts';

const ROWS_MAX = 200;

export class LogView {
  readonly #page: PageData;
  readonly #nodeWidth: number;
  readonly #search = element('input', { type: 'search', id: 'log-search' });
  readonly #key = element('input', { type: 'search', id: 'log-key' });
  readonly #node = element('select', { id: 'log-node' }, element('option', { value: '' }, 'all'));
  readonly #operations = element('input', { type: 'checkbox', id: 'log-operations' });
  readonly #earlier = element('button', { type: 'button' }, 'Previous lines');
  readonly #later = element('button', { type: 'button' }, 'Next lines');
  readonly #told = element('p', { class: 'note', 'aria-live': 'polite' });
  readonly #rows = element('pre', { class: 'log entries', tabindex: '0' });
  #all: readonly LogEntry[];
  #found: readonly LogEntry[] = [];
  #first = 0;

  constructor(root: HTMLElement, page: PageData) {
    this.#page = page;
    this.#all = entriesOf(page, false);
    const nodes = inOrder([...new Set(this.#all.flatMap(({ node }) => node ?? []))]);
    this.#nodeWidth = nodeColumnWidth(nodes);
    this.#node.append(...nodes.map((node) => element('option', { value: node }, node)));
    const field = (name: string, input: HTMLElement): HTMLElement =>
      element('span', { class: 'field' }, element('label', { for: input.id }, name), input);
    const controls = element(
      'div',
      { class: 'controls' },
      field('Text', this.#search),
      field('Key', this.#key),
      field('Node', this.#node),
      field('Operations', this.#operations),
      element('span', { class: 'buttons' }, this.#earlier, this.#later),
    );
    controls.addEventListener('input', ({ target }) => {
      if (target === this.#operations) this.#all = entriesOf(page, this.#operations.checked);
      this.#find();
    });
    this.#earlier.addEventListener('click', () => this.#draw(this.#first - ROWS_MAX, this.#first - 1));
    this.#later.addEventListener('click', () => this.#draw(this.#first + ROWS_MAX, this.#first + ROWS_MAX));
    root.append(controls, this.#rows, this.#told);
    this.#find();
  }

  /** Applies the filters, and shows what is around `entry`, or else around the anomaly. */
  #find(entry?: LogEntry): void {
    const given = ({ value }: { readonly value: string }) => (value.trim() === '' ? undefined : [value.trim()]);
    const wanted = this.#search.value.toLowerCase();
    const entries = filtered(this.#all, { nodes: given(this.#node), keys: given(this.#key) }, this.#page.trial.system);
    this.#found = [...entries].filter(({ text }) => text.toLowerCase().includes(wanted));
    const anomalyAt = this.#page.anomalies[0]?.at ?? 0;
    const middle = entry ? this.#found.indexOf(entry) : countLeading(this.#found, ({ at }) => at < anomalyAt);
    const row = this.#draw(Math.min(middle - ROWS_MAX / 2, this.#found.length - ROWS_MAX), middle);
    if (entry === undefined) return;
    row?.classList.add('chosen');
    this.#rows.focus({ preventScroll: true });
  }

  /** Returns the row of the entry at `middle`, to which it scrolls. */
  #draw(first: number, middle: number): HTMLElement | undefined {
    this.#first = Math.max(0, first);
    const rows = this.#found.slice(this.#first, this.#first + ROWS_MAX).map((entry) => this.#row(entry));
    const end = this.#first + rows.length;
    const total = this.#found.length;
    this.#rows.replaceChildren(...rows);
    this.#earlier.disabled = this.#first === 0;
    this.#later.disabled = end === total;
    const part = rows.length < total ? `${count(this.#first + 1)} to ${count(end)} of ` : '';
    const help = this.#isSearching ? ' Click a time to see the lines around it.' : '';
    this.#told.textContent = total === 0 ? 'No line of this page matches.' : `${part}${plural(total, 'line')}.${help}`;
    const row = rows[middle - this.#first] ?? rows.at(-1);
    this.#rows.scrollTop = (row?.offsetTop ?? 0) - this.#rows.clientHeight / 2;
    return row;
  }

  get #isSearching(): boolean {
    return this.#search.value !== '' || this.#key.value !== '';
  }

  #row(entry: LogEntry): HTMLElement {
    const style = { class: `entry-${entry.kind}` };
    const text = entryText(entry, this.#nodeWidth);
    if (!this.#isSearching) return element('span', style, text);
    const time = timeColumn(entry.at);
    const link = element('a', { href: '#log' }, time.trim());
    link.addEventListener('click', (event) => {
      event.preventDefault();
      this.#search.value = '';
      this.#key.value = '';
      this.#find(entry);
    });
    return element('span', style, time.replace(/\S+/, ''), link, text.slice(time.length));
  }
}

function entriesOf(page: PageData, withOperations: boolean): LogEntry[] {
  const operations = withOperations ? page.operations : [];
  return inTimeOrder([
    ...faultEntries(page.faults),
    ...operations.map(callEntry),
    ...nodeEntries(page.nodeEvents),
    ...page.logs.map(lineEntry),
    ...operations.filter(({ completedAt }) => completedAt !== null).map(answerEntry),
    ...page.anomalies.map(anomalyEntry),
  ]);
}
