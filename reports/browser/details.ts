/** The details pane: the selected or hovered item, its raw record, and its node's log around that time. */

import { countLeading } from '../../history/lists.ts';
import type { LogLine } from '../../history/trial-records.ts';
import { duration } from '../times.ts';
import { value } from '../wording.ts';
import { describe } from './describe.ts';
import { element } from './element.ts';
import type { Model } from './model.ts';
import type { View } from './timeline/view.ts';

const LOG_LINES_MAX = 14;
const LOG_AROUND_NS = 1e9;

export class Details {
  readonly element: HTMLElement;
  readonly #model: Model;
  readonly #view: View;
  readonly #live: HTMLElement;
  readonly #body: HTMLElement;
  /** One element for all items, so that it stays open or closed. */
  readonly #record = element('details');
  #shown = '';

  constructor(model: Model, view: View) {
    this.#model = model;
    this.#view = view;
    this.#live = element('p', { class: 'offscreen', 'aria-live': 'polite' });
    this.#body = element('div', { class: 'details-body' });
    this.element = element(
      'div',
      { class: 'details', role: 'region', 'aria-label': 'Details' },
      this.#live,
      this.#body,
    );
    view.listen((state, before) => {
      if (state.selected !== before.selected || state.hovered !== before.hovered) this.#show();
    });
    this.#show();
  }

  #show(): void {
    const { selected, hovered } = this.#view.state;
    const subject = hovered ?? selected;
    const key = JSON.stringify(subject);
    if (key === this.#shown) return;
    this.#shown = key;
    const described = subject === null ? null : describe(this.#model, subject);
    if (described === null) {
      this.#body.replaceChildren(
        element(
          'p',
          { class: 'hint' },
          'Point at anything to see it here; click to select it. Press ? for keyboard shortcuts.',
        ),
      );
      return;
    }
    const rows = described.facts.flatMap(([name, text]) => (text ? [[name, text] as const] : []));
    if (subject === selected)
      this.#live.textContent = `${described.title}. ${rows.map((row) => row.join(': ')).join('; ')}`;
    const facts = element('div', { class: 'details-facts' }, element('h3', {}, described.title));
    const list = element('dl', { class: 'rows' });
    for (const [name, text] of rows) list.append(element('div', {}, element('dt', {}, name), element('dd', {}, text)));
    facts.append(list);
    if (described.key !== null && described.key !== this.#view.state.key) {
      const wanted = described.key;
      const button = element('button', { type: 'button' }, `Follow key ${value(wanted)}`);
      button.addEventListener('click', () => this.#view.set({ key: wanted }));
      facts.append(button);
    }
    const side = element('div', { class: 'details-side' });
    if (described.node !== null) side.append(...this.#log(described.node, described.since, described.at));
    if (described.raw !== null) {
      const fields = Object.entries(described.raw).filter(([, json]) => json !== null);
      const text = fields.map(([name, json]) => `${name}: ${JSON.stringify(json)}`).join('\n');
      this.#record.replaceChildren(element('summary', {}, 'Record'), element('pre', { tabindex: '0' }, text));
      side.append(this.#record);
    }
    this.#body.replaceChildren(facts, side);
  }

  #log(node: string, since: number, at: number): Node[] {
    const lines = this.#model.page.logs.filter(
      (line) => line.node === node && line.at >= since - LOG_AROUND_NS && line.at <= at + LOG_AROUND_NS,
    );
    if (lines.length === 0) return [];
    const middle = countLeading(lines, (line) => line.at < at);
    const first = Math.max(0, middle - LOG_LINES_MAX / 2);
    const write = (line: LogLine): string =>
      `${line.at >= at ? '+' : '−'}${duration(Math.abs(line.at - at))}  ${line.level}  ${line.text}`;
    return [
      element('h3', {}, `Log of ${node} around that time`),
      element(
        'pre',
        { tabindex: '0' },
        lines
          .slice(first, first + LOG_LINES_MAX)
          .map(write)
          .join('\n'),
      ),
    ];
  }
}
