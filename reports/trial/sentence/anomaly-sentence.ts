/**
 * The title and the sentences of one anomaly. They name the faults that were near, but never claim that one was the
 * cause.
 */

import { describeRecoveryWait } from '../../../checker/absence.ts';
import { describeExample, describeLostAppend, isCauseUnseen } from '../../../checker/explain/describe-isolation.ts';
import type { AnomalyKind, OperationPhrases } from '../../../checker/explain/kinds/kind.ts';
import { SYSTEM_KINDS } from '../../../checker/explain/kinds/system.ts';
import { ANOMALY_KINDS, kindOf } from '../../../checker/explain/kinds.ts';
import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { duration, gap, moment, stretch, type TimeScale } from '../../times.ts';
import { asClients, count, inWords, keyName, keyWords, plural, shortened, value } from '../../wording.ts';
import { buildFaultClause } from '../faults/describe.ts';
import { type FaultPeriod, faultPeriodsOf } from '../faults/periods.ts';
import { describeLoss, describeLossCount, describeLossFault, describeWriterCrash } from '../loss/describe.ts';
import { lossOf, mayBeLost } from '../loss/loss.ts';
import type { TrialData } from '../trial-data.ts';
import {
  type Circumstance,
  faultsAt,
  faultsOfAnswer,
  faultsOver,
  lastFaults,
  latestFault,
  NO_CIRCUMSTANCE,
} from './circumstances.ts';
import { coreOperations, isElement, keysTogether, type SentenceContext, sentenceContext } from './context.ts';
import { faultBeforeRestart } from './failed-restart.ts';
import { cutToDifference } from './long-values.ts';
import { type Detail, phrasesOf } from './phrases.ts';
import { scaleFor } from './precision.ts';
import { backAndForth, premisesOf, premisesOfLoss, premiseWords } from './premises.ts';
import { acknowledgedBefore, isWrong, type StaleAnswer, staleAnswerOf } from './stale-answer.ts';

/** Whole sentences, except that the first has no capital. */
export interface Account {
  /** What happened. */
  readonly fact: string;
  /** The faults around it, and whatever else the reader needs. */
  readonly more: readonly string[];
}

export interface AnomalyAccount extends Account {
  /** The faults that the sentences name. */
  readonly faults: readonly FaultPeriod[];
}

const STALE_OR_LOST = {
  title: 'Stale read or loss',
  meaning: 'A read must see every element that was acknowledged before the read began. This one lacks an element.',
};

const LOST_WRITE = {
  title: 'Acknowledged write lost',
  meaning:
    'An acknowledged write must stay until another replaces it. The store went back to an older value, and this write never came back.',
};

export function anomalyTitle(data: TrialData, anomaly: Anomaly): string {
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null && isWrong(stale)) return 'Stale read';
  return toldKind(data, anomaly).title;
}

/** The checker's kind, unless the whole record shows that what one read missed is lost. */
export function toldKind(data: TrialData, anomaly: Anomaly): Pick<AnomalyKind, 'title' | 'meaning'> {
  if (mayBeLost(data, anomaly)) return STALE_OR_LOST;
  const loss = lossOf(data, anomaly);
  return loss?.isOfRegister ? LOST_WRITE : loss?.write.f === 'add' ? ANOMALY_KINDS['lost-element'] : kindOf(anomaly);
}

export function accountOf(data: TrialData, anomaly: Anomaly, detail: Detail): AnomalyAccount {
  const context = sentenceContext(data, anomaly);
  const scale = scaleFor(data, anomaly);
  const [fact, near] = told(context, scale, detail);
  const notes = [
    describeRecoveryWait(anomaly) ?? '',
    mayBeLost(data, anomaly) ? MAY_BE_LOST : '',
    data.trial.provenance.client === 'program' && reliesOnFail(data, anomaly) ? CHECK_FAIL : '',
  ];
  const loss = lossOf(data, anomaly);
  const account = (first: string, { text, faults }: Circumstance, count = ''): AnomalyAccount => ({
    fact: first,
    more: [count, text, ...notes].filter(Boolean),
    faults,
  });
  if (loss === null)
    return account(`${fact}.`, near.text === '' && detail === 'brief' ? latestFault(data, anomaly.at) : near);
  const ofLoss = loss.fault === null ? near : { text: describeLossFault(loss), faults: [loss.fault] };
  if (detail === 'full') return account(`${fact}.`, ofLoss, loss.count > 1 ? describeLossCount(loss) : '');
  const { missing, of } = anomaly.facts;
  const shown = (one: Operation): Operation => cutToDifference(one, [loss.write, loss.read ?? loss.write]);
  const story = describeLoss(
    { ...loss, write: shown(loss.write), read: loss.read && shown(loss.read) },
    missing === undefined ? undefined : `the append of ${shortened(String(missing))} to ${keyWords(String(of))}`,
  );
  const premises = premiseWords(context, scale, detail, premisesOfLoss(context, loss));
  return account(
    `${story}${places(context)}${premises}. ${describeLossCount(loss)}`,
    describeWriterCrash(loss) === null ? ofLoss : { ...ofLoss, text: '' },
  );
}

/** Only what happened, for a line in a list of failures. It needs no record of faults or nodes. */
export function briefFact(data: TrialData, anomaly: Anomaly): string {
  const [fact] = told(sentenceContext(data, anomaly), scaleFor(data, anomaly), 'brief');
  return `${fact}.`;
}

const MAY_BE_LOST = 'What is missing may be lost: the trial stopped before the final reads that would show it.';

const CHECK_FAIL =
  'The client program answered "fail", which means that the operation surely did not happen. If it may have, the program must answer "unknown" (docs/reference/client-protocol.md, "Replies").';

/** Whether the anomaly is that a failed operation took effect. Its sentence quotes the client's reason. */
function reliesOnFail({ operations }: TrialData, { shape, core }: Anomaly): boolean {
  const hasFailed = (one: Operation): boolean =>
    one.outcome === 'fail' && !isObservedMismatch(one) && core.includes(one.index);
  return shape === 'failed-write-read' || shape === 'failed-add-seen' || operations.some(hasFailed);
}

/** The fact without a full stop, and a sentence about the faults. */
function told(context: SentenceContext, scale: TimeScale, detail: Detail): readonly [string, Circumstance] {
  const { anomaly, data, byIndex } = context;
  const { roles, sentence, headline = sentence } = kindOf(anomaly);
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null) {
    const during = [stale.read?.invokedAt ?? anomaly.at, anomaly.at] as const;
    return [staleAnswer(context, stale, scale, detail), faultsOver(data, during, 'the read')];
  }
  const seen = ofTransactions(context, (ns) => gap(ns, scale), detail);
  if (seen !== null) {
    const during = [byIndex.get(anomaly.culprit ?? -1)?.invokedAt ?? anomaly.at, anomaly.at] as const;
    return [`${asClients(seen, data.notation)}${places(context)}`, faultsOver(data, during, 'the transaction')];
  }
  if (roles.length === 0 && anomaly.shape in SYSTEM_KINDS) return ofSystem(context, detail);
  const operations = roles.map((role) => [role, byIndex.get(Number(anomaly.facts[role] ?? -1))] as const);
  const phrases: { [role: string]: OperationPhrases } = {};
  for (const [role, operation] of operations)
    if (operation !== undefined) phrases[role] = phrasesOf(context, scale, operation, detail);
  const isTold = roles.length > 0 && roles.every((role) => phrases[role] !== undefined);
  const { summary } = anomaly.facts;
  const facts =
    typeof summary === 'string' ? { ...anomaly.facts, summary: asClients(summary, data.notation) } : anomaly.facts;
  if (isTold) {
    const fact = (detail === 'full' ? sentence : headline)(phrases, facts);
    const premises = premiseWords(context, scale, detail, premisesOf(context));
    return [backAndForth(context, scale, detail) ?? fact + premises, faultsOfAnswer(context)];
  }
  if (anomaly.shape === 'judged' && anomaly.core.length === 0) return [String(facts.summary), NO_CIRCUMSTANCE];
  const opening = `The anomaly appears at ${moment(anomaly.at, scale)}`;
  return [noOrder(context, scale, detail), faultsAt(data, anomaly.at, opening)];
}

/** An anomaly of the system has a time but no operations. */
function ofSystem({ anomaly, data }: SentenceContext, detail: Detail): readonly [string, Circumstance] {
  const fact = shortened(kindOf(anomaly).sentence({}, anomaly.facts), 300);
  const { healedAt, waitedNs, withinNs, sinceNs } = anomaly.facts;
  const at = typeof sinceNs === 'number' ? sinceNs : anomaly.at;
  const after = (ns: Json | undefined, since: string): string =>
    typeof ns === 'number' ? ` within ${duration(ns)} after ${since}` : `, at ${moment(at)}`;
  if (typeof healedAt === 'number')
    return detail === 'full'
      ? [fact + after(waitedNs, `healing had ended at ${moment(healedAt)}`), NO_CIRCUMSTANCE]
      : [fact + after(waitedNs, 'the faults'), lastFaults(data)];
  const healed = faultBeforeRestart(data, anomaly);
  const clause = healed
    ? `, when Ordeal restarted it after the ${healed.words}`
    : buildFaultClause(faultPeriodsOf(data), at);
  const opening = `This was at ${moment(at)}`;
  const near = healed ? { text: `${opening}${clause}.`, faults: [healed] } : faultsAt(data, at, opening);
  const timed = fact + after(withinNs, moment(at));
  if (detail === 'full') return [timed + clause, { ...near, text: '' }];
  return [typeof withinNs === 'number' ? timed : fact, near];
}

const PLACES_MAX = 6;
/** A headline leaves a longer account of a cycle to the picture. */
const CYCLE_CHARACTERS_MAX = 200;

/** Where the core's operations stand in their file: " (line 3, line 5)". */
function places({ anomaly: { core }, data }: SentenceContext): string {
  const known = new Set(core.slice(0, PLACES_MAX).flatMap((index) => data.placeOf?.(index) ?? []));
  return known.size === 0 ? '' : ` (${[...known].join(', ')}${core.length > PLACES_MAX ? ', …' : ''})`;
}

/** Describes a violation of an isolation level; null for other anomalies. */
function ofTransactions(
  { anomaly, data, byIndex }: SentenceContext,
  apart: (ns: number) => string,
  detail: Detail,
): string | null {
  const at = (index: number): Operation | undefined => byIndex.get(index);
  const example = data.verdict.isolation?.anomalies[Number(anomaly.facts.example ?? -1)];
  if (example !== undefined && example.name !== 'no-order') {
    const sentence = describeExample(example, at, apart);
    const { length } = example.circle;
    const isShort = length <= 2 || anomaly.shape === 'long-fork' || isCauseUnseen(example.circle);
    const isTooLong = sentence.length > CYCLE_CHARACTERS_MAX || !isShort;
    if (detail === 'full' || length === 0 || !isTooLong) return sentence;
    const order = length === 2 ? 'the other' : 'the next, and the last before the first';
    return `each of ${inWords(length)} transactions must have run before ${order}`;
  }
  return anomaly.facts.missing === undefined ? null : describeLostAppend(anomaly.facts, at, apart);
}

/** Describes a read that a node answered from stale state, as observed by the simulator. */
function staleAnswer(context: SentenceContext, stale: StaleAnswer, scale: TimeScale, detail: Detail): string {
  const { read, node, key, answer, lacks, change } = stale;
  const words = (operation: Operation) => phrasesOf(context, scale, operation, detail);
  const phrases = read === null ? null : words(read);
  const told = phrases?.answered() ?? `a read of ${keyWords(key)} (via ${node}) returned ${value(answer)}`;
  if (!isWrong(stale)) {
    const entries = lacks === 1 ? 'the newest log entry' : `the newest ${count(lacks)} log entries`;
    if (stale.wouldBe === undefined) return `${told}, while ${node} lacked ${entries}`;
    return `${told}, while ${node} lacked ${entries}. The answer was right by luck, because ${lacks === 1 ? 'that entry does' : 'they do'} not touch ${keyWords(key)}`;
  }
  const write = acknowledgedBefore(stale);
  if (write !== null && phrases !== null)
    return `${told}, although ${words(write).name} ${words(write).acknowledgedBefore(phrases)}`;
  const by = change?.operation == null ? 'a newer value' : words(change.operation).name;
  return `${told}, although ${by} had been committed before ${node} was asked`;
}

/** The fallback for anomalies without a sentence of their own. */
function noOrder(context: SentenceContext, scale: TimeScale, detail: Detail): string {
  const { anomaly, data } = context;
  const operations = coreOperations(context);
  const key =
    anomaly.key === null
      ? ''
      : ` on ${keysTogether(data, anomaly.key) ?? (isElement(data, anomaly.key) ? `element ${keyName(anomaly.key)}` : keyWords(anomaly.key))}`;
  const what = operations.length === 0 ? 'the operations' : `these ${plural(operations.length, 'operation')}`;
  const [only, second] = operations;
  if (only !== undefined && second === undefined)
    return `${phrasesOf(context, scale, only, detail).answered()}, which no other operation explains`;
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const then =
    operations.length === 0 || detail === 'brief'
      ? ''
      : `, from ${stretch(from, Math.max(...operations.map(endTimeOf)), scale)},`;
  return `no order of ${what}${places(context)}${key}${then} explains what they returned`;
}
