/**
 * Controls above the timeline: key selector, search, message filters, and buttons that mirror the keyboard shortcuts.
 */

import { formatCount } from '../../runtime/text.ts';
import { formatKeyName } from '../wording.ts';
import { createElement } from './element.ts';
import { findTimedOrder } from './linearization-points.ts';
import type { TimelineModel } from './model.ts';
import { selectAdjacentOperation, showNextAnomaly } from './navigation.ts';
import { findOperations, isSearching } from './search.ts';
import type { View } from './timeline/view.ts';

/** The key selector lists at most this many keys. Search still finds the others. */
const KEYS_LISTED_MAX = 2000;

export interface TimelineControls {
  readonly element: HTMLElement;
  readonly search: HTMLInputElement;
  readonly help: HTMLButtonElement;
  readonly showStatus: (text: string) => void;
}

export function createControls(model: TimelineModel, view: View): TimelineControls {
  const bar = createElement('div', { class: 'controls' });
  const status = createElement('output', { class: 'said' });
  const search = createSearchField(model, view);
  const createButton = (text: string, title: string, run: () => void): HTMLButtonElement => {
    const created = createElement('button', { type: 'button', title }, text);
    created.addEventListener('click', run);
    return created;
  };
  if (model.keys.length > 0) bar.append(createKeySelector(model, view));
  bar.append(createOrderCheckbox(model, view), search.field);
  if (model.messages.length > 0) bar.append(...createMessageFilters(model, view));
  const group = createElement('span', { class: 'buttons' });
  group.append(
    createButton('−', 'zoom out (s)', () => view.zoom(1 / 0.6)),
    createButton('+', 'zoom in (w)', () => view.zoom(0.6)),
    createButton('Whole trial', 'whole trial (0)', () => view.setWindow(0, model.end)),
  );
  if (model.page.anomalies.length > 0)
    group.append(
      createButton('Whole proof', 'the whole proof (p)', () => view.showProof(view.state.anomaly)),
      createButton('Next anomaly', 'next anomaly (e)', () => showNextAnomaly(model, view)),
    );
  const help = createButton('?', 'keyboard shortcuts (?)', () => {});
  help.setAttribute('aria-label', 'Help: keys');
  group.append(help);
  bar.append(group, status);
  return {
    element: bar,
    search: search.input,
    help,
    showStatus: (text) => {
      status.textContent = text;
    },
  };
}

/** An option's value is "=" followed by its key, so that an empty key differs from "all keys", whose value is "". */
function createKeySelector(model: TimelineModel, view: View): HTMLElement {
  const select = createElement('select', { id: 'key-focus' }, createElement('option', { value: '' }, 'all keys'));
  const failing = new Set(model.page.anomalies.map((anomaly) => anomaly.key));
  const listed = [
    ...model.keys.filter((key) => failing.has(key)),
    ...model.keys.filter((key) => !failing.has(key)),
  ].slice(0, KEYS_LISTED_MAX);
  for (const key of listed)
    select.append(
      createElement(
        'option',
        { value: `=${key}` },
        failing.has(key) ? `${formatKeyName(key)} (anomaly)` : formatKeyName(key),
      ),
    );
  const syncFromView = (): void => {
    select.value = view.state.key === null ? '' : `=${view.state.key}`;
  };
  select.addEventListener('change', () => view.set({ key: select.value === '' ? null : select.value.slice(1) }));
  view.listen((state, before) => {
    if (state.key !== before.key) syncFromView();
  });
  syncFromView();
  return createElement('span', { class: 'field' }, createElement('label', { for: 'key-focus' }, 'Key'), select);
}

/** The checkbox is visible only if the page has a linearization order for the focused key. */
function createOrderCheckbox(model: TimelineModel, view: View): HTMLElement {
  const box = createElement('input', { type: 'checkbox', id: 'order' });
  const field = createElement(
    'span',
    { class: 'field' },
    box,
    createElement('label', { for: 'order' }, 'Show the order'),
  );
  const syncFromView = (): void => {
    box.checked = view.state.showsOrder;
    field.hidden = findTimedOrder(model, view.state.key) === null;
  };
  box.addEventListener('change', () => view.set({ showsOrder: box.checked }));
  view.listen((state, before) => {
    if (state.key !== before.key || state.showsOrder !== before.showsOrder) syncFromView();
  });
  syncFromView();
  return field;
}

function createSearchField(
  model: TimelineModel,
  view: View,
): { readonly field: HTMLElement; readonly input: HTMLInputElement } {
  const input = createElement('input', {
    type: 'search',
    id: 'search',
    placeholder: 'key, value, client 3, info, error …',
    autocomplete: 'off',
    spellcheck: 'false',
  });
  const hitCounter = createElement('output', { class: 'tally' });
  let timer = 0;
  input.addEventListener('input', () => {
    clearTimeout(timer);
    timer = window.setTimeout(() => {
      view.set({ search: input.value });
    }, 120);
  });
  // The URL can also set the search.
  view.listen((state, before) => {
    const { search, selected, key } = state;
    if (search === before.search && selected === before.selected && key === before.key) return;
    if (search !== before.search && input.value !== search) input.value = search;
    const hits = findOperations(model, state);
    const selectedHit = selected?.kind === 'op' ? hits.findIndex(({ index }) => index === selected.index) : -1;
    const total = formatCount(hits.length);
    const count = selectedHit < 0 ? `${total} found` : `${formatCount(selectedHit + 1)} of ${total}`;
    hitCounter.textContent = isSearching(state) ? count + (key === null ? '' : ` on ${formatKeyName(key)}`) : '';
  });
  input.addEventListener('keydown', (event) => {
    if (event.key === 'Enter') {
      if (view.state.search !== input.value) view.set({ search: input.value });
      selectAdjacentOperation(model, view, event.shiftKey ? -1 : 1);
    }
    if (event.key === 'Escape') {
      input.value = '';
      view.set({ search: '' });
      input.blur();
    }
  });
  return {
    field: createElement(
      'span',
      { class: 'field' },
      createElement('label', { for: 'search' }, 'Search'),
      input,
      hitCounter,
    ),
    input,
  };
}

function createMessageFilters(model: TimelineModel, view: View): HTMLElement[] {
  const createSelect = (
    id: string,
    name: string,
    allLabel: string,
    options: readonly string[],
    field: 'messageType' | 'messageNode',
  ): HTMLElement => {
    const select = createElement('select', { id }, createElement('option', { value: '' }, allLabel));
    for (const option of options) select.append(createElement('option', { value: option }, option));
    select.addEventListener('change', () => view.set({ [field]: select.value }));
    view.listen((state) => {
      if (select.value !== state[field]) select.value = state[field];
    });
    return createElement('span', { class: 'field' }, createElement('label', { for: id }, name), select);
  };
  return [
    createSelect('message-type', 'Messages', 'all kinds', model.messageTypes, 'messageType'),
    createSelect('message-node', 'of', 'all nodes', model.nodes, 'messageNode'),
  ];
}
