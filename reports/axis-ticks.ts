/** Tick positions for a time axis. */

const MIN_SPACING_PIXELS = 75;

/** Picks round tick times in nanoseconds for an axis of `width` pixels. The step is 1, 2 or 5 times a power of ten. */
export function chooseAxisTicks(
  from: number,
  to: number,
  width: number,
): { readonly at: readonly number[]; readonly step: number } {
  // A record's resolution is one nanosecond or one event.
  const minStep = Math.max(1, ((to - from) * MIN_SPACING_PIXELS) / Math.max(MIN_SPACING_PIXELS, width));
  const power = 10 ** Math.floor(Math.log10(minStep));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((candidate) => candidate >= minStep) ?? minStep;
  const at: number[] = [];
  for (let tick = Math.ceil(from / step) * step; tick <= to; tick += step) at.push(tick);
  return { at, step };
}
