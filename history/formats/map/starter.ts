/**
 * Writes a map for the user to start from, after a file was refused. Except for a dump from Porcupine, it guesses
 * nothing and drops no field, so it reads the file as before until the user edits it. The user will run it, so the
 * file's text appears only as escaped JSON.
 */

import { escapeToOneLine } from '../../../runtime/escape-invisible.ts';
import { isRecord, type Json } from '../../operation.ts';
import { parseColumns, shortName } from '../dialect/columns.ts';
import { FIELDS, FieldNames } from '../dialect/field-names.ts';
import { type ParserOptions, type RecordMap, shortJson } from '../format.ts';
import { buildPorcupineStarter } from './porcupine-starter.ts';

const RECORDS_MAX = 2000;
const FIELDS_MAX = 30;
/** The names of other fields carry a meaning of their own, as `ok` and `timed_out` do. */
const RENAMED_FIELDS = ['process', 'f', 'key', 'value', 'result', 'invokedAt', 'completedAt'];
const HEAD = [
  '// Return an operation { process, f, key, value, result, outcome, start, end },',
  '// an event { process, type, f, key, value, time }, or null to skip the record.',
  '// An outcome is "ok", "fail" or "info"; a type may also be "invoke". A cas has the value [expected, new].',
];

/** `read` parses the file again. Null if it has no records. */
export async function buildStarterMap(
  read: (options: ParserOptions) => Promise<unknown>,
  { columns }: ParserOptions,
  isUserModel = false,
): Promise<string | null> {
  const examples = new Map<string, Json>();
  let count = 0;
  let forPorcupine: string | null = null;
  const collectExamples: RecordMap = (record) => {
    if (count === 0) forPorcupine = buildPorcupineStarter(record, isUserModel);
    if (++count > RECORDS_MAX) throw new Error('the sample is complete');
    for (const [name, value] of Object.entries(record))
      if (value !== undefined && ((examples.get(name) ?? null) === null || isRecord(value))) examples.set(name, value);
    return null;
  };
  // This always fails, because no record becomes an operation.
  await read({ map: collectExamples, ...(columns !== undefined && { columns }) }).catch(() => {});
  if (forPorcupine !== null) return forPorcupine;
  if (examples.size === 0) return null;
  const isComplete = count <= RECORDS_MAX && examples.size <= FIELDS_MAX;
  const fieldNames = new FieldNames(parseColumns(columns).columns);
  const lines = [...examples].slice(0, FIELDS_MAX).map(([name, example]) => {
    const field = isComplete ? chooseFieldName(name, examples, fieldNames) : name;
    const source = `record${isPlainName(name) ? '.' : ''}${renderName(name)}`;
    return escapeToOneLine(`  ${renderName(field)}: ${source}, // ${shortJson(example)}`);
  });
  return [...HEAD, 'export default (record) => ({', ...(isComplete ? [] : ['  ...record,']), ...lines, '});'].join(
    '\n',
  );
}

/** The standard name of a field, if it is read in the same way under that name. */
function chooseFieldName(name: string, examples: ReadonlyMap<string, Json>, fieldNames: FieldNames): string {
  const match = fieldNames.resolve(name);
  if (match === null || match.rank <= 0 || match.unit !== undefined || isRecord(examples.get(name))) return name;
  const field = FIELDS[match.slot];
  const hasRival = [...examples.keys()].some((other) => other !== name && fieldNames.slotOf(other) === match.slot);
  return field === undefined || hasRival || !RENAMED_FIELDS.includes(field) ? name : shortName(field);
}

const isPlainName = (name: string): boolean => /^[a-z]\w*$/i.test(name);
const renderName = (name: string): string => (isPlainName(name) ? name : `[${JSON.stringify(name)}]`);
