/** Formats the fields of a type or a schema as a Markdown table, for the reference pages (pages.ts). */

export interface DocumentedField {
  /** A nested field has its path: "hunt.share". */
  readonly name: string;
  /** The names of its parameters, if it is a method. */
  readonly parameters?: readonly string[];
  /** Markdown, like the next two. */
  readonly type: string;
  /** A last sentence that begins with "Default:" goes into a column of its own, and replaces `default`. */
  readonly meaning: string;
  readonly default?: string;
  readonly isRequired: boolean;
}

export const code = (text: string): string => `\`${text}\``;

/** Settings are what a user writes, so only they have defaults. An empty column is left out. */
export function formatFieldTable(fields: readonly DocumentedField[], areSettings: boolean): string {
  const rows = fields.map(({ name, parameters, type, meaning: description, default: value, isRequired }) => {
    const [meaning = '', statedDefault] = areSettings ? description.split(/ Default: (.*)\.$/) : [description];
    if (meaning === '') throw new Error(`the field "${name}" has no doc comment or description`);
    const defaultCell = areSettings ? (statedDefault ?? value ?? (isRequired ? 'required' : '')) : '';
    return [code(parameters ? `${name}(${parameters.join(', ')})` : name), type, defaultCell, meaning];
  });
  const head = ['field', 'type', 'default', 'meaning'];
  const formatRow = (cells: readonly string[]): string => {
    const usedCells = cells.filter((_, column) => rows.some((row) => row[column] !== ''));
    return `| ${usedCells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
  };
  return [head, head.map(() => '---'), ...rows].map(formatRow).join('');
}
