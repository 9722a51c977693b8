/** The title and the sentences of one anomaly. They name the faults that were near, but never claim that one was the cause. */

import { waitedSentence } from '../../../checker/absence.ts';
import { exampleSentence, isCauseUnseen, lostSentence } from '../../../checker/explain/isolation-words.ts';
import type { Kind, Told } from '../../../checker/explain/kind.ts';
import { KINDS, kindOf } from '../../../checker/explain/kinds.ts';
import { identity } from '../../../checker/explain/part.ts';
import { SYSTEM_KINDS } from '../../../checker/explain/system-kinds.ts';
import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { ended, type Json, type Operation } from '../../../history/operation.ts';
import { duration, gap, moment, stretch, type TimeScale } from '../../times.ts';
import { asClients, count, inWords, isRead, keyName, keyWords, listed, plural, shortened, value } from '../../wording.ts';
import { periodsOf } from '../faults/periods.ts';
import { faultClause, faultSentence, showsNoEffect } from '../faults/words.ts';
import { lossOf } from '../loss/loss.ts';
import { countSentence, lossCircumstance, lossStory, stopAfter } from '../loss/words.ts';
import type { TrialData } from '../trial-data.ts';
import { coreOperations, isElement, keysTogether, type SentenceContext, sentenceContext } from './context.ts';
import { cutToDifference } from './long-values.ts';
import { type Detail, faultsAt, phrasesOf } from './phrases.ts';
import { scaleFor } from './precision.ts';
import { acknowledgedBefore, isWrong, type StaleAnswer, staleAnswerOf } from './stale-answer.ts';

/** Whole sentences, except that the first has no capital. */
export interface Account {
  /** What happened. */
  readonly fact: string;
  /** The faults around it, and whatever else the reader needs. */
  readonly more: readonly string[];
}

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
export function toldKind(data: TrialData, anomaly: Anomaly): Pick<Kind, 'title' | 'meaning'> {
  const loss = lossOf(data, anomaly);
  return loss?.isOfRegister ? LOST_WRITE : loss?.write.f === 'add' ? KINDS['lost-element'] : kindOf(anomaly);
}

export function accountOf(data: TrialData, anomaly: Anomaly, detail: Detail): Account {
  const context = sentenceContext(data, anomaly);
  const [fact, faults] = told(context, scaleFor(data, anomaly), detail);
  const notes = [
    waitedSentence(anomaly) ?? '',
    mayBeLost(context) ? MAY_BE_LOST : '',
    data.trial.provenance.client === 'program' && reliesOnFail(data, anomaly) ? CHECK_FAIL : '',
  ];
  const loss = lossOf(data, anomaly);
  const account = (first: string, ...more: string[]): Account => ({
    fact: first,
    more: [...more, ...notes].filter(Boolean),
  });
  if (loss === null) return account(`${fact}.`, faults || (detail === 'brief' ? withoutFault(context) : ''));
  if (detail === 'full')
    return account(`${fact}.`, loss.count > 1 ? countSentence(loss) : '', lossCircumstance(loss) || faults);
  const { missing, of } = anomaly.facts;
  const shown = (one: Operation): Operation => cutToDifference(one, [loss.write, loss.read ?? loss.write]);
  const story = lossStory(
    { ...loss, write: shown(loss.write), read: loss.read && shown(loss.read) },
    missing === undefined ? undefined : `the append of ${shortened(String(missing))} to ${keyWords(String(of))}`,
  );
  return account(
    `${story}${places(context)}. ${countSentence(loss)}`,
    stopAfter(loss) === null ? lossCircumstance(loss) || faults : '',
  );
}

const MAY_BE_LOST = 'What is missing may be lost: the trial stopped before the final reads that would show it.';

/** Whether a read of a set missed an add, and the trial stopped before any later read had the element. */
function mayBeLost({ data, anomaly: { shape, facts, at }, byIndex, byKey }: SentenceContext): boolean {
  const add = byIndex.get(Number(facts.overwrittenBy ?? -1));
  if (shape !== 'stale-read' || add?.f !== 'add' || data.verdict.judging?.cutShort !== true) return false;
  const hasIt = ({ result }: Operation): boolean =>
    Array.isArray(result) && result.some((one) => identity(one) === identity(add.value));
  return !(byKey.get(add.key) ?? []).some((one) => one.invokedAt > at && hasIt(one));
}

const CHECK_FAIL =
  'The client program answered "fail", which means that the operation surely did not happen. If it may have, the program must answer "unknown" (docs/reference/client-protocol.md, "Replies").';

/** Whether the anomaly is that a failed operation took effect. Its sentence quotes the client's reason. */
function reliesOnFail({ operations }: TrialData, { shape, core }: Anomaly): boolean {
  const hasFailed = (one: Operation): boolean =>
    one.outcome === 'fail' && !isObservedMismatch(one) && core.includes(one.index);
  return shape === 'failed-write-read' || shape === 'failed-add-seen' || operations.some(hasFailed);
}

/** The fact without a full stop, and a sentence about the faults. */
function told(context: SentenceContext, scale: TimeScale, detail: Detail): readonly [fact: string, faults: string] {
  const { anomaly, data, byIndex } = context;
  const { roles, sentence, headline = sentence } = kindOf(anomaly);
  const periods = periodsOf(data);
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null) {
    const during = [stale.read?.invokedAt ?? anomaly.at, anomaly.at] as const;
    return [staleAnswer(context, stale, scale, detail), faultSentence(periods, during, 'the read', 'was answered')];
  }
  const seen = ofTransactions(context, (ns) => gap(ns, scale), detail);
  if (seen !== null) {
    const during = [byIndex.get(anomaly.culprit ?? -1)?.invokedAt ?? anomaly.at, anomaly.at] as const;
    return [
      `${asClients(seen, data.notation)}${places(context)}`,
      faultSentence(periods, during, 'the transaction', 'was answered'),
    ];
  }
  if (roles.length === 0 && anomaly.shape in SYSTEM_KINDS) return ofSystem(context, detail);
  const operations = roles.map((role) => [role, byIndex.get(Number(anomaly.facts[role] ?? -1))] as const);
  const phrases: { [role: string]: Told } = {};
  for (const [role, operation] of operations)
    if (operation !== undefined) phrases[role] = phrasesOf(context, scale, operation, detail);
  const isTold = roles.length > 0 && roles.every((role) => phrases[role] !== undefined);
  const { summary } = anomaly.facts;
  const facts =
    typeof summary === 'string' ? { ...anomaly.facts, summary: asClients(summary, data.notation) } : anomaly.facts;
  if (isTold) {
    const fact = (detail === 'full' ? sentence : headline)(phrases, facts);
    return [fact + premise(context, scale, detail), faultsAt(context)];
  }
  if (anomaly.shape === 'judged' && anomaly.core.length === 0) return [String(facts.summary), ''];
  const during = faultClause(periods, anomaly.at);
  return [noOrder(context, scale, detail), during && `The anomaly appears at ${moment(anomaly.at, scale)}${during}.`];
}

/** Names the earlier operation without which those of the sentence would be legal. Empty if none is needed. */
function premise(context: SentenceContext, scale: TimeScale, detail: Detail): string {
  const { firstSeenBy, shownBy } = context.anomaly.facts;
  const earlier = context.byIndex.get(Number(firstSeenBy ?? shownBy ?? -1));
  if (earlier === undefined) return '';
  const { name, hadAnswered } = phrasesOf(context, scale, earlier, detail);
  if (firstSeenBy !== undefined)
    return `. Before both, ${name} ${hadAnswered}, and the value that it saw had been written only once`;
  return `. Before it began, ${name} ${isRead(earlier) ? hadAnswered : 'had been acknowledged'}`;
}

/** An anomaly of the system has a time but no operations. */
function ofSystem({ anomaly, data }: SentenceContext, detail: Detail): readonly [string, string] {
  const fact = shortened(kindOf(anomaly).sentence({}, anomaly.facts), 300);
  const { healedAt, waitedNs, withinNs, sinceNs } = anomaly.facts;
  const at = typeof sinceNs === 'number' ? sinceNs : anomaly.at;
  const after = (ns: Json | undefined, since: string): string =>
    typeof ns === 'number' ? ` within ${duration(ns)} after ${since}` : `, at ${moment(at)}`;
  const periods = periodsOf(data);
  if (typeof healedAt === 'number') {
    const last = periods
      .filter(({ bit }) => bit)
      .slice(-LAST_FAULTS)
      .map(({ words }) => `the ${words}`);
    const before =
      detail === 'full' || last.length === 0
        ? ''
        : `The last ${last.length === 1 ? 'fault was' : 'faults were'} ${listed(last)}.`;
    return [
      fact + after(waitedNs, detail === 'full' ? `healing had ended at ${moment(healedAt)}` : 'the faults'),
      before,
    ];
  }
  const during = faultClause(periods, at);
  if (detail === 'full') return [fact + after(withinNs, moment(at)) + during, ''];
  return [
    typeof withinNs === 'number' ? fact + after(withinNs, moment(at)) : fact,
    during === '' ? '' : `This was at ${moment(at)}${during}.`,
  ];
}

/** For an anomaly that no fault was near. */
function withoutFault({ data, anomaly: { at } }: SentenceContext): string {
  if (data.trial.world === null) return '';
  const last = periodsOf(data).findLast((one) => !showsNoEffect(one) && one.startedAt <= at);
  if (last === undefined)
    return `This was at ${moment(at)}, ${data.faults.length === 0 ? 'without any fault' : 'before any fault had taken effect'}.`;
  return `This was at ${moment(at)}. The latest fault was the ${last.words}, at ${moment(last.startedAt)}.`;
}

const LAST_FAULTS = 2;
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
    const [sentence, { length }] = [exampleSentence(example, at, apart), example.circle];
    const isShort = length <= 2 || anomaly.shape === 'long-fork' || isCauseUnseen(example.circle);
    const isTooLong = sentence.length > CYCLE_CHARACTERS_MAX || !isShort;
    if (detail === 'full' || length === 0 || !isTooLong) return sentence;
    const order = length === 2 ? 'the other' : 'the next, and the last before the first';
    return `each of ${inWords(length)} transactions must have run before ${order}`;
  }
  return anomaly.facts.missing === undefined ? null : lostSentence(anomaly.facts, at, apart);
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
      : `, from ${stretch(from, Math.max(...operations.map(ended)), scale)},`;
  return `no order of ${what}${places(context)}${key}${then} explains what they returned`;
}
