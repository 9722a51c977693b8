/** The forms in which a text occurs among bytes. Bytes are held as Latin-1 text, one character for each. */

/** A shorter piece of base64 would occur by chance. */
const BASE64_CHARS_MIN = 6;

export const encodeAsBytes = (text: string): string =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/**
 * The base64 of some bytes at each of the three alignments. The forms lack the characters that also depend on
 * neighbouring bytes, so they also match if the first or last byte differs.
 */
export function listBase64Forms(bytes: string): string[] {
  return [0, 1, 2].map((shift) =>
    btoa(' '.repeat(shift) + bytes).slice(Math.ceil((shift * 4) / 3), Math.floor(((shift + bytes.length) * 4) / 3)),
  );
}

/** The bytes by which a text can be found: its UTF-8, and then its base64. */
export function listByteForms(text: string): string[] {
  const bytes = encodeAsBytes(text);
  return [bytes, ...listBase64Forms(bytes).filter((form) => form.length >= BASE64_CHARS_MIN)];
}
