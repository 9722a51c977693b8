/**
 * Turns a rejected partition into an anomaly: a few operations that no order explains, the kind of contradiction, and
 * where the longest legal orders get stuck. A new model needs no code here: an unclassified anomaly is reported as "No
 * possible order", with the same operations.
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { HistoryModel } from '../models/history-model.ts';
import type { Rejection } from '../porcupine-ts/src/explain/violation.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Violation } from '../porcupine-ts/src/outcome.ts';
import type { Anomaly } from '../verdict.ts';
import { KINDS } from './kinds.ts';
import { type Call, type Found, type Part, premisesIn, shown } from './part.ts';
import { type CheckedModel, searchBriefly, smallCore, tryEveryOrder } from './proof.ts';

export interface Rejected {
  readonly model: CheckedModel;
  readonly historyModel: Pick<HistoryModel, 'explainers' | 'traits'>;
  readonly initial: Json;
  readonly key: string | null;
  /** The operations as the checker saw them, and where its search got stuck. */
  readonly rejection: Rejection<unknown, Value>;
  /** The same operations as recorded, including failed ones. */
  readonly operations: readonly Operation[];
  readonly finalFrom: number;
  readonly timeMs: number;
}

/** The fraction of the time limit spent scanning the whole partition. The rest is spent finding a small core. */
const WHOLE_SHARE = 0.4;
/** A smaller core is not worth a longer wait. Only a rejection that is still unconfirmed gets the rest of the time. */
const CORE_MS = 5000;

/**
 * Explains why a partition was rejected. Returns null if no independent method confirms the anomaly in time. If that
 * method finds a legal order instead, returns the order's ids, which means that either the method or the checker has a
 * bug.
 */
export function explainAnomaly(rejected: Rejected): Anomaly | readonly number[] | null {
  const { model, initial, timeMs, operations, rejection } = rejected;
  const { inWhole = [], byRecounting, byRevisions, ofCore } = rejected.historyModel.explainers ?? {};
  const started = performance.now();
  const until = started + WHOLE_SHARE * timeMs;
  const calls = rejection.timeline.operations as readonly Call[];
  const part: Part = {
    initial,
    calls,
    recorded: operations,
    finalFrom: rejected.finalFrom,
    isOver: () => performance.now() > until,
  };
  for (const find of inWhole)
    for (const one of find(part, rejection.timeline)) {
      const violation = tryEveryOrder(model, one.proof ?? []);
      if (violation !== null) return anomalyOf(rejected, violation, one);
      if (part.isOver()) break;
    }
  const count = byRecounting?.(part, rejection.timeline) ?? null;
  if (count !== null) return argued(rejected, count, 'recounting', count.why);
  const misfit = byRevisions?.(part, rejection.timeline) ?? null;
  if (misfit !== null) {
    // Any late answer is impossible in an empty store, so a search of the core alone would confirm nothing.
    const { outcome, linearization } = searchBriefly(model, calls);
    const confirmedBy = outcome === 'violation' ? 'textbook search' : null;
    return linearization ?? argued(rejected, misfit, confirmedBy, `The request ${misfit.facts.summary}.`);
  }
  const left = (): number => started + timeMs - performance.now();
  const core =
    smallCore(model, rejection, Math.min(CORE_MS, left())) ??
    (left() > CORE_MS ? smallCore(model, rejection, left()) : null);
  if (core === null) return null;
  if ('order' in core) return core.order;
  const ids = new Set(core.core);
  const kind = ofCore?.(
    part,
    calls.filter(({ id }) => ids.has(id)),
  );
  // Prefer the classifier's proof: it has every operation that the sentence relies on, so it is easier to follow than
  // the core.
  const complete = kind?.proof === undefined ? null : tryEveryOrder(model, kind.proof);
  return anomalyOf(rejected, complete ?? core, kind ?? null);
}

/** An anomaly that rests on an argument about the whole partition. */
function argued(rejected: Rejected, kind: Found, confirmedBy: string | null, text: string): Anomaly {
  const core = (kind.proof ?? []).map(({ id }) => id);
  const violation = {
    core,
    about: null,
    startsFrom: null,
    confirmedBy: null,
    minimal: false,
    stuckAt: kind.answer,
    longest: [],
  };
  return { ...anomalyOf(rejected, violation, kind), confirmedBy, argument: [{ text, operations: core }] };
}

function anomalyOf({ key, operations, historyModel }: Rejected, violation: Violation, kind: Found | null): Anomaly {
  const { core, about, startsFrom, confirmedBy, minimal, longest, stuckAt } = violation;
  // Failed and later operations are not part of the proof, but the sentence mentions them.
  const roles = kind === null ? [] : KINDS[kind.kind].roles.map((role) => Number(kind.facts[role]));
  const drawn = new Set([...core, ...roles, ...premisesIn(kind?.facts ?? {})]);
  // If only one operation could come next, it is the culprit.
  const [blocked, another] = longest[0]?.blocked ?? [];
  const isOnlyOne = blocked !== undefined && another === undefined;
  // Do not blame the operation that established the starting state.
  const suspect = stuckAt === startsFrom?.operation ? (core.findLast((id) => id !== stuckAt) ?? stuckAt) : stuckAt;
  const culprit = kind?.answer ?? (isOnlyOne ? blocked.id : suspect);
  const answer = operations.find(({ index }) => index === culprit);
  const isSet = historyModel.traits.holds === 'set';
  return {
    violation: 'linearizability',
    shape: kind?.kind ?? 'no-order',
    key,
    core: drawn.size === core.length ? core : [...drawn].sort((a, b) => a - b),
    confirmedBy,
    culprit,
    at: answer?.completedAt ?? answer?.invokedAt ?? 0,
    argument: stepsOf(violation, isSet, (id) => (isSet ? wholeRead(operations, id, kind) : null)),
    facts: {
      ...kind?.facts,
      ...(kind === null ? { minimal } : {}),
      ...(about === null ? {} : { about }),
      ...(startsFrom === null ? {} : { startsFrom }),
    },
  };
}

const ELEMENTS_TOLD = 2;

/**
 * A set's proof keeps only the elements that matter. Describes such a read by what it really returned; null for other
 * operations.
 */
function wholeRead(operations: readonly Operation[], id: number, kind: Found | null): string | null {
  const { f, result } = operations.find(({ index }) => index === id) ?? {};
  if (f !== 'read' || !Array.isArray(result)) return null;
  if (result.length <= ELEMENTS_TOLD) return `read → ${shown(result)}`;
  const element = kind?.facts.element;
  const has = result.some((one) => shown(one) === element);
  return `a read of ${result.length} elements${element === undefined ? '' : ` ${has ? 'with' : 'without'} ${element}`}`;
}

const ORDERS_TOLD = 3;

/**
 * Where the longest orders get stuck. The core of a set leaves out the other elements, so its states are only part of
 * the set.
 */
function stepsOf(
  { core, startsFrom, longest }: Violation,
  isSet: boolean,
  describe: (id: number) => string | null,
): Anomaly['argument'] {
  const told = (state: string, verb = 'is'): string =>
    isSet ? `the set ${verb === 'is' ? 'has' : 'had'} ${state}, other elements aside` : `the state ${verb} ${state}`;
  const steps: Anomaly['argument'][number][] = [];
  if (startsFrom !== null)
    steps.push({ text: `After this operation ${told(startsFrom.state, 'was')}.`, operations: [startsFrom.operation] });
  if (core.length === 1)
    return [...steps, { text: 'No earlier or concurrent operation explains this answer.', operations: core }];
  if (longest.length === 0)
    return [...steps, { text: 'No order of these operations explains all answers.', operations: core }];
  for (const { ids, state, blocked } of longest.slice(0, ORDERS_TOLD)) {
    const these = ids.length === 1 ? 'this operation' : 'these operations';
    if (ids.length > 0) steps.push({ text: `After ${these} ${told(state)}.`, operations: ids });
    else if (startsFrom === null) steps.push({ text: `The initial state is ${state}.`, operations: [] });
    for (const { id, operation } of blocked)
      steps.push({
        text: `Then ${describe(id) ?? operation} is impossible.`,
        operations: [id],
      });
  }
  return steps;
}
