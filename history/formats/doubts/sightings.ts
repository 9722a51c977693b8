/** Keeps what the unread fields held, by operation. What they may mean shows only in the whole file. */

import type { Json } from '../../operation.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { isNamed, visitNested } from './marks.ts';

export interface UnreadField {
  readonly name: string;
  /** The field's value at invocation and at completion, by the operation's position. One list for whole operations. */
  readonly asked: (Json | undefined)[];
  readonly answered: (Json | undefined)[];
}

/**
 * The last word of a name that tells where or how a request ran. A name that is missing here is judged by its values.
 */
const CIRCUMSTANCE =
  /^(?:node|host|hostname|server|replica|peer|leader|follower|endpoint|addr|address|conn|connection|port|dc|zone|region|session|user|thread|worker|consumer|producer|link|logger|lat|latency|duration|elapsed|rtt|uuid|nonce|trace|span|term|epoch|ballot|attempts?|tries|retry|retries|retried|redirects|redirected)(?:id)?$|^(?:request|req|rpc|op)id$/;
const SUFFIX = /^(?:id|name|count|number|no|[num]?s)$/;

export const wordsIn = (name: string): string[] =>
  name
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu) ?? [];

function isCircumstance(name: string): boolean {
  const [last = '', before = ''] = wordsIn(name).reverse();
  // "wrong_leader" reports a failure.
  if (/^(?:no|not|wrong|stale|lost|needs|should|must)$/.test(before)) return false;
  return [last, ...(SUFFIX.test(last) ? [before, before + last] : [])].some((word) => CIRCUMSTANCE.test(word));
}

const OBJECT: Json = {};
const LIST: Json = [null];
const EMPTY_LIST: Json = [];

/** Replaces a list or object, which would take too much memory, by one that stands for all. */
export function kept(value: Json = null): Json {
  if (typeof value !== 'object' || value === null) return value;
  return !Array.isArray(value) ? OBJECT : value.length === 0 ? EMPTY_LIST : LIST;
}

/** An object whose names are data would add fields without end. */
const NESTED_MAX = 200;

export class Sightings {
  /** Null for a field that cannot matter. */
  readonly #fields = new Map<string, UnreadField | null>();
  readonly #ignored: readonly string[];

  constructor(ignored: readonly string[]) {
    this.#ignored = ignored;
  }

  get fields(): UnreadField[] {
    return [...this.#fields.values()].filter((field) => field !== null);
  }

  /**
   * Assigns the unread fields of a record to an operation's invocation, its completion, or both.
   * @param isThorough whether to look into objects and messages too
   */
  see(fields: Fields, position: number, invokes: boolean, answers: boolean, isThorough: boolean): void {
    const { plan, values, record } = fields;
    for (const { name, at } of plan.unknown) {
      const value = values[at];
      if (this.#keep(name, value, position, invokes, answers) && isThorough && typeof value === 'object')
        this.#keepNested(name, value, position, invokes, answers);
    }
    if (!isThorough || !answers) return;
    if (typeof record[F.failed] === 'string')
      this.#keep(fields.nameOf(F.failed), record[F.failed], position, invokes, true);
    if (!invokes) return;
    // A whole operation has no use for these.
    if (record[F.message] !== undefined) this.#keep(fields.nameOf(F.message), record[F.message], position, true, true);
    if (record[F.type] !== undefined && record[F.f] !== undefined)
      this.#keep(fields.nameOf(F.type), record[F.type], position, true, true);
  }

  #keepNested(name: string, object: Json, position: number, invokes: boolean, answers: boolean): void {
    visitNested(name, object, (path, value) => {
      if (this.#fields.size < NESTED_MAX || this.#fields.has(path)) this.#keep(path, value, position, invokes, answers);
    });
  }

  #keep(name: string, value: Json | undefined, position: number, invokes: boolean, answers: boolean): boolean {
    let field = this.#fields.get(name);
    if (field === undefined) {
      const asked: Json[] = [];
      const isIgnored = name === '' || isCircumstance(name) || this.#ignored.some((one) => isNamed(name, one));
      field = isIgnored ? null : { name, asked, answered: invokes && answers ? asked : [] };
      this.#fields.set(name, field);
    }
    if (field === null) return false;
    if (invokes) field.asked[position] = kept(value);
    if (answers) field.answered[position] = kept(value);
    return true;
  }
}
