/**
 * Writes a seeded history of a key-value store through a seeded record layout, with names that the reader does not
 * know.
 */

import type { MarkMeaning } from '../../../history/formats/doubts/marks.ts';
import type { Json } from '../../../history/operation.ts';
import { below, draws } from '../../../runtime/draw.ts';

type Row = { [name: string]: Json };
type Pick = <T>(...among: T[]) => T;

interface Call {
  readonly op: 'put' | 'get' | 'cas';
  readonly key: string;
  /** What was written or found. */
  readonly value: string;
  readonly expected?: string;
  readonly isMarked?: boolean;
}

export interface RecordLayout {
  readonly text: string;
  readonly truth: 'pass' | 'violation';
  /** The field that holds the marks, what they mean, and the word of a marked record. Null if there are none. */
  readonly mark: { readonly field: string; readonly meaning: MarkMeaning; readonly word: string } | null;
}

export function drawRecordLayout(seed: number): RecordLayout {
  const draw = draws(seed, 'layout');
  let drawn = 0;
  const pick: Pick = (...among) => among[below(draw(drawn++), among.length)] as never;
  const invented = (): string => [0, 1, 2].map(() => pick('zu', 'bo', 'ki', 'va', 'mo', 'gi')).join('');
  const meaning = pick<MarkMeaning | null>(null, 'info', 'info', 'fail', 'absent', 'refused');
  const truth = pick<RecordLayout['truth']>('pass', 'violation');
  const calls = play(pick, meaning, truth === 'violation');

  const form = pick('flat', 'nested', 'deep', 'table', 'events');
  const omitsEmpty = form !== 'table' && pick(true, false);
  const yes = `${invented()}y`;
  const no = `${invented()}n`;
  const field = pick(invented(), invented(), invented(), meaning === 'absent' ? 'error' : 'status');
  const [usual, marked] =
    { error: ['', no], status: pick([yes, no], ['ok', no], [0, 14]) }[field] ??
    pick<Json[]>([false, true], [true, false], [null, false], [yes, no], ['', no], [0, 14], [1, 0], [200, 503]);
  const users = pick(null, { absent: 'get', refused: 'cas' }[`${meaning}` as string] ?? 'put');
  const decoys = Object.entries<(at: number) => Json>({
    [pick('node', 'replica', 'served_by', invented())]: () => pick('n1', 'n2', 'n3'),
    [pick('id', 'request_id', `${invented()}s`)]: (at) => at + 1,
    [pick('rtt_us', `${invented()}l`)]: () => 300 + below(draw(drawn++), 900),
    [pick('term', `${invented()}t`)]: (at) => 1 + Math.floor(at / 5),
    trace: () => ({ span: invented(), sampled: pick(true, false) }),
    attempts: () => pick(1, 1, 1, 2),
  }).filter(([name]) => pick(true, false) && name !== field && (name !== 'trace' || form !== 'table'));

  const lean = (row: Row): Row => Object.fromEntries(Object.entries(row).filter(([, value]) => value || !omitsEmpty));
  const isOmitted = omitsEmpty && !marked && usual !== null;
  const rows = calls.flatMap(({ op, key, value, expected = '', isMarked }, at): Row[] => {
    // Where only writes have the field, leaving it out cannot mark a read.
    if (isMarked && isOmitted && op === 'get' && users === 'put') return [];
    const said = (isMarked ? marked : usual) ?? null;
    const isUsed = meaning !== null && said !== null && (isMarked || field === 'status' || (users ?? op) === op);
    const mark = !isUsed ? {} : usual === null ? { [field]: said } : lean({ [field]: said });
    const rest = { client: at % 3, ...Object.fromEntries(decoys.map(([name, of]) => [name, of(at)])) };
    const span = { call: 100 * at, return: 100 * at + 40 };
    const input = lean({ op, key, value: op === 'get' ? '' : value, ...(meaning === 'refused' && { expected }) });
    const found = op === 'get' ? lean({ value }) : {};
    if (form === 'nested') return [{ ...rest, input, output: { ...lean({ value: '' }), ...found, ...mark }, ...span }];
    if (form !== 'events')
      return [{ ...rest, ...input, ...found, ...(form === 'deep' ? { meta: mark } : mark), ...span }];
    const asked = { ...rest, op, key, value: op === 'cas' ? [expected, value] : (input.value ?? null) };
    return [
      { ...asked, kind: 'call', time: span.call },
      { ...asked, ...found, ...mark, kind: 'return', time: span.return },
    ];
  });
  const names = [...new Set(rows.flatMap(Object.keys))];
  const table = [names, ...rows.map((row) => names.map((name) => row[name]))];
  const lines = form === 'table' ? table.map((cells) => cells.join()) : rows.map((row) => JSON.stringify(row));
  const mark = meaning && { field, meaning, word: isOmitted ? 'null' : String(marked) };
  return { text: `${lines.join('\n')}\n`, truth, mark };
}

/** One call after another. If there are marks, the verdict often depends on them. */
function play(pick: Pick, meaning: MarkMeaning | null, isSpoiled: boolean): Call[] {
  const calls: Call[] = [];
  const held = new Map<string, string>();
  const fresh = (): string => `v${calls.length}`;
  const get = (key: string, value = held.get(key) ?? ''): number => calls.push({ op: 'get', key, value });
  const write = (key: string, op: Call['op'] = 'put'): void => {
    const value = fresh();
    calls.push({ op, key, value, ...(op === 'cas' && { expected: `${held.get(key)}` }) });
    held.set(key, value);
  };
  const markedCall = (key: string, isWrong: boolean): void => {
    const value = fresh();
    if (meaning === 'absent') calls.push({ op: 'get', key: isWrong ? key : 'z', value: '', isMarked: true });
    else if (meaning === 'refused') {
      write(key, 'cas');
      calls.push({ op: 'cas', key, value: fresh(), expected: isWrong ? value : 'v0', isMarked: true });
    } else {
      calls.push({ op: 'put', key, value, isMarked: true });
      if (!isWrong) get(key);
      if (isWrong || (meaning === 'info' && pick(true, false))) held.set(key, value);
      get(key);
      if (pick(true, false, false)) calls.push({ op: 'get', key, value: '', isMarked: true });
    }
    write(key);
  };
  const isMarkWrong = isSpoiled && meaning !== null && meaning !== 'info' && pick(true, false);
  for (const key of ['x', 'y']) write(key);
  for (let rounds = pick(1, 1, 2, 5); rounds > 0; rounds--) {
    get('x');
    for (let left = pick(0, 3, 8); left > 0; left--) pick<(key: string) => unknown>(write, get)(pick('x', 'y'));
    if (meaning !== null) markedCall(pick('x', 'y'), isMarkWrong && rounds === 1);
  }
  const old = held.get('x');
  write('x');
  get('x', isSpoiled && !isMarkWrong ? old : undefined);
  return calls;
}
