/**
 * How a file's records are to be read. It is decided once, from a sample: the shortest beginning of the file that
 * leaves no doubt. The rest of the file cannot change it, so a file's size never changes the rules.
 */

import type { Json } from '../../operation.ts';
import type { Layout, Syntax } from '../syntax/record.ts';
import { isEtcdRequest } from './etcd-reports.ts';
import { F } from './field-names.ts';
import type { Fields } from './fields.ts';
import type { Kind } from './kinds.ts';
import { type Evidence, type Exchange, evidenceFor, hasKeys, PLAIN, SHAPES, type Shape } from './shapes.ts';
import { bareName, functionNamed } from './words.ts';

export interface Dialect {
  readonly syntax: Syntax;
  /** "Own" records are those of `ordeal export`, and are taken literally. */
  readonly records: 'events' | 'completions' | 'own events' | 'operations' | 'own operations' | 'etcd operations';
  /** Whether each event stands in an object among other fields. */
  readonly wrapped: boolean;
  /** Whether keys have a field of their own. */
  readonly keyed: boolean;
  readonly shape: Shape;
  /**
   * For plain values: whether the file leaves it open that they are tuples, or rules it out. Null if that is not for
   * the file to say.
   */
  readonly tuples: 'open' | 'ruled out' | null;
  /** The line that rules it out. */
  readonly keylessLine?: number;
}

export const isOfEvents = ({ records }: Pick<Dialect, 'records'>): boolean => !records.endsWith('operations');
const isTuple = ({ packing, versions }: Shape): boolean => packing === 'tuple' && !versions;

export class Sample {
  readonly #tuples: boolean | undefined;
  /** What the first record shows. */
  first: Pick<Dialect, 'syntax' | 'records' | 'wrapped'> | null = null;
  #keyed: boolean | null = null;
  #keylessLine = 0;
  /** The shapes that nothing has ruled out, each with the best evidence for it. */
  readonly #shapes = new Map<Shape, Evidence>();
  readonly #asked = new Map<Json | undefined, Json>();

  /** @param tuples what --tuples or --no-tuples says */
  constructor(tuples: boolean | undefined) {
    this.#tuples = tuples;
  }

  /** Returns whether the sample is enough. */
  see(layout: Layout, fields: Fields, kind: Kind): boolean {
    const { record } = fields;
    this.first ??= this.#begin(layout, fields, kind);
    const isEvent = kind !== 'operation';
    const [who, value = null] = [record[F.process], record[F.value]];
    const asked = isEvent && kind !== 'invoke' ? this.#asked.get(who) : value;
    if (kind === 'invoke') this.#asked.set(who, value);
    if (asked === undefined && kind !== 'ok') return false;
    const isKeyed = (record[F.key] ?? null) !== null;
    this.#keyed ??= isKeyed;
    const answered = kind === 'ok' ? (record[F.result] ?? value) : isEvent ? undefined : record[F.result];
    const f = functionNamed(bareName(String(record[F.f] ?? 'txn')));
    if ([...this.#shapes.keys()].some(isTuple)) this.#keylessLine = fields.line;
    this.#weigh({ f, asked: asked === undefined ? value : asked, answered }, isKeyed);
    // Any value is a plain one, so that shape is settled only as the last that is left.
    return (
      [...this.#shapes].some(([shape, evidence], at) => evidence === 'proves' && (shape !== PLAIN || at === 0)) ||
      this.#shapes.size === 0
    );
  }

  #begin({ syntax, isJson }: Layout, fields: Fields, kind: Kind): NonNullable<Sample['first']> {
    const records = recordsLike(fields, kind, isJson === true);
    for (const shape of SHAPES) if (this.#allows(records, shape)) this.#shapes.set(shape, 'none');
    return { syntax, records, wrapped: fields.plan.isWrapped };
  }

  #allows(records: Dialect['records'], { packing, versions }: Shape): boolean {
    const isForeign = records === 'events' || records === 'completions';
    if (packing === 'tuple')
      return isForeign ? this.#tuples !== false : this.#tuples === true && !versions && records !== 'own events';
    if (this.#tuples === true && isForeign) return false;
    return packing === 'plain' ? isForeign || !versions : isForeign || records === 'operations';
  }

  #weigh(exchange: Exchange, isKeyed: boolean): void {
    for (const [shape, before] of this.#shapes) {
      const evidence = isKeyed && hasKeys(shape) ? 'rules out' : evidenceFor(shape, exchange);
      if (evidence === 'rules out') this.#shapes.delete(shape);
      else if (evidence !== 'none' && before !== 'proves') this.#shapes.set(shape, evidence);
    }
  }

  /** Null if there was no record. */
  get dialect(): Dialect | null {
    if (this.first === null) return null;
    const left = [...this.#shapes];
    const isForced = this.#tuples === true && isOfEvents(this.first) && this.first.records !== 'own events';
    const [shape = (isForced && SHAPES.find(isTuple)) || PLAIN] =
      left.find(([one, evidence]) => evidence === 'proves' && one !== PLAIN) ??
      left.find(([one, evidence]) => evidence !== 'none' || (this.#tuples === true && isTuple(one))) ??
      [];
    const keyed = this.#keyed === true;
    const isAsked = shape === PLAIN && !keyed && this.#tuples === undefined && this.first.records === 'events';
    const isOpen = left.some(([one]) => isTuple(one)) && this.#shapes.get(PLAIN) === 'proves';
    const tuples = !isAsked ? null : isOpen ? 'open' : 'ruled out';
    return { ...this.first, keyed, shape, tuples, ...(tuples === 'ruled out' && { keylessLine: this.#keylessLine }) };
  }
}

function recordsLike(fields: Fields, kind: Kind, isJson: boolean): Dialect['records'] {
  const { record } = fields;
  if (kind === 'operation') {
    if (isJson && fields.columnOf(F.invokedAt)?.name === 'invokedAt') return 'own operations';
    return record[F.f] === undefined && isEtcdRequest(record[F.value] ?? null) ? 'etcd operations' : 'operations';
  }
  if (record[F['ordeal/key']] !== undefined) return 'own events';
  return kind !== 'invoke' && record[F.process] === undefined ? 'completions' : 'events';
}

export const PAIRS_NOTE = 'values were read as plain pairs; if they are [key value] tuples, pass --tuples';
export const TUPLES_NOTE = 'values are [key value] tuples of an independent test: judged by key';

/** What a user would not take for granted. */
export function notesOn({ records, shape: { packing, versions }, tuples }: Dialect, tuplesAsked?: boolean): string[] {
  return [
    records === 'etcd operations' && "read as a report of etcd's robustness tests; watches are not checked",
    packing === 'tuple'
      ? TUPLES_NOTE
      : tuplesAsked && '--tuples does not fit the file: its values were read as they are',
    packing.endsWith('arguments') && 'values are argument lists: the key (if reads have one), then the written value',
    versions && 'values are [version value] pairs: only the values are judged',
    tuples === 'open' && PAIRS_NOTE,
  ].flatMap((note) => note || []);
}
