/**
 * Explains a violation of a weak consistency model that the search (decide.ts) found. It shrinks the violating
 * operations to a core, a minimal subhistory without a legal order, confirms a small core by enumeration, and describes
 * what each client in it did.
 */

import { mentionProcess } from '../../history/notation.ts';
import type { Json, Operation } from '../../history/operation.ts';
import type { WeakConsistency } from '../expectations.ts';
import { classifyAs, formatBriefly } from '../explain/detection.ts';
import type { Finding } from '../models/user/user-model.ts';
import type { Limits } from '../porcupine-ts/src/limits.ts';
import { shrinkToCore } from './decide.ts';
import { hasOrderByEnumeration } from './replay.ts';
import { buildSteps, type EncodedHistory, type EncodedOperation, NO_VALUE } from './steps.ts';
import { findVersionOrderViolations } from './version-order.ts';
import { buildVersions, type InitialValueLookup, valueRead, valueWritten } from './versions.ts';

/** A core shows the writes that a read may have seen, if there are at most this many. */
const WRITERS_MAX = 3;
/** A larger core is not enumerated, and its sentence does not list it. */
const SMALL_CORE_MAX = 12;

const RULE_TEXTS = {
  'sequential-across-keys': "keeps each client's own order",
  sequential: "keeps each client's own order",
  'read-your-writes': 'lets each client read its last write or a newer one',
  'monotonic-reads': "keeps each client's reads from going back",
};

/**
 * Returns a sentence instead if the enumeration finds an order of the core, because one of the two methods then has a
 * bug.
 */
export function explainViolation(
  consistency: WeakConsistency,
  violating: readonly EncodedOperation[],
  registers: EncodedHistory,
  initialOf: InitialValueLookup,
  limits: Limits,
): Finding | string {
  const core = new Set(shrinkToCore(violating, consistency, registers, limits));
  const hasLegalOrder =
    core.size > SMALL_CORE_MAX ? null : hasOrderByEnumeration(buildSteps(consistency, registers, core), registers);
  if (hasLegalOrder === true) return `whether ${consistency} holds; two searches disagree, which is a bug in Ordeal`;
  const writersByValue = Map.groupBy(registers.all, ({ writes }) => writes);
  const writersFor = ({ reads }: EncodedOperation): EncodedOperation[] =>
    reads === NO_VALUE ? [] : (writersByValue.get(reads) ?? []);
  const shownWriters = [...core].map(writersFor).filter(({ length }) => length <= WRITERS_MAX);
  const members = new Set([...core, ...shownWriters.flat()]);
  const operations = registers.all.filter((member) => members.has(member)).map(({ operation }) => operation);
  const key = operations[0]?.key ?? null;
  const spansKeys = operations.some((operation) => operation.key !== key);
  // If each read of the core has only one possible writer, the version order gives a more precise explanation.
  const hasAllWriters =
    !spansKeys && [...members].every((member) => writersFor(member).every((write) => members.has(write)));
  const failed = registers.failed.filter((operation) => operation.key === key);
  const versions = hasAllWriters ? buildVersions([...operations, ...failed], initialOf(key), registers.hasClock) : null;
  const [versionOrderFinding] =
    versions === null || consistency === 'sequential-across-keys'
      ? []
      : findVersionOrderViolations(consistency, versions);
  const read = [...core].findLast(
    (member) => member.reads !== NO_VALUE && member.operation.outcome === 'ok',
  )!.operation;
  const hasAmbiguousRead = [...core].some((member) => writersFor(member).length > 1);
  const finding = versionOrderFinding ?? explainByClient(consistency, operations, read, spansKeys, hasAmbiguousRead);
  return { ...finding, ...(hasLegalOrder === false && { confirmedBy: 'enumeration' }) };
}

function explainByClient(
  consistency: WeakConsistency,
  operations: readonly Operation[],
  read: Operation,
  spansKeys: boolean,
  hasAmbiguousRead: boolean,
): Finding {
  const sessions = [...Map.groupBy(operations, ({ process }) => process)];
  const describeSession = ([process, sessionOperations]: (typeof sessions)[number], isFirst: boolean): string =>
    `${mentionProcess(process, isFirst)} ${sessionOperations.map((operation) => describeAccess(operation, spansKeys)).join(', then ')}`;
  const rule = `${RULE_TEXTS[consistency]}${hasAmbiguousRead ? ', whichever write of its value each read saw' : ''}`;
  const text = `No order of the operations explains these answers and ${rule}.`;
  const summary =
    operations.length > SMALL_CORE_MAX
      ? `${operations.length} operations conflict`
      : sessions.map((session) => describeSession(session, false)).join('; ');
  const sessionSteps = sessions.map((session) => ({
    text: `${describeSession(session, true)}.`,
    operations: session[1].map(({ index }) => index),
  }));
  return {
    text,
    // A finding's last operation is its culprit, so the read is repeated at the end.
    operations: [...operations, read],
    argument: [...sessionSteps, { text, operations: [] }],
    found: classifyAs(spansKeys ? 'keys-out-of-order' : 'no-write-fits', { read: read.index }, { rule, summary }),
  };
}

function describeAccess(operation: Operation, withKey: boolean): string {
  const read = valueRead(operation);
  const written = valueWritten(operation);
  const keyPhrase = (preposition: string): string =>
    withKey ? ` ${preposition} ${operation.key ?? 'the register without a key'}` : '';
  if (written === undefined) return `read ${formatBriefly(read as Json)}${keyPhrase('from')}`;
  const perhaps = operation.outcome === 'ok' ? '' : 'perhaps ';
  if (operation.f === 'delete') return `${perhaps}deleted ${(withKey && operation.key) || 'the key'}`;
  const verb = `${perhaps}${read === undefined ? 'wrote' : `replaced ${formatBriefly(read)} with`}`;
  return `${verb} ${formatBriefly(written)}${keyPhrase(read === undefined ? 'to' : 'in')}`;
}
