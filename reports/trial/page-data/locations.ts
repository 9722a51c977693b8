/**
 * Packs each operation's location in its imported file, such as "line 5 of ann.csv", for embedding in a report. A
 * location is split into a shared text pattern and a delta-encoded number. Written out, 100,000 would fill a fifth of
 * the page.
 */

export interface PackedLocations {
  /** The text before and after the number. */
  readonly patterns: readonly (readonly [before: string, after: string])[];
  /** Each operation's index into `patterns`, or -1 if it has no location. */
  readonly pattern: readonly number[];
  /** Each operation's number minus that of the one before. */
  readonly steps: readonly number[];
}

export function packLocations(texts: readonly (string | null)[]): PackedLocations {
  const patterns = new Map<string, number>();
  const pattern: number[] = [];
  const deltas: number[] = [];
  let last = 0;
  for (const text of texts) {
    // Split the text around its first number.
    const [, before, digits = last, after] = /^(\D*)(\d+)(.*)$/s.exec(text ?? '') ?? [];
    // `before` has no digits, so the first "0" marks where the number goes.
    const template = `${before}0${after}`;
    if (before !== undefined && !patterns.has(template)) patterns.set(template, patterns.size);
    pattern.push(before === undefined ? -1 : (patterns.get(template) ?? -1));
    deltas.push(Number(digits) - last);
    last = Number(digits);
  }
  const split = (template: string) =>
    [template.slice(0, template.indexOf('0')), template.slice(template.indexOf('0') + 1)] as const;
  return { patterns: [...patterns.keys()].map(split), pattern, steps: deltas };
}

/** The location of the page's n-th operation. */
export function unpackLocation({ patterns, pattern, steps: deltas }: PackedLocations, position: number): string | null {
  const template = patterns[pattern[position] ?? -1];
  let number = 0;
  for (let at = 0; at <= position; at++) number += deltas[at] ?? 0;
  return template?.join(String(number)) ?? null;
}
