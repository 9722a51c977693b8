/** Reads Raft's messages by the names in the paper, in any spelling, or by those that the user has set. */

import { isRecord, type Json } from '../../../history/operation.ts';
import type { Body } from '../message.ts';
import type { MaelstromOptions } from '../options.ts';

type Fields = { readonly [name: string]: Json | undefined };

/** What a message says, as far as Raft goes. A field that it lacks is undefined. */
export interface Reading {
  /** 'vote' is any other message about votes, usually the reply. A pre-vote promises nothing. */
  readonly kind: 'request-vote' | 'append-entries' | 'vote' | 'pre-vote' | 'other';
  readonly term: number | undefined;
  readonly granted: boolean | undefined;
  /** Whether a field says that it is a pre-vote, or that it is none. */
  readonly isPreVote: boolean | undefined;
  /** In a reply to AppendEntries: whether the follower took the entries. */
  readonly isAccepted: boolean | undefined;
  readonly previousIndex: number | undefined;
  readonly previousTerm: number | undefined;
  /** The term of each entry. Null if it carries entries in a form that we cannot count. */
  readonly entryTerms: readonly (number | undefined)[] | null;
  readonly lastIndex: number | undefined;
  readonly commitIndex: number | undefined;
}

const REQUEST_VOTE = /(requestvotes?|voterequest)(request|req|rpc|args|msg|message)?$/;
const APPEND_ENTRIES = /appendentr(y|ies)(request|req|rpc|args|msg|message)?$/;
const PRE_VOTE = /pre(request)?vote/;
const FIELDS = {
  term: /^(current|candidate|leader)?term$/,
  granted: /^(is)?(vote)?grant(ed)?$|^vote$/,
  success: /^(success|ok|accepted)$/,
  preVote: /^(is)?prevote$/,
  reply: /^(is)?(reply|response)$/,
  last: /^last(log)?(index|idx|term)$/,
  previous: /^(prev|previous|prefix)(log|entry)?(index|idx|len|length)$/,
  previousTerm: /^(prev|previous|prefix)(log|entry)?term$/,
  entries: /^(log|new)?entr(y|ies)$|^logs?$|^suffix$/,
  commit: /^(leaders?)?commit(ted)?(index|idx|len|length)?$/,
};
type Meaning = keyof typeof FIELDS;
type Found = { [meaning in Meaning]?: Json | undefined };
/** Names may hold data, so what is remembered of them is limited. */
const NAMES_MAX = 1000;

export const plainName = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, '');

export class RaftNames {
  readonly #options: MaelstromOptions;
  readonly #kindOf = remembering((type) => this.#findKind(plainName(type)));
  readonly #meaningOf = remembering((field) => this.#findMeaning(plainName(field)));

  constructor(options: MaelstromOptions) {
    this.#options = options;
  }

  /** A quick look, for the many programs that are no Raft. */
  isRequest({ type }: Body): boolean {
    const kind = this.#kindOf(String(type));
    return kind === 'request-vote' || kind === 'append-entries';
  }

  isAboutVotes(type: string): boolean {
    return this.#kindOf(type).includes('vote');
  }

  read(body: Body): Reading {
    const found = this.#fieldsOf(body);
    const named = this.#kindOf(String(body.type));
    const granted = boolean(found.granted) ?? boolean(found.success);
    // Some nodes give a reply the type of its request. Others put all fields into every message, those of replies as
    // false.
    const asks = (found.last ?? found.previous) !== undefined;
    const isReply =
      Boolean(body.in_reply_to) ||
      found.reply === true ||
      granted === true ||
      found.success === true ||
      (granted === false && !asks);
    const replyKind = named === 'request-vote' ? 'vote' : named === 'append-entries' ? 'other' : named;
    const previous = integer(found.previous);
    const entries = found.entries ?? [];
    const isPreVote = found.preVote === true || (named === 'request-vote' && !isReply && mayBePreVote(body));
    const kind = isPreVote ? 'pre-vote' : isReply ? replyKind : named;
    return {
      kind,
      term: integer(found.term),
      granted,
      isPreVote: boolean(found.preVote),
      isAccepted: kind === 'other' ? boolean(found.success) : undefined,
      previousIndex: previous,
      previousTerm: integer(found.previousTerm),
      entryTerms: Array.isArray(entries) ? entries.map((entry) => this.#termOf(entry)) : null,
      lastIndex:
        previous === undefined ? undefined : previous + (Array.isArray(found.entries) ? found.entries.length : 0),
      commitIndex: integer(found.commit),
    };
  }

  /** The fields may be wrapped once, as in `{ type, args: { term } }` or `{ type, term, payload: { success } }`. */
  #fieldsOf(body: Body): Found {
    const found: Found = {};
    this.#collect(body, found);
    if (found.term === undefined || Object.keys(found).length === 1)
      for (const inner of Object.values(body)) if (isRecord(inner)) this.#collect(inner, found);
    return found;
  }

  #collect(fields: Fields, found: Found): void {
    for (const name in fields) {
      const field = fields[name];
      const isLog = Array.isArray(field) && this.#termOf(field[0]) !== undefined;
      const meaning = isLog ? 'entries' : this.#meaningOf(name);
      if (meaning !== null && (meaning !== 'granted' || typeof field === 'boolean')) found[meaning] ??= field;
    }
  }

  #termOf(entry: Json | undefined): number | undefined {
    if (isRecord(entry)) for (const name in entry) if (this.#meaningOf(name) === 'term') return integer(entry[name]);
    return undefined;
  }

  #findKind(type: string): Reading['kind'] {
    const vote = this.#options['request-vote'];
    const append = this.#options['append-entries'];
    if (vote === undefined ? !PRE_VOTE.test(type) && REQUEST_VOTE.test(type) : type === plainName(vote))
      return 'request-vote';
    if (append === undefined ? APPEND_ENTRIES.test(type) : type === plainName(append)) return 'append-entries';
    if (PRE_VOTE.test(type)) return 'pre-vote';
    return type.includes('vote') || (vote !== undefined && type.startsWith(plainName(vote))) ? 'vote' : 'other';
  }

  #findMeaning(field: string): Meaning | null {
    const set: { [meaning in Meaning]?: string | undefined } = {
      term: this.#options['term-field'],
      granted: this.#options['granted-field'],
    };
    const fits = (meaning: Meaning): boolean =>
      set[meaning] === undefined ? FIELDS[meaning].test(field) : plainName(set[meaning]) === field;
    return (Object.keys(FIELDS) as Meaning[]).find(fits) ?? null;
  }
}

/** A pre-vote has no settled name. Any flag that is set in a request for a vote may mark one. */
function mayBePreVote(fields: Fields): boolean {
  return Object.entries(fields).some(([name, field]) =>
    typeof field === 'object' && field !== null
      ? mayBePreVote(field as Fields)
      : field === true || (name !== 'type' && typeof field === 'string' && /^pre/i.test(field)),
  );
}

const integer = (json: Json | undefined): number | undefined =>
  Number.isSafeInteger(json) ? (json as number) : undefined;
const boolean = (json: Json | undefined): boolean | undefined => (typeof json === 'boolean' ? json : undefined);

function remembering<T>(find: (name: string) => T): (name: string) => T {
  const known = new Map<string, T>();
  return (name) => {
    if (known.has(name)) return known.get(name) as T;
    const found = find(name);
    if (known.size < NAMES_MAX) known.set(name, found);
    return found;
  };
}
