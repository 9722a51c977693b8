/**
 * Formats the examples in `--help`, and wraps help to the terminal width. Commander wraps its own output, but not the
 * notes, tables and examples that we append.
 */

export interface HelpExample {
  /** A shell command without placeholders. It may be wrapped at any space, so no quoted argument may contain one. */
  readonly command: string;
  readonly explanation: string;
}

/** Width for pipes and terminals of unknown size; the same default as commander's. */
const DEFAULT_COLUMNS = 80;
/** Wrapped text is aligned with a second column only if that column starts within this fraction of the width. */
const HANGING_INDENT_SHARE_MAX = 0.7;
const EXAMPLES_HEADING = 'Examples:';
const COMMENT_PREFIX = '  # ';
const LINE_CONTINUATION = ' \\';

/**
 * Formats examples so that they can be pasted into a shell. Each explanation is a comment on its own line, because
 * interactive zsh and cmd.exe would pass a trailing comment to the command as arguments.
 */
export function formatExamples(examples: readonly HelpExample[]): string {
  const lines = examples.flatMap(({ command, explanation }) => [COMMENT_PREFIX + explanation, `  ${command}`]);
  return ['', EXAMPLES_HEADING, ...lines].join('\n');
}

/** Wraps text to `columns`. Examples, which reach from their heading to the next blank line, stay valid shell input. */
export function wrapHelp(text: string, columns = DEFAULT_COLUMNS): string {
  const wrapped: string[] = [];
  let isInExamples = false;
  for (const line of joinParagraphs(text.split('\n'))) {
    if (line === '') isInExamples = false;
    wrapped.push(isInExamples ? wrapExampleLine(line, columns) : wrapLine(line, columns));
    if (line === EXAMPLES_HEADING) isInExamples = true;
  }
  return wrapped.join('\n');
}

/** Joins consecutive lines of prose into one. Blank lines, indented lines and headings are not prose. */
function joinParagraphs(lines: readonly string[]): string[] {
  const joined: string[] = [];
  let followsProse = false;
  for (const line of lines) {
    const isProse = /^[^\s].*[^:]$/.test(line);
    joined.push(isProse && followsProse ? `${joined.pop()} ${line}` : line);
    followsProse = isProse;
  }
  return joined;
}

/** Continues a comment with `#`, and a command with a backslash. */
function wrapExampleLine(line: string, columns: number): string {
  if (line.length <= columns) return line;
  if (line.startsWith(COMMENT_PREFIX)) {
    const comment = wrapLine(line.slice(COMMENT_PREFIX.length), columns - COMMENT_PREFIX.length);
    return comment.replace(/^/gm, COMMENT_PREFIX);
  }
  const extraIndent = '  ';
  const command = wrapLine(line, columns - extraIndent.length - LINE_CONTINUATION.length);
  return command.replaceAll('\n', `${LINE_CONTINUATION}\n${extraIndent}`);
}

/** Aligns continuation lines with a table's second column, or else with the line's own indent. */
function wrapLine(line: string, columns: number): string {
  if ([...line].length <= columns) return line;
  const indent = /^\s*/.exec(line)?.[0].length ?? 0;
  // A table's second column starts after the first gap of two or more spaces.
  const secondColumn = /^\s*\S.*?\s{2,}/.exec(line)?.[0].length ?? indent;
  const hangingIndent = secondColumn <= columns * HANGING_INDENT_SHARE_MAX ? secondColumn : indent + 4;
  let rest = line;
  let wrapped = '';
  while ([...rest].length > columns) {
    const cut = rest.lastIndexOf(' ', columns);
    if (cut <= hangingIndent) break;
    wrapped += `${rest.slice(0, cut).trimEnd()}\n`;
    rest = ' '.repeat(hangingIndent) + rest.slice(cut).trimStart();
  }
  return wrapped + rest;
}
