/** Chooses the labels for one row of fault bands on a timeline. A band is a period in which a fault was active. */

import type { FaultPeriod } from '../diagnosis/faults/periods.ts';

/**
 * Merges overlapping bands of the same fault (the same `index`), so that one label names all their nodes.
 * Bands overlap when, for example, nodes that were killed together restart at different times. Partitions are never
 * merged. `bands` must be of one kind and sorted by start.
 */
export function mergeFaultLabels(bands: readonly FaultPeriod[]): FaultPeriod[] {
  const labels: FaultPeriod[] = [];
  for (const band of bands) {
    const last = labels.at(-1);
    if (
      last?.index !== band.index ||
      band.traits.messages === 'blocked' ||
      band.startedAt >= (last.endedAt ?? Infinity)
    ) {
      labels.push(band);
      continue;
    }
    const endedAt = last.endedAt === null || band.endedAt === null ? null : Math.max(last.endedAt, band.endedAt);
    const merged = { ...last, endedAt, targets: [...new Set([...last.targets, ...band.targets])] };
    labels[labels.length - 1] = merged;
  }
  return labels;
}
