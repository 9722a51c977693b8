/**
 * Writes the title and the sentences that describe one anomaly. The checker gives an anomaly a kind (`shape`), and
 * `facts` that map the kind's roles, such as "read" and "write", to operations. Each kind has a sentence template,
 * which this file fills in; losses, transactions and anomalies inside nodes have their own wording. The sentences name
 * nearby faults, but only blame.ts says that one is needed.
 */

import { describeRecoveryWait } from '../../../checker/absence.ts';
import {
  describeExample,
  describeFirstEdge,
  describeLostAppend,
  isCauseUnseen,
} from '../../../checker/explain/describe-isolation.ts';
import { excerptDifferences } from '../../../checker/explain/differences.ts';
import type { AnomalyKind, OperationPhrases } from '../../../checker/explain/kinds/kind.ts';
import { SYSTEM_KINDS } from '../../../checker/explain/kinds/system.ts';
import { ANOMALY_KINDS, kindOf } from '../../../checker/explain/kinds.ts';
import { isLostElement } from '../../../checker/loss/fate.ts';
import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { findBrokenRule } from '../../../diagnosis/broken-rule.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { findInAnomaly, findOperation } from '../../../diagnosis/record.ts';
import { isPlainRead, isTransaction } from '../../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { formatDuration, formatGap, formatTime, formatTimeRange, type TimeScale } from '../../times.ts';
import {
  describeKey,
  findDescription,
  formatClient,
  formatKeyName,
  formatValue,
  nameProcessesAsClients,
  spellNumber,
  truncateMiddle,
} from '../../wording.ts';
import { describeLoss, describeLossCount } from '../loss/describe.ts';
import { formatNodeName } from '../nodes/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { describeBlame } from './blame.ts';
import { describeNearestFaults } from './circumstances.ts';
import { createSentenceContext, describeKeyGroup, isElement, type SentenceContext } from './context.ts';
import { describeExit, quoteExit } from './crash.ts';
import { buildPhrases, type Detail, formatWholeAnswer } from './phrases.ts';
import { chooseAnomalyScale } from './precision.ts';
import { describePremises, describeValueFlipFlop, premisesOf, premisesOfLoss } from './premises.ts';

/** Whole sentences, except that the first has no capital. */
export interface VerdictText {
  /** What happened. */
  readonly lead: string;
  /** The faults around it, and whatever else the reader needs. */
  readonly details: readonly string[];
}

const STALE_OR_LOST = {
  title: 'Stale read or loss',
  meaning: 'A read must see every element that was acknowledged before the read began. This one lacks an element.',
};

const NOT_SPREAD = {
  title: 'Element did not spread',
  meaning: 'Every node must end up with every acknowledged element. This one had not reached a node by its final read.',
};

const LOST_WRITE = {
  title: 'Acknowledged write lost',
  meaning:
    'An acknowledged write must stay until another replaces it. The store went back to an older value, and this write never came back.',
};

const WRITE_NOT_FOUND = {
  title: ANOMALY_KINDS['nil-after-write'].title,
  meaning:
    'An acknowledged write must stay until another replaces it. This one was missing, but the final reads do not show whether it was lost or only hidden for a while.',
};

const STALE_NOTHING = { title: ANOMALY_KINDS['stale-read'].title, meaning: ANOMALY_KINDS['nil-after-write'].meaning };

/** The titles that a missing write may have. */
export const LOSS_TITLES = [LOST_WRITE.title, WRITE_NOT_FOUND.title, ANOMALY_KINDS['lost-element'].title];

/** The anomaly's name in every output. */
export function anomalyTitleOf(data: TrialData, anomaly: Anomaly): string {
  // A shrunk trial or a rerun keeps the name under which its failure was found.
  // So does a broken rule, which older releases named after an answer that the history lacks.
  const { provenance, anomaly: storedName } = data.trial;
  const name = provenance.anomalyName ?? (anomaly === findBrokenRule(data) && storedName);
  if (typeof name === 'string' && anomaly === diagnose(data).primary) return truncate(name, 120);
  return displayedKindOf(data, anomaly).title;
}

/** The checker's kind, unless the whole record shows what became of the write that a read missed. */
export function displayedKindOf(data: TrialData, anomaly: Anomaly): Pick<AnomalyKind, 'title' | 'meaning'> {
  const { fate, missing } = diagnoseAnomaly(data, anomaly);
  if (fate === 'unread') return STALE_OR_LOST;
  if (fate === 'not-spread') return NOT_SPREAD;
  if (fate === 'late' && anomaly.shape === 'nil-after-write') return STALE_NOTHING;
  if (missing?.isOfRegister) return fate === 'lost' ? LOST_WRITE : WRITE_NOT_FOUND;
  return missing && isLostElement(missing) ? ANOMALY_KINDS['lost-element'] : kindOf(anomaly);
}

export function describeAnomaly(data: TrialData, anomaly: Anomaly, detail: Detail): VerdictText {
  const context = createSentenceContext(data, anomaly);
  const scale = chooseAnomalyScale(data, anomaly);
  const { lead: claim, proof: lead = claim } = buildStatement(context, scale, detail);
  const notes = [
    quoteExit(data, anomaly),
    describeInitialValues(anomaly),
    ...describeSpread(context),
    describeRecoveryWait(anomaly) ?? '',
    context.fate === 'unread' ? MAY_BE_LOST_NOTE : '',
    data.trial.provenance.client === 'program' && reliesOnFail(context) ? WRONG_FAIL_NOTE : '',
  ];
  const { missing, loss } = context;
  // The brief form stands below a headline, which has the blame.
  const blame = detail === 'full' ? describeBlame(context) : [];
  const details = [...blame, describeNearestFaults(context), ...notes].filter(Boolean);
  if (missing === null || detail === 'full') {
    const count = loss !== null && loss.count > 1 ? [describeLossCount(loss)] : [];
    return { lead: `${lead}.`, details: [...count, ...details] };
  }
  const premises = describePremises(context, scale, detail, premisesOfLoss(context, missing));
  const story = `${describeLoss(missing, anomaly)}${formatCoreLocations(context)}${premises}.`;
  return { lead: loss === null ? story : `${story} ${describeLossCount(loss)}`, details };
}

/** One sentence, or none unless a rule has broken besides the anomaly. */
export function describeCause({ data, anomaly, cause }: SentenceContext): string[] {
  const rule = cause ?? findBrokenRule(data);
  if (rule === undefined || rule === anomaly) return [];
  return [`${cause ? 'Cause' : 'A rule broke too'}: ${truncate(kindOf(rule).sentence({}, rule.facts), 300)}.`];
}

/** Says where an element that did not spread still is, and whether others fared worse. */
function describeSpread({ fate, heldBy, losses: { lost } }: SentenceContext): string[] {
  if (fate !== 'not-spread') return [];
  const [write] = lost;
  return [
    heldBy
      ? `The final read of ${formatNodeName(heldBy.node ?? formatClient(heldBy))} has the missing element.`
      : 'The node that acknowledged the element gave no final read.',
    write === undefined
      ? ''
      : `Apart from it, ${describeLossCount({ write, count: lost.size, isExact: false }).toLowerCase()}`,
  ];
}

/** A core that relies on `--initial` starts from a write with a negative index: see `removeInitialWrites`. */
const describeInitialValues = ({ facts: { startsFrom } }: Anomaly): string =>
  startsFrom !== undefined && startsFrom.operation < 0 ? `Before the test, ${startsFrom.state} (--initial).` : '';

const MAY_BE_LOST_NOTE = 'What is missing may be lost: the trial stopped before the final reads that would show it.';

const WRONG_FAIL_NOTE =
  'The client program answered "fail", which means that the operation surely did not happen. If it may have, the program must answer "unknown" (docs/reference/client-protocol.md, "Replies").';

/** Whether the anomaly is that a failed operation took effect. Its sentence quotes the client's reason. */
function reliesOnFail({ anomaly: { shape }, core }: SentenceContext): boolean {
  const hasFailed = core.some((operation) => operation.outcome === 'fail' && !isObservedMismatch(operation));
  return shape === 'failed-write-read' || shape === 'failed-add-seen' || hasFailed;
}

interface Statement {
  /** What happened, without a full stop. */
  readonly lead: string;
  /** A longer form of `lead`, if that alone does not show why it is wrong. It may have several sentences. */
  readonly proof?: string;
}

/**
 * Uses the first wording that applies: an isolation anomaly, an anomaly inside the nodes, the kind's template, a
 * judge's own summary, and finally "no order explains these operations".
 */
export function buildStatement(context: SentenceContext, scale: TimeScale, detail: Detail): Statement {
  const { anomaly, data, offendingCall } = context;
  const { roles, sentence, headline = sentence } = kindOf(anomaly);
  const transactionText = describeIsolationAnomaly(context, (ns) => formatGap(ns, scale), detail);
  if (transactionText !== null) {
    return { lead: `${nameProcessesAsClients(transactionText, data.notation)}${formatCoreLocations(context)}` };
  }
  if (roles.length === 0 && anomaly.shape in SYSTEM_KINDS) {
    const rule = describeSystemAnomaly(context, detail);
    if (offendingCall === undefined) return { lead: rule };
    const { call, answered } = buildPhrases(context, scale, offendingCall, detail);
    if (offendingCall.outcome !== 'ok') return { lead: `${call} failed, and ${rule}` };
    const answer = isPlainRead(offendingCall) ? answered() : `${call} succeeded`;
    // Without a key that failed, the answer broke only the rule.
    return { lead: `${answer}${data.verdict.keys.length === 0 ? ', which the history allows' : ''}, but ${rule}` };
  }
  const operations = roles.map((role) => [role, findInAnomaly(data, anomaly, anomaly.facts[role])] as const);
  const phrases: { [role: string]: OperationPhrases } = {};
  for (const [role, operation] of operations)
    if (operation !== undefined) phrases[role] = buildPhrases(context, scale, operation, detail);
  const hasAllRoles = roles.length > 0 && roles.every((role) => phrases[role] !== undefined);
  const { summary } = anomaly.facts;
  const facts =
    summary !== undefined
      ? { ...anomaly.facts, summary: nameProcessesAsClients(summary, data.notation) }
      : anomaly.facts;
  if (hasAllRoles) {
    const lead = (detail === 'full' ? sentence : headline)(
      phrases,
      context.fate === 'not-spread' ? { ...facts, isFinal: true } : facts,
    );
    const premises = describePremises(context, scale, detail, premisesOf(context));
    return { lead, proof: describeValueFlipFlop(context, scale, detail) ?? lead + premises };
  }
  if (anomaly.shape === 'judged' && anomaly.core.length === 0) return { lead: facts.summary ?? '' };
  return { lead: describeImpasse(context, scale, detail) ?? describeUnorderable(context, scale, detail) };
}

/** Describes a crash, a stall or a broken invariant. These have a time but no operations. */
function describeSystemAnomaly({ anomaly, data, blame }: SentenceContext, detail: Detail): string {
  const lead = describeExit(anomaly, data.io) ?? truncate(kindOf(anomaly).sentence({}, anomaly.facts), 300);
  const { healedAt, waitedNs, withinNs, sinceNs = anomaly.at } = anomaly.facts;
  if (healedAt !== undefined && waitedNs !== undefined) {
    const phase = (blame?.needs ?? data.faults).length > 0 ? 'the faults' : 'the workload';
    const since = detail === 'full' ? `healing had ended at ${formatTime(healedAt)}` : phase;
    return `${lead} within ${formatDuration(waitedNs)} after ${since}`;
  }
  if (withinNs !== undefined && anomaly.shape === 'no-failover') return `${lead} for ${formatDuration(withinNs)}`;
  if (withinNs !== undefined) return `${lead} within ${formatDuration(withinNs)} after ${formatTime(sinceNs)}`;
  return detail === 'short' ? lead : `${lead}, at ${formatTime(sinceNs)}`;
}

const LOCATIONS_MAX = 6;

/** Where the core's operations stand in the imported file: " (line 3, line 5)". A cycle keeps its order. */
export function formatCoreLocations({ anomaly, data }: SentenceContext): string {
  const cycle = data.verdict.isolation?.anomalies[anomaly.facts.example ?? -1]?.circle ?? [];
  const core = [...new Set([...cycle.map(({ from }) => from), ...anomaly.core])];
  const locations = new Set(core.slice(0, LOCATIONS_MAX).flatMap((index) => data.placeOf?.(index) ?? []));
  return locations.size === 0 ? '' : ` (${[...locations].join(', ')}${core.length > LOCATIONS_MAX ? ', …' : ''})`;
}

/** Describes a violation of an isolation level; null for other anomalies. */
function describeIsolationAnomaly(
  { anomaly, data }: SentenceContext,
  formatInterval: (ns: number) => string,
  detail: Detail,
): string | null {
  const operationAt = (index: number): Operation | undefined => findOperation(data, index);
  // `facts.example` is an index into the isolation checker's anomalies, and `circle` is the dependency cycle.
  const isolationAnomaly = data.verdict.isolation?.anomalies[anomaly.facts.example ?? -1];
  // If a pattern was found in transactions without an order, that kind's template tells it.
  if (isolationAnomaly !== undefined && (isolationAnomaly.name !== 'no-order' || anomaly.shape === 'no-order')) {
    const { circle: cycle } = isolationAnomaly;
    const isShort = cycle.length <= 2 || anomaly.shape === 'long-fork' || isCauseUnseen(cycle);
    if (detail === 'full' || isShort) return describeExample(isolationAnomaly, operationAt, formatInterval);
    // The picture has the other edges.
    return `${describeFirstEdge(isolationAnomaly, operationAt)}, in a cycle of ${spellNumber(cycle.length)} transactions that must each have run before the next`;
  }
  return anomaly.facts.missing === undefined ? null : describeLostAppend(anomaly.facts, operationAt, formatInterval);
}

const STATES_MAX = 3;
const STATE_CHARACTERS_MAX = 80;

/** For a core that is too large to list: the answer at which every order fails. Null for other anomalies. */
function describeImpasse(context: SentenceContext, scale: TimeScale, detail: Detail): string | null {
  const { facts, culprit } = context.anomaly;
  const operation = findInAnomaly(context.data, context.anomaly, culprit);
  if (operation === undefined || facts.possibleStates === undefined) return null;
  const { outcome, result } = operation;
  const hasResult = result !== null || isPlainRead(operation);
  const formatAnswer = detail === 'full' ? formatWholeAnswer : formatValue;
  const answer = outcome !== 'ok' ? 'was refused' : hasResult ? `returned ${formatAnswer(result)}` : 'was acknowledged';
  const excerpts = excerptDifferences(facts.possibleStates.slice(0, STATES_MAX), STATE_CHARACTERS_MAX);
  const states = excerpts.slice(0, detail === 'full' ? STATES_MAX : 1).map((state) => truncate(state, Infinity));
  const { call } = buildPhrases(context, scale, operation, detail);
  return `${call} ${answer}, the first answer that no order explains; possible states there include ${states.join(' and ')}`;
}

/** The fallback for anomalies without a sentence of their own. */
function describeUnorderable(context: SentenceContext, scale: TimeScale, detail: Detail): string {
  const { anomaly, data, core: operations } = context;
  const key =
    anomaly.key === null
      ? ''
      : ` on ${describeKeyGroup(data, anomaly.key) ?? (isElement(data, anomaly.key) ? `element ${formatKeyName(anomaly.key)}` : describeKey(anomaly.key))}`;
  const subject = operations.length === 0 ? 'the operations' : `these ${pluralize(operations.length, 'operation')}`;
  const [only, second] = operations;
  if (only !== undefined && second === undefined)
    return `${buildPhrases(context, scale, only, detail).answered()}, which no other operation explains`;
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const timeRange =
    operations.length === 0 || detail !== 'full'
      ? ''
      : `, from ${formatTimeRange(from, Math.max(...operations.map(endTimeOf)), scale)},`;
  return `no order of ${subject}${formatCoreLocations(context)}${key}${timeRange} explains what they returned${quoteDescriptions(context) || quoteTransaction(context, scale)}`;
}

/** The keys and values of the transaction whose answer is impossible. Empty for other calls. */
function quoteTransaction(context: SentenceContext, scale: TimeScale): string {
  const { wronglyAnswered: call } = context;
  if (call?.outcome !== 'ok' || !isTransaction(call)) return '';
  return `, such as ${buildPhrases(context, scale, call, 'short').call}, which returned ${formatWholeAnswer(call.result)}`;
}

const QUOTED_MAX = 4;
const QUOTED_CHARACTERS_MAX = 80;

/** The core in the words of a user's model. Of a larger one, only the impossible answer. */
function quoteDescriptions({ anomaly, core }: SentenceContext): string {
  const isWhole = core.length <= QUOTED_MAX;
  const quotes = core
    .filter(({ index }) => isWhole || index === anomaly.culprit)
    .flatMap((operation) => findDescription(anomaly, operation) ?? [])
    .map((text) => `“${truncateMiddle(text, QUOTED_CHARACTERS_MAX)}”`);
  return quotes.length === 0 ? '' : `${isWhole ? ':' : ', such as'} ${joinWithAnd(quotes)}`;
}
