/**
 * Wraps help to the terminal width. Commander wraps its own output, but not the notes, tables and examples that we
 * append.
 */

/** Width for pipes and terminals of unknown size; the same default as commander's. */
const COLUMNS = 80;
/** Wrapped text is aligned with a second column only if that column starts within this fraction of the width. */
const HANGING_MAX = 0.7;
const EXAMPLES = /(?<=^Examples:\n)(?:.+\n?)+/m;

/** Wraps text to `columns`. Consecutive unindented lines form one paragraph. */
export function wrappedHelp(text: string, columns = COLUMNS): string {
  const lines: string[] = [];
  let paragraph = false;
  for (const line of text.replace(EXAMPLES, (table) => fittedExamples(table, columns)).split('\n')) {
    const plain = /^[^\s].*[^:]$/.test(line);
    if (plain && paragraph) lines.push(`${lines.pop()} ${line}`);
    else lines.push(line);
    paragraph = plain;
  }
  return lines.map((line) => wrappedLine(line, columns)).join('\n');
}

/**
 * If the table is too wide, each explanation goes below its command. A command that is too long can still be pasted.
 */
function fittedExamples(table: string, columns: number): string {
  if (table.split('\n').every((line) => [...line].length <= columns)) return table;
  return table.replace(/^ +(.+?)(?: {2,}(.+))?$/gm, (_, command: string, explanation?: string) => {
    const line = `  ${command}`;
    const pasted = line.length <= columns ? line : wrappedLine(line, columns - 4).replaceAll('\n', ' \\\n  ');
    return explanation === undefined ? pasted : `${pasted}\n      ${explanation}`;
  });
}

/** Aligns continuation lines with a table's second column, or else with the line's own indent. */
function wrappedLine(line: string, columns: number): string {
  if ([...line].length <= columns) return line;
  const indent = /^\s*/.exec(line)?.[0].length ?? 0;
  const second = /^\s*\S.*?\s{2,}/.exec(line)?.[0].length ?? indent;
  const hanging = second <= columns * HANGING_MAX ? second : indent + 4;
  let rest = line;
  let out = '';
  while ([...rest].length > columns) {
    const cut = rest.lastIndexOf(' ', columns);
    if (cut <= hanging) break;
    out += `${rest.slice(0, cut).trimEnd()}\n`;
    rest = ' '.repeat(hanging) + rest.slice(cut).trimStart();
  }
  return out + rest;
}
