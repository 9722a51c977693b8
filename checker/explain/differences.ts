/** Shortens long texts, such as a model's states, so that a reader still sees how they differ. */

/** How many characters stand before a difference. */
const CONTEXT_CHARACTERS = 12;

/**
 * Shortens each text to about `max` characters. It keeps the places where it first differs from each of the others, so
 * different texts stay different.
 */
export function excerptDifferences(texts: readonly string[], max: number): string[] {
  const width = Math.max(2 * CONTEXT_CHARACTERS, Math.floor(max / Math.max(1, texts.length - 1)));
  return texts.map((text) => {
    const others = texts.filter((other) => other !== text);
    if (text.length <= max) return text;
    let excerpt = '';
    let end = 0;
    const places = others.length === 0 ? [0] : others.map((other) => commonPrefixLength(text, other));
    for (const place of places.sort((a, b) => a - b)) {
      const from = Math.max(end, place - CONTEXT_CHARACTERS);
      const to = Math.max(end, Math.max(0, place - CONTEXT_CHARACTERS) + width);
      excerpt += `${from > end ? '…' : ''}${text.slice(from, to)}`;
      end = to;
    }
    // A cut may have parted a surrogate pair.
    return `${excerpt.replace(/\p{Surrogate}/gu, '')}${end < text.length ? '…' : ''}`;
  });
}

export function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
