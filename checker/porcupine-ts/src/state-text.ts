/**
 * Writes a model's state as a text that differs whenever states do. JSON is not enough: it shows every Map as `{}`, and
 * a search that takes two states for one skips orders that are possible. Telling equal states apart only costs time, so
 * the order of a Map, a Set or an object's fields counts: a model may depend on it.
 */

import { isPlain } from './value.ts';

/** Matches the source of a class that has private fields, also if they were compiled to a WeakMap. */
const PRIVATE_FIELDS = /\.#[\w$]|\.(?:get|set)\(this[,)]|[pP]rivate\w*\)?\(this,/;

type Fields = { readonly [name: string | symbol]: unknown };

export class StateTexts {
  readonly #onHidden: (part: object) => void;
  readonly #numbers = new WeakMap<object, number>();
  readonly #symbols = new Map<symbol, number>();
  readonly #hiding = new WeakMap<object, boolean>();
  #count = 0;

  /** A part whose contents cannot be read, such as a function, equals only itself. `onHidden` is told of each. */
  constructor(onHidden: (part: object) => void = () => {}) {
    this.#onHidden = onHidden;
  }

  of(state: unknown): string {
    try {
      // The prefix keeps the text from being taken for JSON.
      return `=${this.#text(state)}`;
    } catch (error) {
      // The state contains itself, or is nested too deeply.
      if (error instanceof RangeError) return this.#hidden(state as object);
      throw error;
    }
  }

  #text(value: unknown): string {
    switch (typeof value) {
      case 'string':
        return `${value.length}"${value}`;
      case 'bigint':
        return `${value}n`;
      case 'symbol':
        if (!this.#symbols.has(value)) this.#symbols.set(value, this.#count++);
        return `@${this.#symbols.get(value)}`;
      case 'function':
        return this.#hidden(value);
      case 'object':
        return value === null ? 'null' : this.#object(value);
      default:
        return Object.is(value, -0) ? '-0' : String(value);
    }
  }

  #object(value: object): string {
    if (Array.isArray(value) && value.constructor.name === 'Array') return this.#list(value);
    if (isPlain(value)) return this.#fields(value);
    const prototype: object = Object.getPrototypeOf(value);
    const kind = this.#identity(prototype);
    if (ArrayBuffer.isView(value))
      return `${kind}[${new Uint8Array(value.buffer, value.byteOffset, value.byteLength)}]`;
    const contents = this.#hasPrivateFields(prototype) ? null : this.#contents(value);
    if (contents !== null) return kind + contents + this.#fields(value);
    const { toJSON } = value as Fields;
    return typeof toJSON === 'function' ? kind + this.#list([toJSON.call(value)]) : this.#hidden(value);
  }

  /** What an instance holds besides its fields; null if that cannot be read. */
  #contents(value: object): string | null {
    // Unlike instanceof, the tag also holds for values from another realm, such as a test runner's sandbox.
    const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
    if (tag === 'Map' || tag === 'Set') return this.#list([...(value as Iterable<unknown>)]);
    if (tag === 'Date') return `[${(value as Date).getTime()}]`;
    if (tag === 'RegExp') return this.#list([String(value)]);
    if (tag === 'ArrayBuffer' || tag === 'SharedArrayBuffer') return `[${new Uint8Array(value as ArrayBuffer)}]`;
    return Array.isArray(value) || tag === 'Object' ? '' : null;
  }

  #list(items: readonly unknown[]): string {
    if (items.findIndex(needsMoreThanJson) < 0) return JSON.stringify(items);
    let text = '(';
    for (const item of items) text += `${this.#text(item)},`;
    return `${text})`;
  }

  #fields(value: object): string {
    let text = '{';
    for (const name of Reflect.ownKeys(value)) text += `${this.#text(name)}:${this.#text((value as Fields)[name])},`;
    return `${text}}`;
  }

  #hasPrivateFields(prototype: object | null): boolean {
    if (prototype === null) return false;
    let has = this.#hiding.get(prototype);
    if (has === undefined) {
      has =
        PRIVATE_FIELDS.test(String(prototype.constructor)) || this.#hasPrivateFields(Object.getPrototypeOf(prototype));
      this.#hiding.set(prototype, has);
    }
    return has;
  }

  #hidden(part: object): string {
    this.#onHidden(part);
    return this.#identity(part);
  }

  #identity(part: object): string {
    if (!this.#numbers.has(part)) this.#numbers.set(part, this.#count++);
    return `@${this.#numbers.get(part)}`;
  }
}

const needsMoreThanJson = (item: unknown): boolean =>
  typeof item !== 'string' && (!Number.isFinite(item) || Object.is(item, -0));
