/** Masks secrets in source code. The patterns for logs would take `token = next + 1` for a password. */

import { maskSecrets } from './mask.ts';
import { SECRET_NAME } from './names.ts';

const SECRET_IDENTIFIER = new RegExp(`${SECRET_NAME}(?:s|_?key)?(?![a-z])|passw|private_?key`, 'i');
/** Characters are matched so that '"' opens no string. A longer text in single quotes may be two lifetimes of Rust. */
const TOKEN =
  /(?<comment>\/\/.*|\/\*.*?(?:\*\/|$)|^\s*\* (?!.*;\s*$).*)|'(?:\\.|[^\\])'|\br#+".*?"#+|\bR"\w*\(.*?\)\w*"|"(?:\\.|[^"\\])*(?:"|\\?$)|`[^`]*(?:`|$)/g;
const STRING = /^([rR]?#*["`]).*?(["`]#*)?$/;
/** The value of a declaration or a call may follow in the next line. */
const CONTINUES = /[=(\\+]\s*$|=\s*[{[]\s*$/;

/**
 * Masks known values anywhere, and all strings in a statement that names a secret. Other strings and comments are
 * masked like log lines.
 */
export function maskSourceLines(lines: readonly string[]): string[] {
  let isSecret = false;
  return lines.map((line, index) => {
    const isContinued = CONTINUES.test(lines[index - 1] ?? '') || /^\s*"/.test(line);
    isSecret = (isSecret && isContinued) || namesSecret(line);
    return maskSecrets(line, { onlyKnownValues: true }).replace(TOKEN, (token, comment?: string) => {
      if (comment !== undefined) return maskSecrets(isSecret ? token.replace(/"[^"]+"/g, '"***"') : token);
      return isSecret && token !== '""' ? token.replace(STRING, '$1***$2') : maskSecrets(token);
    });
  });
}

const namesSecret = (line: string): boolean => SECRET_IDENTIFIER.test(line.replace(/(?<=[a-z])(?=[A-Z])/g, '_'));
