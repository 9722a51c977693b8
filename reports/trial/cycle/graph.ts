/**
 * Turns an isolation anomaly into the graph that picture.ts draws, like Elle's cycle plots: a box for each transaction,
 * a line of text for each step (micro-operation), and an arrow for each dependency. Every step that an edge uses is
 * shown.
 */

import { listRelevantSteps, stepsOf, transactionsOf } from '../../../checker/explain/describe-isolation.ts';
import type { Anomaly, IsolationVerdict } from '../../../checker/verdict.ts';
import { findOperation } from '../../../diagnosis/record.ts';
import { actsOn, isReadStep, stepNameOf } from '../../../history/declarations/questions.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { clientNameOf, letterOf } from '../../wording.ts';
import { selectShownCore } from '../core/selection.ts';
import type { ReportContext } from '../sentence/context.ts';
import { shortenDistinctly } from '../sentence/long-values.ts';

/** An anomaly as the isolation checker stores it. Its `circle` holds the edges of the dependency cycle. */
type StoredAnomaly = IsolationVerdict['anomalies'][number];
type Edge = Pick<StoredAnomaly['circle'][number], 'kind' | 'from' | 'to' | 'fromStep' | 'toStep'>;

export interface StepLine {
  readonly text: string;
  /** Its position in the transaction; null for a line that counts omitted steps. */
  readonly step: number | null;
  readonly isRelevant: boolean;
}

export interface TransactionBox {
  readonly index: number;
  readonly letter: string;
  readonly title: string;
  readonly lines: readonly StepLine[];
}

interface ArrowEnd {
  /** An index into the graph's boxes. */
  readonly box: number;
  /** An index into that box's lines, or -1 for the whole transaction. */
  readonly line: number;
}

export interface DependencyArrow {
  readonly from: ArrowEnd;
  readonly to: ArrowEnd;
  readonly kind: string;
  /** Reads as a sentence with the two steps: "read k2" did not see "append k2 25". */
  readonly phrase: string;
}

export interface TransactionGraph {
  readonly boxes: readonly TransactionBox[];
  /** Each leads to the next box; the last may lead back to the first. */
  readonly arrows: readonly DependencyArrow[];
}

const EDGE_LABELS: { readonly [kind in Edge['kind']]: Pick<DependencyArrow, 'kind' | 'phrase'> } = {
  rw: { kind: 'rw', phrase: 'did not see' },
  wr: { kind: 'wr', phrase: 'was seen by' },
  ww: { kind: 'ww', phrase: 'came before' },
  realtime: { kind: 'real time', phrase: 'ended before' },
  process: { kind: 'same client', phrase: 'ran before' },
};
const STEPS_MAX = 5;
const VALUE_CHARACTERS_MAX = 11;
const BOXES_MAX = 36;

/** Null unless the isolation checker found this anomaly. */
export function buildTransactionGraph({ data }: ReportContext, anomaly: Anomaly): TransactionGraph | null {
  // `facts.example` is an index into the isolation checker's anomalies. Those named 'no-order' have no cycle to draw.
  const isolationAnomaly = data.verdict.isolation?.anomalies[anomaly.facts.example ?? -1];
  if (isolationAnomaly === undefined || isolationAnomaly.name === 'no-order') return null;
  const relevantSteps = listRelevantSteps(isolationAnomaly, (index) => findOperation(data, index));
  const edges = findEdges(isolationAnomaly, relevantSteps);
  const order = [...new Set([...edges.flatMap(({ from, to }) => [from, to]), ...transactionsOf(isolationAnomaly)])];
  const transactions = order.flatMap((index) => findOperation(data, index) ?? []);
  if (transactions.length !== order.length || order.length === 0 || order.length > BOXES_MAX) return null;
  const lettered = selectShownCore(data, anomaly).operations.map(({ index }) => index);
  const shorten = createShortener(transactions);
  const boxes = transactions.map((operation): TransactionBox => {
    // The transaction's location in an imported file, such as "line 5", or else its node.
    const origin = data.placeOf?.(operation.index) ?? (operation.node === null ? null : `via ${operation.node}`);
    const outcome = { ok: null, fail: 'failed', info: 'no answer' }[operation.outcome];
    const title = [`client ${clientNameOf(operation.process, data.notation)}`, outcome, origin]
      .filter((part) => part !== null)
      .join(', ');
    const relevantValues = new Map(
      relevantSteps.flatMap(([transaction, step, relevantValue]) =>
        transaction === operation.index ? [[step, relevantValue]] : [],
      ),
    );
    return {
      index: operation.index,
      letter: letterOf(Math.max(0, lettered.indexOf(operation.index))),
      title,
      lines: buildStepLines(operation, relevantValues, shorten),
    };
  });
  const findArrowEnd = (transaction: number, step?: number): ArrowEnd => {
    const box = order.indexOf(transaction);
    return { box, line: boxes[box]?.lines.findIndex((line) => line.step === step) ?? -1 };
  };
  const arrows = edges.map(
    ({ kind, from, to, fromStep, toStep }): DependencyArrow => ({
      from: findArrowEnd(from, fromStep),
      to: findArrowEnd(to, toStep),
      ...EDGE_LABELS[kind],
    }),
  );
  return { boxes, arrows };
}

/** The checker gives the edges of a cycle. Those of a lost update and of a forbidden read follow from their steps. */
function findEdges(
  { name, circle: cycle, steps: [first, second] }: StoredAnomaly,
  relevantSteps: ReturnType<typeof listRelevantSteps>,
): readonly Edge[] {
  if (cycle.length > 0 || first === undefined || second === undefined || first.transaction === second.transaction)
    return cycle;
  if (name === 'G1a' || name === 'G1b')
    return [{ kind: 'wr', from: second.transaction, fromStep: second.step, to: first.transaction, toStep: first.step }];
  if (name !== 'lost-update') return [];
  const findAntiDependency = (reader: typeof first, writer: typeof first): Edge[] => {
    const [, read] =
      relevantSteps.find(([transaction, step]) => transaction === reader.transaction && step < reader.step) ?? [];
    return read === undefined
      ? []
      : [{ kind: 'rw', from: reader.transaction, fromStep: read, to: writer.transaction, toStep: writer.step }];
  };
  const both = [...findAntiDependency(first, second), ...findAntiDependency(second, first)];
  return both.length === 2 ? both : [];
}

function buildStepLines(
  transaction: Operation,
  relevantSteps: ReadonlyMap<number, Json>,
  shorten: Shortener,
): StepLine[] {
  const steps = stepsOf(transaction);
  const others = steps.map((_, position) => position).filter((position) => !relevantSteps.has(position));
  const hidden = new Set(steps.length > STEPS_MAX ? others.slice(Math.max(0, STEPS_MAX - 1 - relevantSteps.size)) : []);
  const lines = steps.flatMap((step, position): StepLine[] =>
    hidden.has(position)
      ? []
      : [
          {
            text: formatStep(step, transaction, shorten, relevantSteps.get(position)),
            step: position,
            isRelevant: relevantSteps.has(position),
          },
        ],
  );
  const more = `${hidden.size} other ${hidden.size === 1 ? 'step' : 'steps'}`;
  return hidden.size === 0 ? lines : [...lines, { text: more, step: null, isRelevant: false }];
}

type Shortener = (part: Json) => string;

/** A box has little room, so a long key or value shows the part that tells it from the others. */
function createShortener(transactions: readonly Operation[]): Shortener {
  const textOf = (part: Json): string => (typeof part === 'string' ? part.replace(/^:/, '') : JSON.stringify(part));
  const parts = transactions.flatMap((transaction) =>
    stepsOf(transaction).flatMap(([, key = null, value = null]) => (Array.isArray(value) ? [key] : [key, value])),
  );
  const texts = [...new Set(parts.map(textOf))];
  return (part) => (part === null ? 'nothing' : shortenDistinctly(textOf(part), texts, VALUE_CHARACTERS_MAX));
}

/** Formats a step. A long list is cut to the part that ends with `relevantValue`, or else to its end. */
function formatStep(
  [f, key = null, value = null]: readonly Json[],
  { outcome }: Operation,
  shorten: Shortener,
  relevantValue?: Json,
): string {
  const name = stepNameOf([f ?? null]);
  if (!isReadStep([name]))
    return `${actsOn({ f: name }, 'text') ? name : 'write'} ${shorten(value)} to ${shorten(key)}`;
  if (outcome !== 'ok') return `read ${shorten(key)}`;
  if (!Array.isArray(value)) return `read ${shorten(key)} → ${shorten(value)}`;
  const position = relevantValue === undefined ? -1 : value.findIndex((element) => sameJson(element, relevantValue));
  const middle = position < 0 ? value.length - 1 : position;
  const shown = value.slice(Math.max(0, middle - 1), middle + 1).map(shorten);
  return `read ${shorten(key)} → [${middle > 1 ? '… ' : ''}${shown.join(', ')}${middle < value.length - 1 ? ' …' : ''}]`;
}
