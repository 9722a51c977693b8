/** An anomaly of transactions as boxes and edges, in words. Every step that an edge uses is shown. */

import { stepsOf, stepsThatMatter, transactionsOf } from '../../../checker/explain/isolation-words.ts';
import type { Anomaly, IsolationVerdict } from '../../../checker/verdict.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { client, letter } from '../../wording.ts';
import { coreOf } from '../core/selection.ts';
import type { Context } from '../sentence/context.ts';
import { tellApart } from '../sentence/long-values.ts';

type Example = IsolationVerdict['anomalies'][number];
type Edge = Pick<Example['circle'][number], 'kind' | 'from' | 'to' | 'fromStep' | 'toStep'>;

export interface Line {
  readonly text: string;
  /** Its position in the transaction; null for a line that counts omitted steps. */
  readonly step: number | null;
  readonly matters: boolean;
}

export interface Box {
  readonly index: number;
  readonly letter: string;
  readonly title: string;
  readonly lines: readonly Line[];
}

/** From box to box. A line of -1 means the whole transaction. */
export interface Arrow {
  readonly from: readonly [box: number, line: number];
  readonly to: readonly [box: number, line: number];
  readonly kind: string;
  /** Reads as a sentence with the two steps: "read k2" did not see "append k2 25". */
  readonly words: string;
}

export interface Graph {
  readonly boxes: readonly Box[];
  /** Each leads to the next box; the last may lead back to the first. */
  readonly arrows: readonly Arrow[];
}

const EDGE_WORDS: { readonly [kind in Edge['kind']]: readonly [string, string] } = {
  rw: ['rw', 'did not see'],
  wr: ['wr', 'was seen by'],
  ww: ['ww', 'came before'],
  realtime: ['real time', 'ended before'],
  process: ['same client', 'ran before'],
};
const STEPS_MAX = 5;
const PART_MAX = 11;
const BOXES_MAX = 36;

/** Null unless the isolation checker found this anomaly. */
export function graphOf({ data, byIndex }: Context, anomaly: Anomaly): Graph | null {
  const example = data.verdict.isolation?.anomalies[Number(anomaly.facts.example ?? -1)];
  if (example === undefined || example.name === 'no-order') return null;
  const matter = stepsThatMatter(example, (index) => byIndex.get(index));
  const edges = edgesOf(example, matter);
  const order = [...new Set([...edges.flatMap(({ from, to }) => [from, to]), ...transactionsOf(example)])];
  const transactions = order.flatMap((index) => byIndex.get(index) ?? []);
  if (transactions.length !== order.length || order.length === 0 || order.length > BOXES_MAX) return null;
  const lettered = coreOf(byIndex, anomaly).operations.map(({ index }) => index);
  const short = shortener(transactions);
  const boxes = transactions.map((one): Box => {
    const where = data.placeOf?.(one.index) ?? (one.node === null ? null : `via ${one.node}`);
    const outcome = { ok: null, fail: 'failed', info: 'no answer' }[one.outcome];
    const title = [client(one, data.notation), outcome, where].filter((part) => part !== null).join(', ');
    const own = new Map(
      matter.flatMap(([transaction, step, about]) => (transaction === one.index ? [[step, about]] : [])),
    );
    return {
      index: one.index,
      letter: letter(Math.max(0, lettered.indexOf(one.index))),
      title,
      lines: linesOf(one, own, short),
    };
  });
  const end = (transaction: number, step?: number): Arrow['from'] => {
    const box = order.indexOf(transaction);
    return [box, boxes[box]?.lines.findIndex((line) => line.step === step) ?? -1];
  };
  const arrows = edges.map(({ kind, from, to, fromStep, toStep }): Arrow => {
    const [name, words] = EDGE_WORDS[kind];
    return { from: end(from, fromStep), to: end(to, toStep), kind: name, words };
  });
  return { boxes, arrows };
}

/** The checker gives the edges of a cycle. Those of a lost update and of a forbidden read follow from their steps. */
function edgesOf(
  { name, circle, steps: [one, two] }: Example,
  matter: ReturnType<typeof stepsThatMatter>,
): readonly Edge[] {
  if (circle.length > 0 || one === undefined || two === undefined || one.transaction === two.transaction) return circle;
  if (name === 'G1a' || name === 'G1b')
    return [{ kind: 'wr', from: two.transaction, fromStep: two.step, to: one.transaction, toStep: one.step }];
  if (name !== 'lost-update') return [];
  const missed = (reader: typeof one, writer: typeof one): Edge[] => {
    const [, read] =
      matter.find(([transaction, step]) => transaction === reader.transaction && step < reader.step) ?? [];
    return read === undefined
      ? []
      : [{ kind: 'rw', from: reader.transaction, fromStep: read, to: writer.transaction, toStep: writer.step }];
  };
  const both = [...missed(one, two), ...missed(two, one)];
  return both.length === 2 ? both : [];
}

function linesOf(transaction: Operation, matter: ReadonlyMap<number, Json>, short: Shortener): Line[] {
  const steps = stepsOf(transaction);
  const others = steps.map((_, at) => at).filter((at) => !matter.has(at));
  const hidden = new Set(steps.length > STEPS_MAX ? others.slice(Math.max(0, STEPS_MAX - 1 - matter.size)) : []);
  const lines = steps.flatMap((step, at): Line[] =>
    hidden.has(at)
      ? []
      : [{ text: stepWords(step, transaction, short, matter.get(at)), step: at, matters: matter.has(at) }],
  );
  const more = `${hidden.size} other ${hidden.size === 1 ? 'step' : 'steps'}`;
  return hidden.size === 0 ? lines : [...lines, { text: more, step: null, matters: false }];
}

type Shortener = (part: Json) => string;

/** A box has little room, so a long key or value shows the part that tells it from the others. */
function shortener(transactions: readonly Operation[]): Shortener {
  const textOf = (part: Json): string => (typeof part === 'string' ? part.replace(/^:/, '') : JSON.stringify(part));
  const parts = transactions.flatMap((one) =>
    stepsOf(one).flatMap(([, key = null, given = null]) => (Array.isArray(given) ? [key] : [key, given])),
  );
  const texts = [...new Set(parts.map(textOf))];
  return (part) => (part === null ? 'nothing' : tellApart(textOf(part), texts, PART_MAX));
}

/** Of a long list, shows the part around `about`, or else the end. */
function stepWords(
  [f, key = null, found = null]: readonly Json[],
  { outcome }: Operation,
  short: Shortener,
  about?: Json,
): string {
  const name = String(f).replace(/^:/, '');
  if (name !== 'r') return `${name === 'append' ? name : 'write'} ${short(found)} to ${short(key)}`;
  if (outcome !== 'ok') return `read ${short(key)}`;
  if (!Array.isArray(found)) return `read ${short(key)} → ${short(found)}`;
  const at = about === undefined ? -1 : found.findIndex((one) => sameJson(one, about));
  const middle = at < 0 ? found.length - 1 : at;
  const shown = found.slice(Math.max(0, middle - 1), middle + 1).map(short);
  return `read ${short(key)} → [${middle > 1 ? '… ' : ''}${shown.join(', ')}${middle < found.length - 1 ? ' …' : ''}]`;
}
