/** Splits the source of a user's function into code and strings, so that no comment or message is taken for code. */

const COMMENT = /\/\/[^\n]*|\/\*.*?\*\//;
const STRING = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"/;
const TEMPLATE = /`(?:\\.|\$\{[^}]*\}|\$(?!\{)|[^`\\$])*`/;
/** After an operand, a slash divides. */
const PATTERN = /\/(?<!(?:[\w$)\]'"`]|\+\+|--)(?<!\breturn)\s*\/)(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\//;
const NOT_CODE = new RegExp([COMMENT, STRING, TEMPLATE, PATTERN].map(({ source }) => source).join('|'), 'gs');

export function scanSource(userFunction: unknown): { readonly code: string; readonly strings: ReadonlySet<string> } {
  const strings = new Set<string>();
  const keepCode = (source: string): string =>
    source.replace(NOT_CODE, (token) => {
      if (!token.startsWith('/')) strings.add(token.slice(1, -1));
      const expressions = token.startsWith('`') ? token.match(/(?<=\$\{)[^}]*/g) : null;
      return ` ${(expressions ?? []).map(keepCode).join(' ')} `;
    });
  return { code: keepCode(String(userFunction)), strings };
}
