import type { TraceEvent } from '../../../world/simulator/trace.ts';

/** Describes the first event in which two traces differ. Returns null if they are identical. */
export function firstDifference(left: readonly TraceEvent[], right: readonly TraceEvent[]): string | null {
  const shown = (event: TraceEvent | undefined) =>
    event === undefined ? 'nothing' : `${event.kind} at ${event.at} ns of node ${event.node} (${event.text})`;
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const a = left[i];
    const b = right[i];
    if (
      a !== undefined &&
      b !== undefined &&
      a.at === b.at &&
      a.kind === b.kind &&
      a.node === b.node &&
      a.digest === b.digest
    )
      continue;
    return `event ${i} differs: ${shown(a)} against ${shown(b)}`;
  }
  return null;
}
