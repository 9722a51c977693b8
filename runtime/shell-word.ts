/** Formats commands for users to copy. All shell quoting happens here. */

import { IS_WINDOWS } from './platform.ts';
import { oneLine } from './visible.ts';

/** The text as one POSIX shell word, quoted if necessary. */
export function shellWord(text: string): string {
  // A control character would affect the terminal that shows the command, so write its bytes in octal, which bash and
  // zsh accept.
  if (oneLine(text) !== text) return `$'${[...text].map(plainly).join('')}'`;
  // zsh expands "=name" to the path of a program.
  return /^(?!=)[\w./@:+=,%-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** Escapes a character for use inside $'…'. */
function plainly(character: string): string {
  if (character === "'" || character === '\\') return `\\${character}`;
  if (oneLine(character) === character) return character;
  return [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}

/**
 * The text as one word for PowerShell. cmd and Git Bash read it too, unless it has a character that any of them
 * expands.
 */
export function windowsWord(text: string): string {
  if (/^[\w./:+=-]+$/.test(text)) return text;
  const shown = oneLine(text);
  // PowerShell takes typographic quotes for quotes.
  return /["“”„$`%]|\\$/.test(shown) ? `'${shown.replace(/['‘’‚‛]/g, '$&$&')}'` : `"${shown}"`;
}

/** A word for the user's own shell. Specs and workflows use `shellWord` on every platform. */
export const typedWord = IS_WINDOWS ? windowsWord : shellWord;

/** An Ordeal command, ready to paste: "npx ordeal repro NAME --store 'my store'". */
export function ordealCommand(...words: readonly (string | number)[]): string {
  return ['npx', 'ordeal', ...words.map((word) => typedWord(String(word)))].join(' ');
}

/** A hint for downloaded pages. It is needed because, outside a project, npx would look for Ordeal in the registry. */
export const WITHOUT_NPX =
  'Outside a project that has Ordeal, replace “npx ordeal” with “node DIR/bin/ordeal.mjs”; DIR is your checkout of Ordeal or a project’s node_modules/ordeal.';
