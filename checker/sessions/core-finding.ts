/** Explains a contradiction that the search found: a small core, and what each of its clients did. */

import { groupBy } from '../../history/lists.ts';
import { mentionProcess } from '../../history/notation.ts';
import type { Json, Operation } from '../../history/operation.ts';
import type { WeakConsistency } from '../expectations.ts';
import { found, shown } from '../explain/part.ts';
import type { Finding } from '../models/own-model.ts';
import type { Limits } from '../porcupine-ts/src/limits.ts';
import { coreOf } from './decide.ts';
import { hasOrder } from './replay.ts';
import { NONE, type Numbered, type Registers, stepsOf } from './steps.ts';
import { findBroken } from './version-order.ts';
import { type InitialOf, valueRead, valueWritten, versionsOf } from './versions.ts';

/** A core shows the writes that a read may have seen, if there are at most this many. */
const WRITERS_MAX = 3;
/** A larger core is not enumerated, and its sentence does not list it. */
const SMALL_CORE = 12;

const RULE = {
  'sequential-across-keys': "keeps each client's own order",
  sequential: "keeps each client's own order",
  'read-your-writes': 'lets each client read its last write or a newer one',
  'monotonic-reads': "keeps each client's reads from going back",
};

/**
 * Returns a sentence instead if the enumeration finds an order of the core, because one of the two methods then has a
 * bug.
 */
export function findingOfCore(
  promise: WeakConsistency,
  broken: readonly Numbered[],
  registers: Registers,
  initialOf: InitialOf,
  limits: Limits,
): Finding | string {
  const core = new Set(coreOf(broken, promise, registers, limits));
  const isOrdered = core.size > SMALL_CORE ? null : hasOrder(stepsOf(promise, registers, core), registers);
  if (isOrdered === true) return `whether ${promise} holds; two searches disagree, which is a bug in Ordeal`;
  const byValue = groupBy(registers.all, ({ writes }) => writes);
  const writersFor = ({ reads }: Numbered): Numbered[] => (reads === NONE ? [] : (byValue.get(reads) ?? []));
  const few = [...core].map(writersFor).filter(({ length }) => length <= WRITERS_MAX);
  const members = new Set([...core, ...few.flat()]);
  const operations = registers.all.filter((one) => members.has(one)).map(({ operation }) => operation);
  const key = operations[0]?.key ?? null;
  const isAcross = operations.some((one) => one.key !== key);
  // If the core leaves its reads no choice, the explanation for unique values is the more exact one.
  const isClosed = !isAcross && [...members].every((one) => writersFor(one).every((write) => members.has(write)));
  const failed = registers.failed.filter((one) => one.key === key);
  const versions = isClosed ? versionsOf([...operations, ...failed], initialOf(key)) : null;
  const [exact] = versions === null || promise === 'sequential-across-keys' ? [] : findBroken(promise, versions);
  const read = [...core].findLast((one) => one.reads !== NONE && one.operation.outcome === 'ok')!.operation;
  const hasChoice = [...core].some((one) => writersFor(one).length > 1);
  const finding = exact ?? byClient(promise, operations, read, isAcross, hasChoice);
  return { ...finding, ...(isOrdered === false && { confirmedBy: 'enumeration' }) };
}

function byClient(
  promise: WeakConsistency,
  operations: readonly Operation[],
  read: Operation,
  isAcross: boolean,
  hasChoice: boolean,
): Finding {
  const sessions = [...groupBy(operations, ({ process }) => process)];
  const story = ([process, own]: (typeof sessions)[number], isFirst: boolean): string =>
    `${mentionProcess(process, isFirst)} ${own.map((one) => did(one, isAcross)).join(', then ')}`;
  const rule = `${RULE[promise]}${hasChoice ? ', whichever write of its value each read saw' : ''}`;
  const text = `No order of the operations explains these answers and ${rule}.`;
  const summary =
    operations.length > SMALL_CORE
      ? `${operations.length} operations conflict`
      : sessions.map((session) => story(session, false)).join('; ');
  const stories = sessions.map((one) => ({
    text: `${story(one, true)}.`,
    operations: one[1].map(({ index }) => index),
  }));
  return {
    text,
    operations: [...operations, read],
    argument: [...stories, { text, operations: [] }],
    found: found(isAcross ? 'keys-out-of-order' : 'no-write-fits', { read: read.index }, { rule, summary }),
  };
}

function did(operation: Operation, withKey: boolean): string {
  const read = valueRead(operation);
  const written = valueWritten(operation);
  const key = (word: string): string => (withKey ? ` ${word} ${operation.key ?? 'the register without a key'}` : '');
  if (written === undefined) return `read ${shown(read as Json)}${key('from')}`;
  const perhaps = operation.outcome === 'ok' ? '' : 'perhaps ';
  if (operation.f === 'delete') return `${perhaps}deleted ${(withKey && operation.key) || 'the key'}`;
  const verb = `${perhaps}${read === undefined ? 'wrote' : `replaced ${shown(read)} with`}`;
  return `${verb} ${shown(written)}${key(read === undefined ? 'to' : 'in')}`;
}
