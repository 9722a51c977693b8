/**
 * `ordeal check --explain`: prints how a history file was interpreted (format, columns, time unit, model), each line
 * with the flag that overrides it. The parser records these decisions in a `ParseSummary`.
 */

import type { CheckedFile } from '../../checker/files/checked-file.ts';
import { shortName } from '../../history/formats/dialect/columns.ts';
import type { RecordField } from '../../history/formats/dialect/field-names.ts';
import type { ParseSummary } from '../../history/formats/read-audit.ts';
import type { FileClock } from '../../history/notation.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { formatCount } from '../../runtime/text.ts';

interface Row {
  readonly topic: string;
  readonly interpretation: string;
  /** The flag that changes the interpretation, or an empty string. */
  readonly flag: string;
}

const createRow = (topic: string, interpretation: string, flag = ''): Row => ({
  topic,
  interpretation: escapeToOneLine(interpretation),
  flag,
});

const FUNCTIONS_SHOWN_MAX = 10;

const SYNTAXES: { readonly [syntax in ParseSummary['syntax']]: string } = {
  EDN: 'EDN',
  JSON: 'JSON',
  log: 'maps in a log',
  'log rows': "Jepsen's rows in a log",
  rows: "Jepsen's rows",
  'name=value': 'lines of name=value',
  table: 'rows of a table',
};
/** What one record of the file stands for. */
const RECORDS: { readonly [records in ParseSummary['records']]: string } = {
  events: 'an invocation or a completion',
  completions: 'a completion, without a client',
  'own events': 'an event of ordeal export',
  operations: 'a whole operation',
  'own operations': 'an operation of ordeal export',
  'etcd operations': "a request of etcd's with its answer",
};
/** How an operation's key and arguments are packed into its value field. */
const PACKINGS: { readonly [packing in ParseSummary['shape']['packing']]: string } = {
  plain: 'as they are',
  tuple: '[key value] tuples',
  arguments: 'lists of arguments',
  'key and arguments': 'lists of the key and the arguments',
};
const UNIT_NAMES_BY_NS = new Map(
  ['nanoseconds', 'microseconds', 'milliseconds', 'seconds'].map((name, power) => [1000 ** power, name]),
);
/** Shown if the file has them. */
const OTHER_FIELDS = ['type', 'expected', 'result', 'outcome', 'error', 'failed', 'node', 'final'] as const;

export function explainParsing(checked: CheckedFile, isJoined: boolean): string {
  if (checked.reading === undefined) return '';
  const rows = buildRows(checked, checked.reading);
  const width = Math.max(...rows.map(({ interpretation, flag }) => (flag === '' ? 0 : interpretation.length)));
  const lines = rows.map(({ topic, interpretation, flag }) =>
    `  ${topic.padEnd(9)}${interpretation.padEnd(width)}   ${flag}`.trimEnd(),
  );
  return `${isJoined && checked.error === null ? 'The first file of ' : ''}${escapeToOneLine(checked.file)} is read as follows:\n${lines.join('\n')}\n`;
}

function buildRows({ format, model, notation, operations, error }: CheckedFile, parseSummary: ParseSummary): Row[] {
  const { fields, shape, ignoredFields, ignored, used } = parseSummary;
  const formatColumnNames = (field: RecordField): string | undefined =>
    fields[field]?.map((name) => `"${name}"`).join(' or ');
  // The two syntaxes of Jepsen's rows have no named columns, so --columns does not apply to them.
  const formatColumnsFlag = (...recordFields: RecordField[]): string =>
    parseSummary.syntax.endsWith('rows')
      ? ''
      : `--columns ${recordFields.map((field) => `${shortName(field)}=NAME`).join(',')}`;
  const timeFields = (['time', 'invokedAt', 'completedAt', 'duration'] as const).filter((field) => field in fields);
  const timeColumns = timeFields.map(
    (field) => `${field === 'time' ? '' : `${shortName(field)} `}${formatColumnNames(field)}`,
  );
  const isKeyInValue = shape.packing === 'tuple' || shape.packing === 'key and arguments';
  const time = notation?.traits?.timeless || timeFields.length === 0 ? 'none' : timeColumns.join(', ');
  const functions = [...new Set(operations.map(({ f }) => f))].slice(0, FUNCTIONS_SHOWN_MAX).join(', ');
  return [
    createRow('format', `${SYNTAXES[parseSummary.syntax]}${format === null ? '' : ` (${format})`}`, '--format'),
    createRow('record', RECORDS[parseSummary.records]),
    createRow('client', formatColumnNames('process') ?? 'none', formatColumnsFlag('process')),
    createRow(
      'function',
      formatColumnNames('f') ?? formatColumnNames('type') ?? 'shown by the value',
      formatColumnsFlag('f'),
    ),
    createRow(
      'key',
      isKeyInValue ? 'the first item of the value' : (formatColumnNames('key') ?? 'none'),
      formatColumnsFlag('key'),
    ),
    createRow(
      'value',
      `${formatColumnNames('value') ?? 'none'}, ${PACKINGS[shape.packing]}${shape.versions ? ', with versions' : ''}`,
      [formatColumnsFlag('value') || [], shape.packing === 'tuple' ? '--no-tuples' : '--tuples'].flat().join(', '),
    ),
    createRow(
      'time',
      `${time}${time === 'none' || notation === undefined ? '' : `, ${describeTimeUnit(notation.clock)}`}`,
      timeFields.length > 0 ? formatColumnsFlag(...timeFields) : formatColumnsFlag('time'),
    ),
    ...OTHER_FIELDS.filter((field) => field in fields).map((field) =>
      createRow(field, formatColumnNames(field) ?? '', formatColumnsFlag(field)),
    ),
    ...(ignoredFields.length === 0 ? [] : [createRow('unused', ignoredFields.map((name) => `"${name}"`).join(', '))]),
    ...(model === null ? [] : [createRow('model', `${model}, for ${functions}`, '--model')]),
    createRow(
      'read',
      `${formatCount(used)} ${used === 1 ? 'record' : 'records'}${error === null ? '' : ' before the error'}`,
    ),
    ...ignored.map(({ what, count, firstLine }) =>
      createRow('ignored', `${what}: ${count}, the first on line ${firstLine}`),
    ),
  ];
}

function describeTimeUnit(clock: FileClock | undefined): string {
  if (clock?.style === 'time') return 'as times of day';
  const unitNs = clock === undefined ? 1 : clock.unitNs;
  return `in ${UNIT_NAMES_BY_NS.get(unitNs ?? 0) ?? 'an unknown unit'}`;
}
