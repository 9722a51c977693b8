/**
 * Lists the operations of the timeline's window in a table, for readers who can't see the canvas or want exact numbers.
 */

import { isPlainRead } from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';
import { formatCount, pluralize } from '../../runtime/text.ts';
import { formatGap, formatTime, formatTimeRange } from '../times.ts';
import { clientNameOf, describeRequest, formatValue } from '../wording.ts';
import { describeOperation } from './describe.ts';
import { createActivity } from './details.ts';
import { createElement } from './element.ts';
import { chooseWindowScale, sourceLocationOf, type TimelineModel, WINDOW_RESOLUTION } from './model.ts';
import { findOperations } from './search.ts';
import type { View } from './timeline/view.ts';

const ROWS_MAX = 25;
const OUTCOME_LABELS = { ok: '✓ ok', fail: '✗ fail', info: '? info' } as const;

export function mountOperationsTable(root: HTMLElement, model: TimelineModel, view: View): void {
  let page = 0;
  let timer = 0;
  const status = createElement('p', { class: 'note', 'aria-live': 'polite' });
  const body = createElement('tbody');
  const head = createElement('tr');
  const hasFileLocations = model.page.places !== null;
  // A `timeless` history has event positions instead of times, so it has no latencies.
  for (const name of [
    hasFileLocations ? 'where' : 'index',
    'client',
    'operation',
    'outcome',
    'answer',
    'from',
    model.page.trial.timeless ? 'to' : 'took',
    ...(model.nodes.length > 0 ? ['node'] : []),
  ])
    head.append(createElement('th', { scope: 'col' }, name));
  const previousButton = createElement('button', { type: 'button' }, 'Earlier');
  const nextButton = createElement('button', { type: 'button' }, 'Later');
  const buttons = createElement('p', { class: 'buttons' }, previousButton, nextButton);
  const draw = (): void => {
    const { from, to, key } = view.state;
    const inWindow = findOperations(model, view.state).filter(
      ({ invokedAt, completedAt }) => invokedAt <= to && (completedAt ?? model.end) >= from,
    );
    const pageCount = Math.max(1, Math.ceil(inWindow.length / ROWS_MAX));
    page = Math.min(page, pageCount - 1);
    const first = page * ROWS_MAX;
    const shown = inWindow.slice(first, first + ROWS_MAX);
    body.replaceChildren(...shown.flatMap((operation) => createRows(operation, model, view)));
    const keyPhrase = key === null ? '' : ` on key ${formatValue(key)}`;
    const rangePhrase =
      pageCount > 1 ? `Showing ${formatCount(first + 1)} to ${formatCount(first + shown.length)} of ` : '';
    const windowPhrase = formatTimeRange(from, to, chooseWindowScale(model, view.state, WINDOW_RESOLUTION));
    status.textContent =
      inWindow.length === 0
        ? `No operation${keyPhrase} in this window.`
        : `${rangePhrase}${pluralize(inWindow.length, 'operation')}${keyPhrase} from ${windowPhrase}.`;
    buttons.hidden = pageCount === 1;
    previousButton.disabled = page === 0;
    nextButton.disabled = page >= pageCount - 1;
  };
  previousButton.addEventListener('click', () => {
    page -= 1;
    draw();
  });
  nextButton.addEventListener('click', () => {
    page += 1;
    draw();
  });
  root.append(
    status,
    createElement(
      'div',
      { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': 'Operations in the window' },
      createElement('table', {}, createElement('thead', {}, head), body),
    ),
    buttons,
  );
  view.listen((state, before) => {
    const isUnchanged =
      state.from === before.from &&
      state.to === before.to &&
      state.key === before.key &&
      state.search === before.search &&
      state.selected === before.selected;
    if (isUnchanged) return;
    clearTimeout(timer);
    timer = window.setTimeout(() => {
      if (state.selected === before.selected) page = 0;
      draw();
    }, 150);
  });
  draw();
}

/** The selected operation gets a second row, with its events and log lines. */
function createRows(operation: Operation, model: TimelineModel, view: View): HTMLElement[] {
  const { index, process, outcome, completedAt, invokedAt } = operation;
  const { selected } = view.state;
  const link = createElement('a', { href: `#op=${index}` }, sourceLocationOf(model, operation) ?? String(index));
  link.addEventListener('click', (event) => {
    event.preventDefault();
    view.select({ kind: 'op', index });
    view.reveal(invokedAt, completedAt ?? invokedAt);
  });
  const row = createElement(
    'tr',
    {},
    createElement('th', { scope: 'row', class: 'n' }, link),
    createElement(
      'td',
      {},
      model.page.trial.notation?.anonymous ? '–' : clientNameOf(process, model.page.trial.notation),
    ),
    createElement('td', {}, describeRequest(operation)),
    createElement(
      'td',
      {},
      `${OUTCOME_LABELS[outcome]}${operation.error === null ? '' : ` (${operation.error.slice(0, 80)})`}`,
    ),
    createElement(
      'td',
      {},
      outcome === 'ok' && (isPlainRead(operation) || operation.result !== null) ? formatValue(operation.result) : '–',
    ),
    createElement('td', { class: 'n' }, formatTime(invokedAt, model.scale)),
    createElement(
      'td',
      { class: 'n' },
      completedAt === null
        ? '–'
        : model.page.trial.timeless
          ? formatTime(completedAt, model.scale)
          : formatGap(completedAt - invokedAt, model.scale),
    ),
  );
  if (model.nodes.length > 0) row.append(createElement('td', {}, operation.node ?? '–'));
  if (selected?.kind !== 'op' || selected.index !== index) return [row];
  row.className = 'selected';
  const activity = createActivity(model, describeOperation(model, operation));
  const cell = createElement('td', { colspan: String(row.cells.length) }, activity);
  return activity.hasChildNodes() ? [row, createElement('tr', { class: 'activity' }, cell)] : [row];
}
