/** Formats commands for users to copy. All shell quoting happens here. */

import { escapeToOneLine } from './escape-invisible.ts';
import { IS_WINDOWS } from './platform.ts';

/** The text as one POSIX shell word, quoted if necessary. */
export function quoteForPosixShell(text: string): string {
  // A control character would affect the terminal that shows the command, so write its bytes in octal, which bash and
  // zsh accept.
  if (escapeToOneLine(text) !== text) return `$'${[...text].map(escapeAnsiC).join('')}'`;
  // zsh expands "=name" to the path of a program.
  return /^(?!=)[\w./@:+=,%-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** Escapes a character for use inside $'…'. */
function escapeAnsiC(character: string): string {
  if (character === "'" || character === '\\') return `\\${character}`;
  if (escapeToOneLine(character) === character) return character;
  return [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}

/**
 * The text as one word for PowerShell. cmd and Git Bash read it too, unless it has a character that any of them
 * expands.
 */
export function quoteForWindows(text: string): string {
  if (/^[\w./:+=-]+$/.test(text)) return text;
  const escaped = escapeToOneLine(text);
  // Double quotes cannot hold a double quote, $, `, % or a final backslash. In single quotes, a single quote is
  // doubled. PowerShell treats typographic quotes like plain ones.
  return /["“”„$`%]|\\$/.test(escaped) ? `'${escaped.replace(/['‘’‚‛]/g, '$&$&')}'` : `"${escaped}"`;
}

/** Quotes for this platform's shell. Specs and workflows use `quoteForPosixShell` on every platform. */
export const quoteForUserShell = IS_WINDOWS ? quoteForWindows : quoteForPosixShell;

/** An Ordeal command, ready to paste: "npx ordeal repro NAME --store 'my store'". */
export function ordealCommand(...args: readonly (string | number)[]): string {
  return ['npx', 'ordeal', ...args.map((arg) => quoteForUserShell(String(arg)))].join(' ');
}

/** A hint for downloaded pages. It is needed because, outside a project, npx would look for Ordeal in the registry. */
export const WITHOUT_NPX_HINT =
  'Outside a project that has Ordeal, replace “npx ordeal” with “node DIR/bin/ordeal.mjs”; DIR is your checkout of Ordeal or a project’s node_modules/ordeal.';
