/**
 * Serializes a model's state for the search's memo, so that different states get different texts. JSON is not enough:
 * it shows every Map as `{}`, so the search would skip a new state as already visited, and could report a false
 * violation. Different texts for equal states only cost time. So the order of a Map, a Set or an object's fields is
 * part of the text, in case a model depends on it. `states/unordered-key.ts` leaves it out.
 */

import { collectionKindOf, isPlainObject, tagOf } from './value.ts';

/**
 * Matches the source of a class that has private fields: `.#name`, or what compilers turn that into, such as
 * `_name.get(this)` and `__privateGet(this, …)`.
 */
const PRIVATE_FIELDS = /\.#[\w$]|\.(?:get|set)\(this[,)]|[pP]rivate\w*\)?\(this,/;

type Fields = { readonly [name: string | symbol]: unknown };

export class StateSerializer {
  readonly #onOpaque: (part: object) => void;
  readonly #objectIds = new WeakMap<object, number>();
  readonly #symbols = new Map<symbol, number>();
  readonly #privateFieldCache = new WeakMap<object, boolean>();
  #count = 0;

  /** A part whose contents cannot be read, such as a function, equals only itself. `onOpaque` is called with each. */
  constructor(onOpaque: (part: object) => void = () => {}) {
    this.#onOpaque = onOpaque;
  }

  serialize(state: unknown): string {
    try {
      // The prefix keeps the text from being taken for JSON.
      return `=${this.serializeValue(state)}`;
    } catch (error) {
      // The state contains itself, or is nested too deeply.
      if (error instanceof RangeError) return this.#serializeOpaque(state as object);
      throw error;
    }
  }

  protected serializeValue(value: unknown): string {
    switch (typeof value) {
      case 'string':
        return `${value.length}"${value}`;
      case 'bigint':
        return `${value}n`;
      case 'symbol':
        if (!this.#symbols.has(value)) this.#symbols.set(value, this.#count++);
        return `@${this.#symbols.get(value)}`;
      case 'function':
        return this.#serializeOpaque(value);
      case 'object':
        return value === null ? 'null' : this.serializeObject(value);
      default:
        return Object.is(value, -0) ? '-0' : String(value);
    }
  }

  protected serializeObject(value: object): string {
    if (Array.isArray(value) && value.constructor.name === 'Array') return this.#serializeList(value);
    if (isPlainObject(value)) return this.#serializeFields(value);
    const prototype: object = Object.getPrototypeOf(value);
    const kind = this.#identityOf(prototype);
    if (ArrayBuffer.isView(value))
      return `${kind}[${new Uint8Array(value.buffer, value.byteOffset, value.byteLength)}]`;
    const contents = this.#hasPrivateFields(prototype) ? null : this.#serializeContents(value);
    if (contents !== null) return kind + contents + this.#serializeFields(value);
    const { toJSON } = value as Fields;
    return typeof toJSON === 'function'
      ? kind + this.serializeExport(toJSON.call(value))
      : this.#serializeOpaque(value);
  }

  /** What `toJSON` or an iterator shows of an instance whose fields may not hold everything. */
  protected serializeExport(json: unknown): string {
    return this.#serializeList([json]);
  }

  /** The order in which to list an object's field names, a Map's keys or a Set's members. */
  protected sortNames<Name>(names: Name[]): Name[] {
    return names;
  }

  /** What an instance holds besides its fields; null if that cannot be read. */
  #serializeContents(value: object): string | null {
    const collectionKind = collectionKindOf(value);
    if (collectionKind === 'Map') return this.#serializeEntries(value as Map<unknown, unknown>);
    if (collectionKind === 'Set') return this.#serializeList(this.sortNames([...(value as Set<unknown>)]));
    const tag = tagOf(value);
    if (tag === 'Map' || tag === 'Set') return this.serializeExport([...(value as Iterable<unknown>)]);
    if (tag === 'Date') return `[${(value as Date).getTime()}]`;
    if (tag === 'RegExp') return this.#serializeList([String(value)]);
    if (tag === 'ArrayBuffer' || tag === 'SharedArrayBuffer') return `[${new Uint8Array(value as ArrayBuffer)}]`;
    return Array.isArray(value) || tag === 'Object' ? '' : null;
  }

  #serializeList(items: readonly unknown[]): string {
    if (items.findIndex(needsMoreThanJson) < 0) return JSON.stringify(items);
    let text = '(';
    for (const item of items) text += `${this.serializeValue(item)},`;
    return `${text})`;
  }

  #serializeEntries(map: Map<unknown, unknown>): string {
    let text = '(';
    // A subclass may override these methods, as a cache does whose `get` moves the entry.
    for (const name of this.sortNames([...Map.prototype.keys.call(map)]))
      text += `${this.serializeValue(name)}:${this.serializeValue(Map.prototype.get.call(map, name))},`;
    return `${text})`;
  }

  #serializeFields(value: object): string {
    let text = '{';
    for (const name of this.sortNames(Reflect.ownKeys(value)))
      text += `${this.serializeValue(name)}:${this.serializeValue((value as Fields)[name])},`;
    return `${text}}`;
  }

  #hasPrivateFields(prototype: object | null): boolean {
    if (prototype === null) return false;
    let has = this.#privateFieldCache.get(prototype);
    if (has === undefined) {
      has =
        PRIVATE_FIELDS.test(String(prototype.constructor)) || this.#hasPrivateFields(Object.getPrototypeOf(prototype));
      this.#privateFieldCache.set(prototype, has);
    }
    return has;
  }

  #serializeOpaque(part: object): string {
    this.#onOpaque(part);
    return this.#identityOf(part);
  }

  #identityOf(part: object): string {
    if (!this.#objectIds.has(part)) this.#objectIds.set(part, this.#count++);
    return `@${this.#objectIds.get(part)}`;
  }
}

const needsMoreThanJson = (item: unknown): boolean =>
  typeof item !== 'string' && (!Number.isFinite(item) || Object.is(item, -0));
