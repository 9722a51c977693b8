/** The details pane: the selected or hovered item, its raw record, and its node's events and log around that time. */

import { formatValue } from '../wording.ts';
import { describeSelection, type SelectionDetails } from './describe.ts';
import { createElement } from './element.ts';
import type { TimelineModel } from './model.ts';
import { createOperationEvents } from './operation-events.ts';
import { createNodeLog, createOperationLog } from './operation-log.ts';
import type { View } from './timeline/view.ts';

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
    if (subject === selected)
      this.#liveRegion.textContent = `${details.title}. ${listRows(details)
        .map((row) => row.join(': '))
        .join('; ')}`;
    const facts = createFacts(details);
    if (details.key !== null && details.key !== this.#view.state.key) {
      const keyToFollow = details.key;
      const button = createElement('button', { type: 'button' }, `Follow key ${formatValue(keyToFollow)}`);
      button.addEventListener('click', () => this.#view.set({ key: keyToFollow }));
      facts.append(button);
    }
    const side = createActivity(this.#model, details);
    if (details.raw !== null) {
      const fields = Object.entries(details.raw).filter(([, json]) => json !== null);
      const text = fields.map(([name, json]) => `${name}: ${JSON.stringify(json)}`).join('\n');
      this.#rawRecord.replaceChildren(
        createElement('summary', {}, 'Record'),
        createElement('pre', { tabindex: '0' }, text),
      );
      facts.append(this.#rawRecord);
    }
    this.#body.replaceChildren(facts, side);
  }
}

const listRows = ({ rows }: SelectionDetails) => rows.flatMap(([name, text]) => (text ? [[name, text] as const] : []));

export function createFacts(details: SelectionDetails): HTMLElement {
  const rows = listRows(details).map(([name, text]) =>
    createElement('div', {}, createElement('dt', {}, name), createElement('dd', {}, text)),
  );
  const list = createElement('dl', { class: 'rows' }, ...rows);
  return createElement('div', { class: 'details-facts' }, createElement('h3', {}, details.title), list);
}

/** What the item's node did and logged at the time. */
export function createActivity({ page }: TimelineModel, { operation, node, since, at }: SelectionDetails): HTMLElement {
  const side = createElement('div', { class: 'details-side' });
  if (operation !== undefined) side.append(...createOperationEvents(page, operation));
  const log = operation ? createOperationLog(page, operation) : createNodeLog(page, { node, from: since, to: at });
  if (log !== null) side.append(createElement('h3', {}, 'Logged around that time'), log);
  return side;
}
