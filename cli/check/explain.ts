/** `ordeal check --explain`: what the reader understood of a file, each line with the flag that changes it. */

import type { CheckedFile } from '../../checker/files/checked-file.ts';
import { shortName } from '../../history/formats/dialect/columns.ts';
import type { RecordField } from '../../history/formats/dialect/field-names.ts';
import type { FileReading } from '../../history/formats/read-audit.ts';
import type { FileClock } from '../../history/notation.ts';
import { formatCount } from '../../reports/wording.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';

type Row = readonly [topic: string, understood: string, flag?: string];

const SYNTAXES: { readonly [syntax in FileReading['syntax']]: string } = {
  EDN: 'EDN',
  JSON: 'JSON',
  log: 'maps in a log',
  'log rows': "Jepsen's rows in a log",
  rows: "Jepsen's rows",
  'name=value': 'lines of name=value',
  table: 'rows of a table',
};
const RECORDS: { readonly [records in FileReading['records']]: string } = {
  events: 'an invocation or a completion',
  completions: 'a completion, without a client',
  'own events': 'an event of ordeal export',
  operations: 'a whole operation',
  'own operations': 'an operation of ordeal export',
  'etcd operations': "a request of etcd's with its answer",
};
const PACKINGS: { readonly [packing in FileReading['shape']['packing']]: string } = {
  plain: 'as they are',
  tuple: '[key value] tuples',
  arguments: 'lists of arguments',
  'key and arguments': 'lists of the key and the arguments',
};
const UNITS = new Map(['nanoseconds', 'microseconds', 'milliseconds', 'seconds'].map((name, at) => [1000 ** at, name]));
/** Shown if the file has them. */
const OTHER_FIELDS = ['type', 'expected', 'result', 'outcome', 'error', 'failed', 'node', 'final'] as const;

export function explanationOf(checked: CheckedFile, isJoined: boolean): string {
  if (checked.reading === undefined) return '';
  const rows = rowsOf(checked, checked.reading).map(([topic, understood, flag]) => [
    topic,
    escapeToOneLine(understood),
    flag ?? '',
  ]);
  const width = Math.max(...rows.map(([, understood = '', flag]) => (flag === '' ? 0 : understood.length)));
  const lines = rows.map(([topic = '', understood = '', flag]) =>
    `  ${topic.padEnd(9)}${understood.padEnd(width)}   ${flag}`.trimEnd(),
  );
  return `${isJoined && checked.error === null ? 'The first file of ' : ''}${escapeToOneLine(checked.file)} is read as follows:\n${lines.join('\n')}\n`;
}

function rowsOf({ format, model, notation, operations, error }: CheckedFile, reading: FileReading): Row[] {
  const { fields, shape, ignoredFields, ignored, used } = reading;
  const named = (field: RecordField): string | undefined => fields[field]?.map((name) => `"${name}"`).join(' or ');
  const flag = (...some: RecordField[]): string =>
    reading.syntax.endsWith('rows') ? '' : `--columns ${some.map((field) => `${shortName(field)}=NAME`).join(',')}`;
  const times = (['time', 'invokedAt', 'completedAt', 'duration'] as const).flatMap((field) =>
    field in fields ? [[field, `${field === 'time' ? '' : `${shortName(field)} `}${named(field)}`] as const] : [],
  );
  const isInValue = shape.packing === 'tuple' || shape.packing === 'key and arguments';
  const time = notation?.traits?.timeless || times.length === 0 ? 'none' : times.map(([, text]) => text).join(', ');
  const functions = [...new Set(operations.map(({ f }) => f))].slice(0, 10).join(', ');
  return [
    ['format', `${SYNTAXES[reading.syntax]}${format === null ? '' : ` (${format})`}`, '--format'],
    ['record', RECORDS[reading.records]],
    ['client', named('process') ?? 'none', flag('process')],
    ['function', named('f') ?? named('type') ?? 'shown by the value', flag('f')],
    ['key', isInValue ? 'the first item of the value' : (named('key') ?? 'none'), flag('key')],
    [
      'value',
      `${named('value') ?? 'none'}, ${PACKINGS[shape.packing]}${shape.versions ? ', with versions' : ''}`,
      [flag('value') || [], shape.packing === 'tuple' ? '--no-tuples' : '--tuples'].flat().join(', '),
    ],
    [
      'time',
      `${time}${time === 'none' || notation === undefined ? '' : `, ${unitOf(notation.clock)}`}`,
      flag(...(times.length > 0 ? times.map(([field]) => field) : (['time'] as const))),
    ],
    ...OTHER_FIELDS.flatMap((field): Row[] => (field in fields ? [[field, named(field) ?? '', flag(field)]] : [])),
    ...(ignoredFields.length === 0 ? [] : [['unused', ignoredFields.map((name) => `"${name}"`).join(', ')] as const]),
    ...(model === null ? [] : [['model', `${model}, for ${functions}`, '--model'] as const]),
    ['read', `${formatCount(used)} ${used === 1 ? 'record' : 'records'}${error === null ? '' : ' before the error'}`],
    ...ignored.map(
      ({ what, count: times, firstLine }): Row => ['ignored', `${what}: ${times}, the first on line ${firstLine}`],
    ),
  ];
}

function unitOf(clock: FileClock | undefined): string {
  if (clock?.style === 'time') return 'as times of day';
  const unit = clock === undefined ? 1 : clock.unitNs;
  return `in ${UNITS.get(unit ?? 0) ?? 'an unknown unit'}`;
}
