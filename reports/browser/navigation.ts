/**
 * Moves the timeline's selection to the next or previous anomaly, fault or operation, for buttons and keyboard
 * shortcuts.
 */

import type { TimelineModel } from './model.ts';
import { findOperations } from './search.ts';
import type { View } from './timeline/view.ts';

/** Zooms in on the impossible answer of the next anomaly in report order, wrapping around after the last. */
export function showNextAnomaly(model: TimelineModel, view: View): void {
  const { anomalies } = model.page;
  if (anomalies.length === 0) return;
  const next = (view.state.anomaly + 1) % anomalies.length;
  view.showProof(next);
  const culprit = model.byIndex.get(anomalies[next]?.culprit ?? -1);
  if (culprit !== undefined) view.showOperation(culprit);
}

/** Selects the next (1) or previous (-1) band of a fault. If none is selected, starts from the middle of the window. */
export function selectAdjacentFault({ bands, end }: TimelineModel, view: View, direction: 1 | -1): void {
  const { selected, from, to } = view.state;
  const middle = (from + to) / 2;
  const band =
    selected?.kind === 'fault'
      ? (selected.band ?? bands.findIndex(({ index }) => index === selected.index)) + direction
      : direction === 1
        ? bands.findIndex(({ startedAt }) => startedAt > middle)
        : bands.findLastIndex(({ startedAt }) => startedAt < middle);
  const next = bands[band];
  if (next === undefined) return;
  view.select({ kind: 'fault', index: next.index, band });
  view.reveal(next.startedAt, next.endedAt ?? end);
}

/** Selects the next or previous operation among those of the chosen key and the search. */
export function selectAdjacentOperation(model: TimelineModel, view: View, direction: 1 | -1): void {
  const { selected, from, to } = view.state;
  const operations = findOperations(model, view.state);
  const middle = (from + to) / 2;
  const selectedIndex = selected?.kind === 'op' ? selected.index : null;
  const next =
    direction === 1
      ? operations.find(({ invokedAt, index }) =>
          selectedIndex === null ? invokedAt >= middle : index > selectedIndex,
        )
      : operations.findLast(({ invokedAt, index }) =>
          selectedIndex === null ? invokedAt < middle : index < selectedIndex,
        );
  if (next === undefined) return;
  view.select({ kind: 'op', index: next.index });
  view.reveal(next.invokedAt, next.completedAt ?? next.invokedAt);
}
