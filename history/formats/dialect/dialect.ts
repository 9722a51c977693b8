/**
 * Infers a history file's dialect: whether its records are events or whole operations, and the shape of its values
 * (plain, Jepsen's `[key value]` tuples, or argument lists; see shapes.ts). All possible shapes start as candidates,
 * and each record may rule some out or prove one. The dialect is decided from the shortest prefix of the file that
 * leaves no doubt. The rest cannot change it, so a file's size never changes the rules.
 */

import type { Json } from '../../operation.ts';
import type { RecordLayout, Syntax } from '../syntax/record.ts';
import { isEtcdRequest } from './etcd-reports.ts';
import { slotOfField } from './field-names.ts';
import type { RecordFields } from './fields.ts';
import type { RecordKind } from './record-kind.ts';
import {
  hasKeys,
  type OperationValues,
  PLAIN_SHAPE,
  SHAPES,
  type ShapeEvidence,
  type ShapeWeigher,
  type ValueShape,
} from './shapes.ts';
import * as FIELD from './slots.ts';
import { bareName } from './vocabulary.ts';

export interface Dialect {
  readonly syntax: Syntax;
  /** "Own" records are those of `ordeal export`, and are taken literally. */
  readonly records: 'events' | 'completions' | 'own events' | 'operations' | 'own operations' | 'etcd operations';
  /** Whether each event is nested in a logger's object: `{"level": "info", "data": {…}}`. */
  readonly wrapped: boolean;
  /** Whether keys have a field of their own. */
  readonly keyed: boolean;
  readonly shape: ValueShape;
  /**
   * For values that are read as plain: whether they could still be `[key value]` tuples. Null if the question does not
   * arise, as when a flag answers it.
   */
  readonly tuples: 'open' | 'ruled out' | null;
  /** The line of the operation without a key that ruled out tuples. */
  readonly keylessLine?: number;
}

export const isEventDialect = ({ records }: Pick<Dialect, 'records'>): boolean => !records.endsWith('operations');
const isTuple = ({ packing, versions }: ValueShape): boolean => packing === 'tuple' && !versions;

export class DialectDetector {
  readonly #tuplesFlag: boolean | undefined;
  /** The parts of the dialect that the first record decides. */
  first: Pick<Dialect, 'syntax' | 'records' | 'wrapped'> | null = null;
  #keyed: boolean | null = null;
  #keylessLine = 0;
  /** The shapes that nothing has ruled out, each with the best evidence for it. */
  readonly #candidates = new Map<ValueShape, ShapeEvidence>();
  readonly #callByClient = new Map<Json | undefined, { readonly f: string; readonly value: Json }>();
  readonly #weighShape: ShapeWeigher;

  /** @param tuples what --tuples or --no-tuples says */
  constructor(tuples: boolean | undefined, weighShape: ShapeWeigher) {
    this.#weighShape = weighShape;
    this.#tuplesFlag = tuples;
  }

  /** Takes the next record. Returns true once the dialect is certain. */
  observe(layout: RecordLayout, fields: RecordFields, kind: RecordKind): boolean {
    const { record } = fields;
    this.first ??= this.#inspectFirstRecord(layout, fields, kind);
    const isEvent = kind !== 'operation';
    const clientId = record[FIELD.process];
    const value = record[FIELD.value] ?? null;
    const isCompletion = isEvent && kind !== 'invoke';
    const call = isCompletion ? this.#callByClient.get(clientId) : undefined;
    const invoked = isCompletion ? call?.value : value;
    const f = bareName(String(record[FIELD.f] || (call?.f ?? record[FIELD.f] ?? 'txn')));
    if (kind === 'invoke') this.#callByClient.set(clientId, { f, value });
    if (invoked === undefined && kind !== 'ok') return false;
    const isKeyed = (record[FIELD.key] ?? null) !== null;
    this.#keyed ??= isKeyed;
    const completed = kind === 'ok' ? (record[FIELD.result] ?? value) : isEvent ? undefined : record[FIELD.result];
    if ([...this.#candidates.keys()].some(isTuple)) this.#keylessLine = fields.line;
    this.#updateCandidates({ f, invoked: invoked === undefined ? value : invoked, completed }, isKeyed);
    // Every value fits the plain shape, which is last in SHAPES. So it is certain only at index 0, when no other
    // candidate is left.
    return (
      [...this.#candidates].some(
        ([shape, evidence], at) => evidence === 'proves' && (shape !== PLAIN_SHAPE || at === 0),
      ) || this.#candidates.size === 0
    );
  }

  #inspectFirstRecord(
    { syntax, isJson }: RecordLayout,
    fields: RecordFields,
    kind: RecordKind,
  ): NonNullable<DialectDetector['first']> {
    const records = classifyRecords(fields, kind, isJson === true);
    for (const shape of SHAPES) if (this.#allows(records, shape)) this.#candidates.set(shape, 'none');
    return { syntax, records, wrapped: fields.plan.isWrapped };
  }

  /**
   * Whether a shape starts as a candidate. For other tools' events all do, unless a flag selects or excludes tuples.
   * Whole operations have no versions, and tuples only with --tuples. Only other tools' files have argument lists.
   */
  #allows(records: Dialect['records'], { packing, versions }: ValueShape): boolean {
    const isOtherToolsEvents = records === 'events' || records === 'completions';
    if (packing === 'tuple')
      return isOtherToolsEvents
        ? this.#tuplesFlag !== false
        : this.#tuplesFlag === true && !versions && records !== 'own events';
    if (this.#tuplesFlag === true && isOtherToolsEvents) return false;
    return packing === 'plain' ? isOtherToolsEvents || !versions : isOtherToolsEvents || records === 'operations';
  }

  #updateCandidates(values: OperationValues, isKeyed: boolean): void {
    for (const [shape, before] of this.#candidates) {
      const evidence = isKeyed && hasKeys(shape) ? 'rules out' : this.#weighShape(shape, values);
      if (evidence === 'rules out') this.#candidates.delete(shape);
      else if (evidence !== 'none' && before !== 'proves') this.#candidates.set(shape, evidence);
    }
  }

  /** Null if there was no record. */
  get dialect(): Dialect | null {
    if (this.first === null) return null;
    const remaining = [...this.#candidates];
    const isForced = this.#tuplesFlag === true && isEventDialect(this.first) && this.first.records !== 'own events';
    const proved = remaining.find(([candidate, evidence]) => evidence === 'proves' && candidate !== PLAIN_SHAPE)?.[0];
    const suggested = remaining.find(
      ([candidate, evidence]) => evidence !== 'none' || (this.#tuplesFlag === true && isTuple(candidate)),
    )?.[0];
    const fallback = (isForced && SHAPES.find(isTuple)) || PLAIN_SHAPE;
    const shape = proved ?? suggested ?? fallback;
    const keyed = this.#keyed === true;
    const infersTuples =
      shape === PLAIN_SHAPE && !keyed && this.#tuplesFlag === undefined && this.first.records === 'events';
    const mayBeTuples =
      remaining.some(([candidate]) => isTuple(candidate)) && this.#candidates.get(PLAIN_SHAPE) === 'proves';
    const tuples = !infersTuples ? null : mayBeTuples ? 'open' : 'ruled out';
    return { ...this.first, keyed, shape, tuples, ...(tuples === 'ruled out' && { keylessLine: this.#keylessLine }) };
  }
}

function classifyRecords(fields: RecordFields, kind: RecordKind, isJson: boolean): Dialect['records'] {
  const { record } = fields;
  if (kind === 'operation') {
    if (isJson && fields.columnOf(FIELD.invokedAt)?.name === 'invokedAt') return 'own operations';
    return record[FIELD.f] === undefined && isEtcdRequest(record[FIELD.value] ?? null)
      ? 'etcd operations'
      : 'operations';
  }
  if (record[slotOfField('ordeal/key')] !== undefined) return 'own events';
  return kind !== 'invoke' && record[FIELD.process] === undefined ? 'completions' : 'events';
}

export const PAIRS_NOTE = 'values were read as plain pairs; if they are [key value] tuples, pass --tuples';
export const TUPLES_NOTE = 'values are [key value] tuples of an independent test: judged by key';

/** Notes for the user on those decisions that are not obvious. */
export function describeDialect(
  { records, shape: { packing, versions }, tuples }: Dialect,
  tuplesFlag?: boolean,
): string[] {
  return [
    records === 'etcd operations' && "read as a report of etcd's robustness tests; watches are not checked",
    packing === 'tuple'
      ? TUPLES_NOTE
      : tuplesFlag && '--tuples does not fit the file: its values were read as they are',
    packing.endsWith('arguments') && 'values are argument lists: the key (if reads have one), then the written value',
    versions && 'values are [version value] pairs: only the values are judged',
    tuples === 'open' && PAIRS_NOTE,
  ].flatMap((note) => note || []);
}
