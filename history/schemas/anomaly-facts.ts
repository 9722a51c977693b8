/**
 * The facts that an anomaly may have. Its kind decides which are present. A broken invariant may add measurements under
 * other names, which reports list but no code reads.
 */

import { z } from 'zod';
import { CRASH_DIGESTS } from '../crashes/digest-names.ts';
import type { Json } from '../json.ts';
import { json, someOf } from './fields.ts';
import { reasonSchema } from './reason.ts';

const number = z.number();
const text = z.string();
const flag = z.boolean();
const list = <T extends z.ZodType>(item: T) => z.array(item).readonly();

/** Each is the index of an operation that a kind's sentence mentions. */
const ROLES = {
  add: number,
  by: number,
  deletion: number,
  earlier: number,
  first: number,
  later: number,
  /** In kinds without this role, the number of missing elements. */
  lost: number,
  newer: number,
  other: number,
  overwrittenBy: number,
  read: number.nullable(),
  second: number,
  submit: number,
  write: number,
};

const PROOF_FACTS = {
  summary: text,
  /** Further operations on which the proof depends. */
  premises: list(number),
  minimal: flag,
  possibleStates: list(text),
  /** What the `describe` of a user's model calls the operations of the core. */
  descriptions: list(z.object({ operation: number, text })),
  /** The part of the answers that matters. */
  about: json,
  startsFrom: z.object({ operation: number, state: json }),
  /** Something was still absent at the final reads, after `waitedMs`. */
  isFinal: flag,
  waitedMs: number,
};

const DATA_TYPE_FACTS = {
  // Registers, texts and sessions
  staleByNs: number,
  hasSwap: flag,
  piece: text,
  rule: text,
  before: json,
  after: json,
  // Sets, queues and jobs. `more` counts the others with the same fate.
  element: text,
  /** Of two contradicting reads: a part that only the `read` has, and one that only the `other` has. */
  onlyInRead: text,
  onlyInOther: text,
  job: text,
  more: number,
  times: number,
  skipped: number,
  unknown: number,
  // Counters and accounts
  least: number,
  most: number,
  sum: json,
  total: json,
  others: number,
  account: json,
  balance: json,
  // Leases
  holdMs: number,
  afterMs: number,
  // Logs
  message: json,
  offset: number,
  claim: text,
  rival: text,
  // Watches
  change: json,
  revision: number,
  otherRevision: number,
  next: number,
  position: number,
  why: text,
  isShownByWrite: flag,
  // Ranges
  listed: text,
  previous: json,
  wholeRange: flag,
};

const TRANSACTION_FACTS = {
  /** A key, and what was read from it. */
  of: json,
  found: json,
  expected: json,
  /** The appended element that the read lacks. */
  missing: json,
  atOnce: flag,
  circle: list(json),
  /** An index into the anomalies of `verdict.isolation`. */
  example: number,
  /** Each is a transaction, the position of a step in it, and the value that matters. */
  steps: list(z.tuple([number, number, json]).readonly()),
};

const INVARIANT_FACTS = {
  invariant: text,
  /** The node at fault comes first. */
  nodes: list(text),
  event: number.nullable(),
  operation: number,
  request: number,
  role: text,
  term: number,
  index: number,
  /** When the earlier of two conflicting events happened. */
  sinceAt: number,
  messages: list(z.object({ from: text, to: text, sentAt: number })),
  /** The id of the message that a node was handling when the invariant broke. */
  handledMessage: number,
  logs: list(
    z.object({
      node: text,
      isUp: flag,
      role: text,
      term: number,
      commit: number,
      lastIndex: number,
      lastTerm: number,
      from: number,
      terms: list(number.nullable()),
    }),
  ),
  // A read from an old state
  answer: json,
  appliedIndex: number,
};

const LIVENESS_FACTS = {
  /** The store did not recover within `waitedNs` after the faults were healed. */
  healedAt: number,
  waitedNs: number,
  /** The store made no progress within `withinNs` after this time. */
  sinceNs: number,
  withinNs: number,
  /** The time bound that a node overran. */
  boundNs: number,
};

const CRASH_FACTS = {
  reason: text,
  codedReason: reasonSchema,
  /** Read it with `parseFailureDetail`. */
  detail: json,
  ...(Object.fromEntries(CRASH_DIGESTS.map((name) => [name, number])) as Record<
    (typeof CRASH_DIGESTS)[number],
    typeof number
  >),
  isStackUnread: flag,
  lacksGdb: flag,
  isInCheckpoint: flag,
  // A sanitizer's report
  node: text,
  tool: text,
  kind: text,
  place: text,
  name: text,
};

export const factsSchema = someOf({
  ...ROLES,
  ...PROOF_FACTS,
  ...DATA_TYPE_FACTS,
  ...TRANSACTION_FACTS,
  ...INVARIANT_FACTS,
  ...LIVENESS_FACTS,
  ...CRASH_FACTS,
});

export type AnomalyFacts = Readonly<z.output<typeof factsSchema>>;
export type AnomalyRole = keyof typeof ROLES;
export type InvariantFacts = AnomalyFacts & { readonly [measurement: string]: Json };
