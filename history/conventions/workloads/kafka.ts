/**
 * Turns the kafka workload of Jepsen and Maelstrom into operations of the model `log`. There, an operation is a list of
 * steps, `[:send key message]` or `[:poll]`, and a poll returns messages of several keys from wherever its consumer
 * stands.
 *
 * Each key of an answer becomes one poll. Its first offset is known only if the same consumer polled the key before,
 * and nothing since may have moved the consumer. A poll without an answer stays, without a key, because it may have
 * consumed any message.
 */

import {
  createErrorAt,
  deriveLocations,
  describeLocation,
  type ParsedHistory,
  type RawHistory,
} from '../../formats/file-history.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../../formats/format.ts';
import { canonicalJson, decodeMapKey } from '../../formats/syntax/map-keys.ts';
import { isRecord, type Json, type Operation } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';

/** The error of a poll that succeeded, but whose answer the file lacks. */
export const RESULT_NOT_RECORDED = 'the file does not record the answer';

type Step = readonly Json[];
type LogOperation = Partial<Operation> & Pick<Operation, 'f' | 'key' | 'value' | 'result'>;

const hasSteps = ({ f, key }: Operation): boolean => key === null && (f === 'send' || f === 'poll' || f === 'txn');
const isSend = (step: Json): boolean => Array.isArray(step) && (step[0] === ':send' || step[0] === 'send');
const isPoll = (step: Json): boolean => Array.isArray(step) && (step[0] === ':poll' || step[0] === 'poll');
const keyNameOf = (key: Json = null): string => (typeof key === 'string' ? key : canonicalJson(key));

export function isKafka({ operations, functions }: RawHistory): boolean {
  if (!['send', 'poll', 'txn'].some((f) => functions.has(f))) return false;
  const first = operations.objects.find(
    (operation) => hasSteps(operation) && Array.isArray(operation.value) && Array.isArray(operation.value[0]),
  );
  return [first?.value ?? []].flat().some((step) => isSend(step) || isPoll(step));
}

/** Numbers the operations anew. Throws HistoryError for a step that is neither a send nor a poll. */
export function convertKafkaToLog(parsed: ParsedHistory): ParsedHistory {
  const operations: Operation[] = [];
  const sourceIndexes: number[] = [];
  const clients = { ...parsed.notation?.clients };
  const ignored = new Map<string, number>();
  const extraProcesses = new Map<string, number>();
  const firstExtraProcess = parsed.operations.reduce((most, { process }) => Math.max(most, process + 1), 0);
  const mayRebalance = parsed.operations.some(({ f }) => f === 'subscribe');
  /** By process, the next offset of each key. Null for a consumer that the store may move at any time. */
  const nextOffsetsByProcess = new Map<number, Map<string, number> | null>();
  let splitTransactions = 0;
  for (const operation of parsed.operations) {
    const { index, process, f, outcome, invokedAt } = operation;
    // After `subscribe`, a rebalance may move the consumer at any time. After `assign`, only its own calls do.
    if (f === 'subscribe' || (f === 'assign' && outcome === 'ok'))
      nextOffsetsByProcess.set(process, f === 'assign' ? new Map() : null);
    else if (!nextOffsetsByProcess.has(process)) nextOffsetsByProcess.set(process, mayRebalance ? null : new Map());
    const nextOffsets = nextOffsetsByProcess.get(process);
    if (!hasSteps(operation)) nextOffsets?.clear();
    const steps = parseSteps(operation, parsed);
    if (steps.length > 1) splitTransactions++;
    const parts = steps.flatMap((step) =>
      isSend(step) ? parseSend(step) : splitPollByKey(step, outcome, nextOffsets),
    );
    if (parts.length === 0) {
      const what = hasSteps(operation) ? `empty ${f}` : f;
      ignored.set(what, (ignored.get(what) ?? 0) + 1);
    }
    // The steps become separate operations, which must not overlap within a process. Sends stay in their process, which
    // preserves their order, so all but the last get zero duration. Polls move to extra processes.
    const mainPart = parts.findLast((part) => part.f === 'send') ?? parts[0];
    for (const [at, part] of parts.entries()) {
      const converted = { ...operation, ...part, index: operations.length };
      if (part !== mainPart && part.f === 'send') converted.completedAt = invokedAt;
      else if (part !== mainPart) {
        converted.process = extraProcesses.get(`${process} ${at}`) ?? firstExtraProcess + extraProcesses.size;
        extraProcesses.set(`${process} ${at}`, converted.process);
        clients[converted.process] = clients[process] ?? String(process);
      }
      sourceIndexes.push(index);
      if (operations.push(converted) > READ_LIMITS.operationsMax)
        throw new HistoryError(`more than ${READ_LIMITS.operationsMax} operations, counting each key of a poll`);
    }
  }
  const locations = deriveLocations(parsed, (index) => sourceIndexes[index] ?? -1);
  const notes = [...parsed.notes, 'the kafka workload: each send, and each key that a poll returned, is one operation'];
  if (ignored.size > 0)
    notes.push(`not judged, because they hold no message: ${[...ignored].map(([f, n]) => `${n} ${f}`).join(', ')}`);
  const [firstUnrecorded, ...others] = operations.filter(({ error }) => error === RESULT_NOT_RECORDED);
  if (firstUnrecorded !== undefined)
    notes.push(
      `the file lacks the answer of ${others.length + 1} ok ${others.length === 0 ? 'poll' : 'polls'} (the first on ${describeLocation(firstUnrecorded.index, locations)}); Maelstrom's history.txt has all answers`,
    );
  const traits = splitTransactions > 0 && { traits: { ...parsed.notation?.traits, splitTransactions } };
  return { ...parsed, operations, notes, ...locations, notation: { ...parsed.notation, clients, ...traits } };
}

function parseSteps(operation: Operation, parsed: ParsedHistory): readonly Step[] {
  const { index, f, value, result, outcome } = operation;
  if (!hasSteps(operation)) {
    if (f !== 'send' && f !== 'poll' && ![value, result].flat().some((step) => isSend(step) || isPoll(step))) return [];
    throw createErrorAt(
      index,
      parsed,
      `:${f} has ${shortJson(value)}; expected :send, :poll or :txn with steps and no key`,
    );
  }
  const steps = outcome === 'ok' ? (result ?? value) : value;
  const isPollResult = (polled: Json): boolean =>
    polled === null ||
    (isRecord(polled) && Object.values(polled).every((pairs) => pairs === null || Array.isArray(pairs)));
  const isSameSend = (sent: Step, invoked: Step): boolean =>
    isSend(invoked) &&
    parseSend(sent).key === parseSend(invoked).key &&
    [invoked[2] ?? null, parseSend(invoked).value].some((message) => sameJson(message, parseSend(sent).value));
  const matchesInvokedStep = (step: Step, at: number): boolean => {
    const invoked = (value as readonly Step[])[at] as Step;
    if (isSend(step)) return step.length === 3 && isSameSend(step, invoked);
    return isPoll(step) && isPoll(invoked) && isPollResult(step[1] ?? null);
  };
  if (Array.isArray(value) && Array.isArray(steps) && steps.length === value.length && steps.every(matchesInvokedStep))
    return steps;
  const example = '[[:send key [offset message]] [:poll {key [[offset message]]}]]';
  throw createErrorAt(index, parsed, `:${f} has ${shortJson(steps)}; expected the invoked steps, like ${example}`);
}

function parseSend([, key, sent = null]: Step): LogOperation {
  const [result, value] = Array.isArray(sent) && sent.length === 2 ? sent : [null, sent];
  return { f: 'send', key: keyNameOf(key), value, result };
}

/** Returns one poll for each key in the result, and advances the consumer's offsets. */
function splitPollByKey(
  [, polled]: Step,
  outcome: Operation['outcome'],
  nextOffsets?: Map<string, number> | null,
): LogOperation[] {
  // An aborted transaction may rewind its consumer, or not.
  if (outcome !== 'ok' || polled === undefined) {
    nextOffsets?.clear();
    const unanswered = { f: 'poll', key: null, value: null, result: null };
    return [outcome === 'ok' ? { ...unanswered, outcome: 'info', error: RESULT_NOT_RECORDED } : unanswered];
  }
  return Object.entries((polled ?? {}) as { [name: string]: Step[] | null }).flatMap(([name, result]) => {
    if (result === null || result.length === 0) return [];
    const key = keyNameOf(decodeMapKey(name));
    const value = nextOffsets?.get(key) ?? null;
    nextOffsets?.set(key, Number(result.at(-1)?.[0]) + 1);
    return { f: 'poll', key, value, result };
  });
}
