/**
 * Turns the kafka workload of Jepsen and Maelstrom into operations of the model `log`. There, an operation is a list of
 * steps, `[:send key message]` or `[:poll]`, and a poll returns messages of several keys from wherever its consumer
 * stands.
 *
 * Each key of an answer becomes one poll. Its first offset is known only if the same consumer polled the key before,
 * and nothing since may have moved the consumer. A poll without an answer stays, without a key, because it may have
 * consumed any message.
 */

import { errorAt, type ParsedHistory, placeOf, placesIn } from '../../formats/file-history.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../../formats/format.ts';
import { canonical, keyOfName } from '../../formats/syntax/map-name.ts';
import { isRecord, type Json, type Operation } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';

/** The error of a poll that succeeded, but whose answer the file lacks. */
export const UNRECORDED = 'the file does not record the answer';

type Step = readonly Json[];
type Part = Partial<Operation> & Pick<Operation, 'f' | 'key' | 'value' | 'result'>;

const hasSteps = ({ f, key }: Operation): boolean => key === null && (f === 'send' || f === 'poll' || f === 'txn');
const isSend = (step: Json): boolean => Array.isArray(step) && (step[0] === ':send' || step[0] === 'send');
const isPoll = (step: Json): boolean => Array.isArray(step) && (step[0] === ':poll' || step[0] === 'poll');
const nameOf = (key: Json = null): string => (typeof key === 'string' ? key : canonical(key));

export function isKafka(operations: readonly Operation[]): boolean {
  const first = operations.find((one) => hasSteps(one) && Array.isArray(one.value) && Array.isArray(one.value[0]));
  return [first?.value ?? []].flat().some((step) => isSend(step) || isPoll(step));
}

/** Numbers the operations anew. Throws HistoryError for a step that is neither a send nor a poll. */
export function kafkaAsLog(parsed: ParsedHistory): ParsedHistory {
  const operations: Operation[] = [];
  const sources: number[] = [];
  const clients = { ...parsed.notation?.clients };
  const ignored = new Map<string, number>();
  const lanes = new Map<string, number>();
  const firstLane = parsed.operations.reduce((most, { process }) => Math.max(most, process + 1), 0);
  const mayRebalance = parsed.operations.some(({ f }) => f === 'subscribe');
  /** By process, the next offset of each key. Null for a consumer that the store may move at any time. */
  const positions = new Map<number, Map<string, number> | null>();
  for (const operation of parsed.operations) {
    const { index, process, f, outcome, invokedAt } = operation;
    if (f === 'subscribe' || (f === 'assign' && outcome === 'ok'))
      positions.set(process, f === 'assign' ? new Map() : null);
    else if (!positions.has(process)) positions.set(process, mayRebalance ? null : new Map());
    const next = positions.get(process);
    if (!hasSteps(operation)) next?.clear();
    const parts = stepsOf(operation, parsed).flatMap((step) =>
      isSend(step) ? sendOf(step) : pollsOf(step, outcome, next),
    );
    if (parts.length === 0) {
      const what = hasSteps(operation) ? `empty ${f}` : f;
      ignored.set(what, (ignored.get(what) ?? 0) + 1);
    }
    // A process does one thing at a time. Sends must keep theirs, for their order, so all but the last end at once.
    // Polls move to others.
    const last = parts.findLast((part) => part.f === 'send') ?? parts[0];
    for (const [at, part] of parts.entries()) {
      const one = { ...operation, ...part, index: operations.length };
      if (part !== last && part.f === 'send') one.completedAt = invokedAt;
      else if (part !== last) {
        one.process = lanes.get(`${process} ${at}`) ?? firstLane + lanes.size;
        lanes.set(`${process} ${at}`, one.process);
        clients[one.process] = clients[process] ?? String(process);
      }
      sources.push(index);
      if (operations.push(one) > READ_LIMITS.operationsMax)
        throw new HistoryError(`more than ${READ_LIMITS.operationsMax} operations, counting each key of a poll`);
    }
  }
  const places = placesIn(parsed, (index) => sources[index] ?? -1);
  const notes = [...parsed.notes, 'the kafka workload: each send, and each key that a poll returned, is one operation'];
  if (ignored.size > 0)
    notes.push(`not judged, because they hold no message: ${[...ignored].map(([f, n]) => `${n} ${f}`).join(', ')}`);
  const [blank, ...others] = operations.filter(({ error }) => error === UNRECORDED);
  if (blank !== undefined)
    notes.push(
      `the file lacks the answer of ${others.length + 1} ok ${others.length === 0 ? 'poll' : 'polls'} (the first on ${placeOf(blank.index, places)}); Maelstrom's history.txt has all answers`,
    );
  return { ...parsed, operations, notes, ...places, notation: { ...parsed.notation, clients } };
}

function stepsOf(operation: Operation, parsed: ParsedHistory): readonly Step[] {
  const { index, f, value, result, outcome } = operation;
  if (!hasSteps(operation)) {
    if (f !== 'send' && f !== 'poll' && ![value, result].flat().some((step) => isSend(step) || isPoll(step))) return [];
    throw errorAt(index, parsed, `:${f} has ${shortJson(value)}; expected :send, :poll or :txn with steps and no key`);
  }
  const steps = outcome === 'ok' ? (result ?? value) : value;
  const isAnswer = (found: Json): boolean =>
    found === null ||
    (isRecord(found) && Object.values(found).every((pairs) => pairs === null || Array.isArray(pairs)));
  const isSame = (sent: Step, asked: Step): boolean =>
    isSend(asked) &&
    sendOf(sent).key === sendOf(asked).key &&
    [asked[2] ?? null, sendOf(asked).value].some((message) => sameJson(message, sendOf(sent).value));
  const isStep = (step: Step, at: number): boolean => {
    const asked = (value as readonly Step[])[at] as Step;
    if (isSend(step)) return step.length === 3 && isSame(step, asked);
    return isPoll(step) && isPoll(asked) && isAnswer(step[1] ?? null);
  };
  if (Array.isArray(value) && Array.isArray(steps) && steps.length === value.length && steps.every(isStep))
    return steps;
  const example = '[[:send key [offset message]] [:poll {key [[offset message]]}]]';
  throw errorAt(index, parsed, `:${f} has ${shortJson(steps)}; expected the invoked steps, like ${example}`);
}

function sendOf([, key, sent = null]: Step): Part {
  const [result, value] = Array.isArray(sent) && sent.length === 2 ? sent : [null, sent];
  return { f: 'send', key: nameOf(key), value, result };
}

/** Also moves the consumer's positions on. */
function pollsOf([, found]: Step, outcome: Operation['outcome'], next?: Map<string, number> | null): Part[] {
  // An aborted transaction may rewind its consumer, or not.
  if (outcome !== 'ok' || found === undefined) {
    next?.clear();
    const unanswered = { f: 'poll', key: null, value: null, result: null };
    return [outcome === 'ok' ? { ...unanswered, outcome: 'info', error: UNRECORDED } : unanswered];
  }
  return Object.entries((found ?? {}) as { [name: string]: Step[] | null }).flatMap(([name, result]) => {
    if (result === null || result.length === 0) return [];
    const key = nameOf(keyOfName(name));
    const value = next?.get(key) ?? null;
    next?.set(key, Number(result.at(-1)?.[0]) + 1);
    return { f: 'poll', key, value, result };
  });
}
