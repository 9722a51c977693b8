/** The details pane: the selected or hovered item, its raw record, and its node's log around that time. */

import { countLeading } from '../../history/lists.ts';
import type { LogLine } from '../../history/trial-records.ts';
import { formatDuration } from '../times.ts';
import { formatValue } from '../wording.ts';
import { describeSelection } from './describe.ts';
import { createElement } from './element.ts';
import type { TimelineModel } from './model.ts';
import type { View } from './timeline/view.ts';

const LOG_LINES_MAX = 14;
const LOG_AROUND_NS = 1e9;

export class DetailsPane {
  readonly element: HTMLElement;
  readonly #model: TimelineModel;
  readonly #view: View;
  readonly #liveRegion: HTMLElement;
  readonly #body: HTMLElement;
  /** One element for all items, so that it stays open or closed. */
  readonly #rawRecord = createElement('details');
  #shownSelectionJson = '';

  constructor(model: TimelineModel, view: View) {
    this.#model = model;
    this.#view = view;
    this.#liveRegion = createElement('p', { class: 'offscreen', 'aria-live': 'polite' });
    this.#body = createElement('div', { class: 'details-body' });
    this.element = createElement(
      'div',
      { class: 'details', role: 'region', 'aria-label': 'Details' },
      this.#liveRegion,
      this.#body,
    );
    view.listen((state, before) => {
      if (state.selected !== before.selected || state.hovered !== before.hovered) this.#update();
    });
    this.#update();
  }

  #update(): void {
    const { selected, hovered } = this.#view.state;
    const subject = hovered ?? selected;
    const selectionJson = JSON.stringify(subject);
    if (selectionJson === this.#shownSelectionJson) return;
    this.#shownSelectionJson = selectionJson;
    const details = subject === null ? null : describeSelection(this.#model, subject);
    if (details === null) {
      this.#body.replaceChildren(
        createElement(
          'p',
          { class: 'hint' },
          'Point at anything to see it here; click to select it. Press ? for keyboard shortcuts.',
        ),
      );
      return;
    }
    const rows = details.rows.flatMap(([name, text]) => (text ? [[name, text] as const] : []));
    if (subject === selected)
      this.#liveRegion.textContent = `${details.title}. ${rows.map((row) => row.join(': ')).join('; ')}`;
    const facts = createElement('div', { class: 'details-facts' }, createElement('h3', {}, details.title));
    const list = createElement('dl', { class: 'rows' });
    for (const [name, text] of rows)
      list.append(createElement('div', {}, createElement('dt', {}, name), createElement('dd', {}, text)));
    facts.append(list);
    if (details.key !== null && details.key !== this.#view.state.key) {
      const keyToFollow = details.key;
      const button = createElement('button', { type: 'button' }, `Follow key ${formatValue(keyToFollow)}`);
      button.addEventListener('click', () => this.#view.set({ key: keyToFollow }));
      facts.append(button);
    }
    const side = createElement('div', { class: 'details-side' });
    if (details.node !== null) side.append(...this.#buildLogExcerpt(details.node, details.since, details.at));
    if (details.raw !== null) {
      const fields = Object.entries(details.raw).filter(([, json]) => json !== null);
      const text = fields.map(([name, json]) => `${name}: ${JSON.stringify(json)}`).join('\n');
      this.#rawRecord.replaceChildren(
        createElement('summary', {}, 'Record'),
        createElement('pre', { tabindex: '0' }, text),
      );
      side.append(this.#rawRecord);
    }
    this.#body.replaceChildren(facts, side);
  }

  #buildLogExcerpt(node: string, since: number, at: number): Node[] {
    const lines = this.#model.page.logs.filter(
      (line) => line.node === node && line.at >= since - LOG_AROUND_NS && line.at <= at + LOG_AROUND_NS,
    );
    if (lines.length === 0) return [];
    const middle = countLeading(lines, (line) => line.at < at);
    const first = Math.max(0, middle - LOG_LINES_MAX / 2);
    const formatLine = (line: LogLine): string =>
      `${line.at >= at ? '+' : '−'}${formatDuration(Math.abs(line.at - at))}  ${line.level}  ${line.text}`;
    return [
      createElement('h3', {}, `Log of ${node} around that time`),
      createElement(
        'pre',
        { tabindex: '0' },
        lines
          .slice(first, first + LOG_LINES_MAX)
          .map(formatLine)
          .join('\n'),
      ),
    ];
  }
}
