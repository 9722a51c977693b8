/**
 * Turns a partition (usually one key) that the linearizability search rejected into an anomaly: a core of a few
 * operations that no order explains, the kind of contradiction, and where the longest legal orders get stuck.
 *
 * The first of these methods that succeeds decides. The first three are optional hooks of the model (explainers.ts),
 * and each proposes a `proof`: the operations to report as the core.
 * 1. `scanners` look for known anomalies. A proof counts if trying every order of it fails.
 * 2. `byRecounting` confirms a wrong count by arithmetic.
 * 3. `byRevisions` finds an answer that contradicts the store's own revisions.
 * 4. The partition is shrunk to a core, which the model may classify.
 *
 * A new model needs no code here: an unclassified anomaly is reported as "No possible order".
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { HistoryModel } from '../models/history-model.ts';
import type { Rejection } from '../porcupine-ts/src/explain/violation.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Impasse, Violation } from '../porcupine-ts/src/outcome.ts';
import type { Anomaly } from '../verdict.ts';
import { type CheckedCall, type ClassifiedAnomaly, formatBriefly, type RejectedPartition } from './detection.ts';
import { excerptDifferences } from './differences.ts';
import { ANOMALY_KINDS } from './kinds.ts';
import { type CheckedModel, findSmallCore, searchBriefly, tryEveryOrder } from './proof.ts';
import type { Swap } from './registers.ts';

export interface ExplainRequest {
  readonly model: CheckedModel;
  readonly historyModel: Pick<HistoryModel, 'explainers' | 'traits'>;
  readonly initial: Json;
  readonly key: string | null;
  /** The operations as the checker saw them, and where its search got stuck. */
  readonly rejection: Rejection<unknown, Value>;
  /** The same operations as recorded, including failed ones. */
  readonly operations: readonly Operation[];
  /** A read that begins at this time or later is a final read, so what it lacks counts as lost. */
  readonly finalFrom: number;
  readonly timeMs: number;
  /** If set, gets the further anomalies of the same kind that a scanner finds in the same pass. */
  readonly onFurther?: ((anomaly: Anomaly) => void) | undefined;
}

/** The fraction of the time limit spent scanning the whole partition. The rest is spent finding a small core. */
const SCAN_TIME_SHARE = 0.4;

/**
 * Explains why a partition was rejected. Returns null if no independent method confirms the anomaly in time. If that
 * method finds a legal order instead, returns the order's ids, which means that either the method or the checker has a
 * bug.
 */
export function explainAnomaly(request: ExplainRequest): Anomaly | readonly number[] | null {
  const { model, initial, timeMs, operations, rejection } = request;
  const { scanners = [], byRecounting, byRevisions, classifyCore } = request.historyModel.explainers ?? {};
  const startedMs = performance.now();
  const scanDeadlineMs = startedMs + SCAN_TIME_SHARE * timeMs;
  const calls = rejection.timeline.operations as readonly CheckedCall[];
  const part: RejectedPartition = {
    initial,
    calls,
    recorded: operations,
    finalFrom: request.finalFrom,
    isOutOfTime: () => performance.now() > scanDeadlineMs,
  };
  for (const find of scanners) {
    const [first, ...further] = confirmSuspects(request, part, find(part, rejection.timeline));
    for (const anomaly of further) request.onFurther?.(anomaly);
    if (first !== undefined) return first;
  }
  const recount = byRecounting?.(part, rejection.timeline) ?? null;
  if (recount !== null) return buildAnomalyWithoutSearch(request, recount, 'recounting', recount.why);
  const revisionConflict = byRevisions?.(part, rejection.timeline) ?? null;
  if (revisionConflict !== null) {
    // Search the whole partition. The core alone would always be rejected, because it lacks the writes that led to its
    // revisions.
    const { outcome, linearization } = searchBriefly(model, calls);
    const confirmedBy = outcome === 'violation' ? 'textbook search' : null;
    return (
      linearization ??
      buildAnomalyWithoutSearch(
        request,
        revisionConflict,
        confirmedBy,
        `The request ${revisionConflict.facts.summary}.`,
      )
    );
  }
  const shrunk = findSmallCore(model, rejection, startedMs + timeMs - performance.now());
  if (shrunk === null) return null;
  // The independent search found a linearization, which refutes the rejection.
  if ('order' in shrunk) return shrunk.order;
  const ids = new Set(shrunk.core);
  const classified = classifyCore?.(
    part,
    calls.filter(({ id }) => ids.has(id)),
  );
  // Prefer the classifier's proof: it has every operation that the sentence relies on, so it is easier to follow than
  // the core.
  const violationOfProof = classified?.proof === undefined ? null : tryEveryOrder(model, classified.proof);
  return buildAnomaly(request, violationOfProof ?? shrunk, classified ?? null);
}

/** Stops at the first confirmed suspect, unless the request asks for further ones. */
function confirmSuspects(
  request: ExplainRequest,
  part: RejectedPartition,
  suspects: Iterable<ClassifiedAnomaly>,
): Anomaly[] {
  const confirmed: Anomaly[] = [];
  const culprits = new Set<number>();
  for (const suspect of suspects) {
    const { kind, answer, proof = [] } = suspect;
    // A proof that rests on a wrong answer would blame a right one.
    if (kind !== (confirmed[0]?.shape ?? kind) || proof.some(({ id }) => culprits.has(id))) continue;
    const violation = tryEveryOrder(request.model, proof);
    if (violation !== null) {
      confirmed.push(buildAnomaly(request, violation, suspect));
      culprits.add(answer);
    }
    if (part.isOutOfTime() || (violation !== null && request.onFurther === undefined)) break;
  }
  return confirmed;
}

/** Builds an anomaly that was found by counting or from etcd's revisions, so that no search result describes it. */
function buildAnomalyWithoutSearch(
  request: ExplainRequest,
  classified: ClassifiedAnomaly,
  confirmedBy: string | null,
  text: string,
): Anomaly {
  const core = (classified.proof ?? []).map(({ id }) => id);
  const violation = {
    core,
    about: null,
    startsFrom: null,
    confirmedBy: null,
    minimal: false,
    stuckAt: classified.answer,
    longest: [],
  };
  return { ...buildAnomaly(request, violation, classified), confirmedBy, argument: [{ text, operations: core }] };
}

function buildAnomaly(
  { key, operations, historyModel }: ExplainRequest,
  whole: Violation,
  classified: ClassifiedAnomaly | null,
): Anomaly {
  const violation = shortenStates(whole);
  // `about` is the part of the outputs that matters, and `startsFrom` an operation that fixes the core's initial state.
  // `longest` holds the longest legal prefixes, each with the operations that cannot come next (`blocked`).
  const { core, about, startsFrom, confirmedBy, minimal, longest, stuckAt } = violation;
  // Failed and later operations are not part of the core, but the sentence mentions them.
  const roles =
    classified === null ? [] : ANOMALY_KINDS[classified.kind].roles.flatMap((role) => classified.facts[role] ?? []);
  const shownIds = new Set([...core, ...roles, ...(classified?.facts.premises ?? [])]);
  // If only one operation could come next, it is the culprit.
  const [blocked, another] = longest[0]?.blocked ?? [];
  const isOnlyOne = blocked !== undefined && another === undefined;
  // Do not blame the operation that established the starting state.
  const suspect = stuckAt === startsFrom?.operation ? (core.findLast((id) => id !== stuckAt) ?? stuckAt) : stuckAt;
  const impasse = classified === null ? violation.impasse : undefined;
  if (impasse !== undefined) shownIds.add(impasse.id);
  const culprit = classified?.answer ?? impasse?.id ?? (isOnlyOne ? blocked.id : suspect);
  const culpritOperation = operations.find(({ index }) => index === culprit);
  const isSet = historyModel.traits.holds === 'set';
  return {
    violation: 'linearizability',
    shape: classified?.kind ?? 'no-order',
    key,
    core: shownIds.size === core.length ? core : [...shownIds].sort((a, b) => a - b),
    confirmedBy,
    culprit,
    at: culpritOperation?.completedAt ?? culpritOperation?.invokedAt ?? 0,
    argument:
      impasse !== undefined
        ? describeImpasse(impasse)
        : describeStuckOrders(violation, isSet, (id) =>
            isSet ? describeSetRead(operations, id, classified) : describeSwap(operations, id),
          ),
    facts: {
      ...classified?.facts,
      ...(classified === null ? { minimal } : {}),
      ...(impasse === undefined ? {} : { possibleStates: [...impasse.states] }),
      ...(about === null ? {} : { about }),
      ...(startsFrom === null ? {} : { startsFrom }),
    },
  };
}

const STATE_CHARACTERS_MAX = 200;

/** Cuts long states down to where they differ from those that are shown beside them. */
function shortenStates(violation: Violation): Violation {
  const { startsFrom, impasse } = violation;
  const longest = violation.longest.slice(0, LISTED_ORDERS_MAX);
  const reached = [...longest, ...(startsFrom === null ? [] : [startsFrom])].map(({ state }) => state);
  const states = excerptDifferences(reached, STATE_CHARACTERS_MAX);
  return {
    ...violation,
    longest: longest.map((prefix, at) => ({ ...prefix, state: states[at] as string })),
    startsFrom: startsFrom && { ...startsFrom, state: states.at(-1) as string },
    ...(impasse && { impasse: { ...impasse, states: excerptDifferences(impasse.states, STATE_CHARACTERS_MAX) } }),
  };
}

function describeImpasse({ id, operation, states }: Impasse): Anomaly['argument'] {
  return [
    { text: 'Some order explains every answer before this one.', operations: [id] },
    { text: `While it ran, the possible states included ${states.join('; ')}.`, operations: [] },
    { text: `No order also explains ${operation}.`, operations: [id] },
  ];
}

/** Describes a `Swap` as an update, because the user's history has no compare-and-set there. Otherwise null. */
function describeSwap(operations: readonly Operation[], id: number): string | null {
  const { plainWrite, value }: Partial<Swap> = operations.find(({ index }) => index === id) ?? {};
  return plainWrite && Array.isArray(value) ? `an update that finds ${formatBriefly(value[0] ?? null)}` : null;
}

const LISTED_ELEMENTS_MAX = 2;

/**
 * In a set's core, reads keep only the elements that matter. Describes such a read by what it really returned; null for
 * other operations.
 */
function describeSetRead(
  operations: readonly Operation[],
  id: number,
  classified: ClassifiedAnomaly | null,
): string | null {
  const { f, result } = operations.find(({ index }) => index === id) ?? {};
  if (f !== 'read' || !Array.isArray(result)) return null;
  if (result.length <= LISTED_ELEMENTS_MAX) return `read → ${formatBriefly(result)}`;
  const element = classified?.facts.element;
  const hasElement = result.some((item) => formatBriefly(item) === element);
  return `a read of ${result.length} elements${element === undefined ? '' : ` ${hasElement ? 'with' : 'without'} ${element}`}`;
}

const LISTED_ORDERS_MAX = 3;

/**
 * Where the longest orders get stuck. The core of a set leaves out the other elements, so its states are only part of
 * the set.
 */
function describeStuckOrders(
  { core, startsFrom, longest }: Violation,
  isSet: boolean,
  describe: (id: number) => string | null,
): Anomaly['argument'] {
  const describeState = (state: string, verb = 'is'): string =>
    isSet ? `the set ${verb === 'is' ? 'has' : 'had'} ${state}, other elements aside` : `the state ${verb} ${state}`;
  const steps: Anomaly['argument'][number][] = [];
  if (startsFrom !== null)
    steps.push({
      text: `After this operation ${describeState(startsFrom.state, 'was')}.`,
      operations: [startsFrom.operation],
    });
  if (core.length === 1)
    return [...steps, { text: 'No earlier or concurrent operation explains this answer.', operations: core }];
  if (longest.length === 0)
    return [...steps, { text: 'No order of these operations explains all answers.', operations: core }];
  for (const { ids, state, blocked } of longest) {
    const these = ids.length === 1 ? 'this operation' : 'these operations';
    if (ids.length > 0) steps.push({ text: `After ${these} ${describeState(state)}.`, operations: ids });
    else if (startsFrom === null) steps.push({ text: `The initial state is ${state}.`, operations: [] });
    for (const { id, operation } of blocked)
      steps.push({
        text: `Then ${describe(id) ?? operation} is impossible.`,
        operations: [id],
      });
  }
  return steps;
}
