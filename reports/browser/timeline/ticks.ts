/** Tick positions for a time axis. */

/** Picks round tick times in nanoseconds, at least 75 pixels apart. The step is 1, 2 or 5 times a power of ten. */
export function ticks(
  from: number,
  to: number,
  width: number,
): { readonly at: readonly number[]; readonly step: number } {
  // A record's resolution is one nanosecond or one event.
  const rough = Math.max(1, ((to - from) * 75) / Math.max(75, width));
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((candidate) => candidate >= rough) ?? rough;
  const at: number[] = [];
  for (let tick = Math.ceil(from / step) * step; tick <= to; tick += step) at.push(tick);
  return { at, step };
}
