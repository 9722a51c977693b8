/** Escapes text so that it cannot hide, reorder or overwrite neighbouring text in a page or a terminal. */

/** Controls, bidirectional formatting, zero-width characters, line separators, specials and lone surrogates. */
const HIDDEN =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\uffff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

/** Escapes invisible and text-reordering characters in the form `\u202e`. Keeps tabs and line feeds. */
export function escapeInvisible(text: string): string {
  return text.replace(HIDDEN, (hidden) => `\\u${hidden.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Like `escapeInvisible`, but also escapes line feeds and tabs. For text that must stay on one line, such as a file
 * name or error message.
 */
export function escapeToOneLine(text: string): string {
  return escapeInvisible(text).replaceAll('\n', '\\n').replaceAll('\t', '\\t');
}
