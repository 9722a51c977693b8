/** The settings of the upload form. The pages and the browser script both use this file. */

/** Labels by the fields' names, which are also the API's query parameters. */
export const UPLOAD_LABELS = {
  model: 'model',
  format: 'format',
  initial: 'initial value',
  nilReads: 'a read that returned nil',
  tuples: 'values are [key value] tuples',
  columns: 'column names',
} as const;
export type UploadField = keyof typeof UPLOAD_LABELS;

/** The flags of `ordeal check` that the form has, with the choice that a flag stands for. */
const FLAGS: ReadonlyMap<string, { readonly field: UploadField; readonly choice?: string }> = new Map([
  ['--model', { field: 'model' }],
  ['--format', { field: 'format' }],
  ['--initial', { field: 'initial' }],
  ['--nil-reads any', { field: 'nilReads', choice: 'has an unknown result' }],
  ['--nil-reads value', { field: 'nilReads', choice: 'found nothing' }],
  ['--tuples', { field: 'tuples', choice: 'yes' }],
  ['--no-tuples', { field: 'tuples', choice: 'no' }],
  ['--columns', { field: 'columns' }],
]);
const FLAG = /(?<=^|[\s(])(?:ordeal check )?--(?:nil-reads \w+|model FILE|[a-z][a-z-]*)/g;

/** The readers of histories advise flags of `ordeal check`. This names the form's fields in their place. */
export function replaceFlags(message: string): string {
  // The form would take the quotes that a shell needs as a part of the names.
  return message.replace(/(?<=--columns )"((?:[^"\\]|\\.)*)"/g, '$1').replace(FLAG, (flag) => {
    const { field, choice } = FLAGS.get(flag) ?? {};
    if (field !== undefined) return `“${UPLOAD_LABELS[field]}”${choice === undefined ? '' : `: ${choice}`}`;
    return /^--(?:map|expect|total|model FILE)$/.test(flag) ? `ordeal check ${flag}` : flag;
  });
}

/** The first field that a message advises to change. */
export const findAdvisedField = (message: string): UploadField | undefined =>
  message.match(FLAG)?.flatMap((flag) => FLAGS.get(flag)?.field ?? [])[0];
