/**
 * Extracts Raft's fields from the JSON messages of a user's Maelstrom node. Types and fields are recognised by the
 * names in the Raft paper, in any case and with common variants, or by names that the user gives with `--set`.
 */

import { isRecord, type Json } from '../../../history/operation.ts';
import type { MessageBody } from '../message.ts';
import type { MaelstromOptions } from '../options.ts';

type Fields = { readonly [name: string]: Json | undefined };

/** What a message says, as far as Raft goes. A field that it lacks is undefined. */
export interface RaftFields {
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
const FIELD_PATTERNS = {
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
type Meaning = keyof typeof FIELD_PATTERNS;
type FieldsByMeaning = { [meaning in Meaning]?: Json | undefined };
/** The caches are limited, because a program may put data into the names of its types and fields. */
const CACHED_NAMES_MAX = 1000;

export const normalizeName = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, '');

export class RaftMessageParser {
  readonly #options: MaelstromOptions;
  readonly #kindOf = memoize((type) => this.#findKind(normalizeName(type)));
  readonly #meaningOf = memoize((field) => this.#findMeaning(normalizeName(field)));

  constructor(options: MaelstromOptions) {
    this.#options = options;
  }

  /**
   * Whether it is a RequestVote or an AppendEntries, by its type alone. This is cheap, for the many programs that are
   * not Raft.
   */
  isRequest({ type }: MessageBody): boolean {
    const kind = this.#kindOf(String(type));
    return kind === 'request-vote' || kind === 'append-entries';
  }

  isAboutVotes(type: string): boolean {
    return this.#kindOf(type).includes('vote');
  }

  parse(body: MessageBody): RaftFields {
    const found = this.#extractFields(body);
    const kindByType = this.#kindOf(String(body.type));
    const granted = asBoolean(found.granted) ?? asBoolean(found.success);
    // Some nodes give a reply the type of its request. Others put all fields into every message, those of replies as
    // false.
    const hasRequestFields = (found.last ?? found.previous) !== undefined;
    const isReply =
      Boolean(body.in_reply_to) ||
      found.reply === true ||
      granted === true ||
      found.success === true ||
      (granted === false && !hasRequestFields);
    const replyKind = kindByType === 'request-vote' ? 'vote' : kindByType === 'append-entries' ? 'other' : kindByType;
    const previous = asInteger(found.previous);
    const entries = found.entries ?? [];
    const isPreVote = found.preVote === true || (kindByType === 'request-vote' && !isReply && mayBePreVote(body));
    const kind = isPreVote ? 'pre-vote' : isReply ? replyKind : kindByType;
    return {
      kind,
      term: asInteger(found.term),
      granted,
      isPreVote: asBoolean(found.preVote),
      isAccepted: kind === 'other' ? asBoolean(found.success) : undefined,
      previousIndex: previous,
      previousTerm: asInteger(found.previousTerm),
      entryTerms: Array.isArray(entries) ? entries.map((entry) => this.#termOf(entry)) : null,
      lastIndex:
        previous === undefined ? undefined : previous + (Array.isArray(found.entries) ? found.entries.length : 0),
      commitIndex: asInteger(found.commit),
    };
  }

  /** The fields may be wrapped once, as in `{ type, args: { term } }` or `{ type, term, payload: { success } }`. */
  #extractFields(body: MessageBody): FieldsByMeaning {
    const found: FieldsByMeaning = {};
    this.#collect(body, found);
    if (found.term === undefined || Object.keys(found).length === 1)
      for (const inner of Object.values(body)) if (isRecord(inner)) this.#collect(inner, found);
    return found;
  }

  #collect(fields: Fields, found: FieldsByMeaning): void {
    for (const name in fields) {
      const field = fields[name];
      const isLog = Array.isArray(field) && this.#termOf(field[0]) !== undefined;
      const meaning = isLog ? 'entries' : this.#meaningOf(name);
      if (meaning !== null && (meaning !== 'granted' || typeof field === 'boolean')) found[meaning] ??= field;
    }
  }

  #termOf(entry: Json | undefined): number | undefined {
    if (isRecord(entry)) for (const name in entry) if (this.#meaningOf(name) === 'term') return asInteger(entry[name]);
    return undefined;
  }

  #findKind(type: string): RaftFields['kind'] {
    const voteType = this.#options['request-vote'];
    const appendType = this.#options['append-entries'];
    if (voteType === undefined ? !PRE_VOTE.test(type) && REQUEST_VOTE.test(type) : type === normalizeName(voteType))
      return 'request-vote';
    if (appendType === undefined ? APPEND_ENTRIES.test(type) : type === normalizeName(appendType))
      return 'append-entries';
    if (PRE_VOTE.test(type)) return 'pre-vote';
    return type.includes('vote') || (voteType !== undefined && type.startsWith(normalizeName(voteType)))
      ? 'vote'
      : 'other';
  }

  #findMeaning(field: string): Meaning | null {
    const configuredNames: { [meaning in Meaning]?: string | undefined } = {
      term: this.#options['term-field'],
      granted: this.#options['granted-field'],
    };
    const matches = (meaning: Meaning): boolean =>
      configuredNames[meaning] === undefined
        ? FIELD_PATTERNS[meaning].test(field)
        : normalizeName(configuredNames[meaning]) === field;
    return (Object.keys(FIELD_PATTERNS) as Meaning[]).find(matches) ?? null;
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

const asInteger = (json: Json | undefined): number | undefined =>
  Number.isSafeInteger(json) ? (json as number) : undefined;
const asBoolean = (json: Json | undefined): boolean | undefined => (typeof json === 'boolean' ? json : undefined);

function memoize<T>(find: (name: string) => T): (name: string) => T {
  const cache = new Map<string, T>();
  return (name) => {
    if (cache.has(name)) return cache.get(name) as T;
    const found = find(name);
    if (cache.size < CACHED_NAMES_MAX) cache.set(name, found);
    return found;
  };
}
