/**
 * Packs where each operation stands in its file, such as "line 5 of ann.csv". Written out, 100,000 places would fill a
 * fifth of the page.
 */

export interface Places {
  /** The text before and after the number. */
  readonly patterns: readonly (readonly [before: string, after: string])[];
  /** Each operation's index into `patterns`, or -1 if it has no place. */
  readonly pattern: readonly number[];
  /** Each operation's number minus that of the one before. */
  readonly steps: readonly number[];
}

export function packPlaces(texts: readonly (string | null)[]): Places {
  const patterns = new Map<string, number>();
  const pattern: number[] = [];
  const steps: number[] = [];
  let last = 0;
  for (const text of texts) {
    const [, before, digits = last, after] = /^(\D*)(\d+)(.*)$/s.exec(text ?? '') ?? [];
    const around = `${before}0${after}`;
    if (before !== undefined && !patterns.has(around)) patterns.set(around, patterns.size);
    pattern.push(before === undefined ? -1 : (patterns.get(around) ?? -1));
    steps.push(Number(digits) - last);
    last = Number(digits);
  }
  const split = (around: string) =>
    [around.slice(0, around.indexOf('0')), around.slice(around.indexOf('0') + 1)] as const;
  return { patterns: [...patterns.keys()].map(split), pattern, steps };
}

/** The place of the page's n-th operation. */
export function placeAt({ patterns, pattern, steps }: Places, position: number): string | null {
  const around = patterns[pattern[position] ?? -1];
  let number = 0;
  for (let at = 0; at <= position; at++) number += steps[at] ?? 0;
  return around?.join(String(number)) ?? null;
}
