/** The verdict of a trial in one sentence of plain text, for pages, pictures and the command line. */

import { waitedSentence } from '../../../checker/absence.ts';
import { exampleSentence, levelWords, lostSentence } from '../../../checker/explain/isolation-words.ts';
import type { Told } from '../../../checker/explain/kind.ts';
import { kindOf } from '../../../checker/explain/kinds.ts';
import { SYSTEM_KINDS } from '../../../checker/explain/system-kinds.ts';
import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { ended, type Json, type Operation } from '../../../history/operation.ts';
import { hasReason } from '../../../history/reasons/reason.ts';
import { duration, gap, moment, stretch, type TimeScale } from '../../times.ts';
import { asClients, capital, count, keyName, keyWords, listed, plural, shortened, value } from '../../wording.ts';
import { faultClause, faultSentence } from '../nodes/timeline.ts';
import { anomaliesInOrder } from '../primary-anomaly.ts';
import type { TrialData } from '../trial-data.ts';
import { coreOperations, keysTogether, type SentenceContext, sentenceContext } from './context.ts';
import { PROMISE_WORDS } from './levels.ts';
import { faultsAt, phrasesOf } from './phrases.ts';
import { scaleFor } from './precision.ts';
import { acknowledgedBefore, isWrong, type StaleAnswer, staleAnswerOf } from './stale-answer.ts';

/** A sentence that begins with a heading, such as "Stale read". */
export interface HeadedSentence {
  readonly whole: string;
  /** The sentence without its heading, for where that is shown separately. */
  readonly body: string;
}

const headed = (heading: string, rest: string): HeadedSentence => ({
  whole: `${heading}: ${rest}`,
  body: capital(rest),
});

export const verdictSentence = (data: TrialData): string => headedVerdict(data).whole;

/** For a violation, describes the first anomaly: client, time, node and active fault. Never claims that the fault was the cause. */
export function headedVerdict(data: TrialData): HeadedSentence {
  const { verdict } = data;
  switch (data.trial.outcome) {
    case 'violation': {
      const first = anomaliesInOrder(data)[0];
      if (first === undefined) return headed('Violation', reasonsOr(verdict.reasons, 'no details were recorded'));
      const { whole, body } = headedAnomaly(data, first);
      const clues = (verdict.clues ?? []).map(({ text, at }) => ` At ${moment(at)}, ${text}.`).join('');
      return { whole: whole + clues, body: body + clues };
    }
    case 'pass':
      return headed('Pass', passSentence(data));
    case 'unknown':
      return headed('Unknown', unknownSentence(data));
    case 'vacuous': {
      const advice = hasReason(verdict, 'few-overlapped') ? ' Use more clients or fewer keys.' : '';
      return headed('Inconclusive', reasonsOr(verdict.reasons, 'too little happened to test anything') + advice);
    }
    case 'broken': {
      const reasons = reasonsOr(verdict.reasons, 'no reason was recorded');
      return headed('Broken', `the test itself failed, which says nothing about the system: ${reasons}`);
    }
  }
}

function reasonsOr(reasons: readonly string[], otherwise: string): string {
  const text =
    reasons.length === 0
      ? otherwise
      : reasons.map((reason) => shortened(reason, 300).replace(/[.\s]+$/, '')).join('; ');
  return `${text}.`;
}

function passSentence({ verdict, faults }: TrialData): string {
  const { operations, keys } = verdict.statistics;
  const on = keys > 1 ? ` on ${count(keys)} keys` : '';
  const active =
    faults.length === 0 ? '' : `, with ${plural(faults.filter(({ bit }) => bit).length, 'fault')} that took effect`;
  if (verdict.isolation !== undefined)
    return `none of ${plural(operations, 'transaction')} saw anything that ${verdict.isolation.expected.map(levelWords).join(' or ')} forbids${active}.`;
  if (verdict.promises !== undefined)
    return `${plural(operations, 'operation')}${on} kept ${listed(verdict.promises.expected.map((one) => PROMISE_WORDS[one]))}${active}.`;
  if (verdict.model === 'jobs')
    return `every accepted job was done ${verdict.judging?.expect?.includes('exactly-once') ? 'exactly' : 'at least'} once, in ${plural(operations, 'operation')}${active}.`;
  return `no inconsistency found in ${plural(operations, 'operation')}${on}${active}.`;
}

function unknownSentence(data: TrialData): string {
  const { verdict } = data;
  const open = verdict.keys.filter((key) => key.valid === 'unknown');
  const [first] = open;
  if (first === undefined) {
    const reasons = reasonsOr(verdict.reasons, 'no reason was recorded');
    return verdict.valid === true
      ? `no inconsistency up to the point where the trial ended: ${reasons}`
      : `the checker could not decide: ${asClients(reasons, data.notation)}`;
  }
  const names = open.slice(0, 3).map(({ key }) => keysTogether(data, key) ?? keyName(key));
  if (open.length > 3) names.push(`${open.length - 3} more`);
  const isNamed = first.key !== null && keysTogether(data, first.key) === null;
  const what = isNamed ? `${open.length === 1 ? 'key' : 'keys'} ${listed(names)}` : listed(names);
  const why = shortened(first.reason ?? verdict.reasons[0] ?? 'no reason was recorded', 300).replace(/[.\s]+$/, '');
  const decided = verdict.statistics.keys - open.length;
  const rest = decided > 0 ? ` No inconsistency was found on the other ${plural(decided, 'key')}.` : '';
  return `the checker could not decide ${what}: ${why}.${rest}`;
}

export function anomalyTitle(data: TrialData, anomaly: Anomaly): string {
  const stale = staleAnswerOf(data, anomaly);
  return stale !== null && isWrong(stale) ? 'Stale read' : kindOf(anomaly).title;
}

export const anomalySentence = (data: TrialData, anomaly: Anomaly): string => headedAnomaly(data, anomaly).whole;

/** Describes an anomaly in one sentence. The first anomaly's sentence also serves as the trial's verdict. */
export function headedAnomaly(data: TrialData, anomaly: Anomaly): HeadedSentence {
  const sentences = [
    `${told(sentenceContext(data, anomaly), scaleFor(data, anomaly))}.`,
    waitedSentence(anomaly) ?? [],
    data.trial.provenance.client === 'program' && reliesOnFail(data, anomaly) ? CHECK_FAIL : [],
  ];
  return headed(anomalyTitle(data, anomaly), sentences.flat().join(' '));
}

const CHECK_FAIL =
  'The client program answered "fail", which means that the operation surely did not happen. If it may have, the program must answer "unknown" (docs/any-language.md, "The three outcomes").';

/** Whether the anomaly is that a failed operation took effect. Its sentence quotes the client's reason. */
function reliesOnFail({ operations }: TrialData, { shape, core }: Anomaly): boolean {
  const hasFailed = (one: Operation): boolean =>
    one.outcome === 'fail' && !isObservedMismatch(one) && core.includes(one.index);
  return shape === 'failed-write-read' || shape === 'failed-add-seen' || operations.some(hasFailed);
}

function told(context: SentenceContext, scale: TimeScale): string {
  const { anomaly, data, byIndex } = context;
  const { roles, sentence } = kindOf(anomaly);
  const stale = staleAnswerOf(data, anomaly);
  if (stale !== null) {
    const during: readonly [number, number] = [stale.read?.invokedAt ?? anomaly.at, anomaly.at];
    return `${staleAnswer(context, stale, scale)}${faultSentence(data.faults, during, 'the read', 'was answered')}`;
  }
  const seen = ofTransactions(context, (ns) => gap(ns, scale));
  if (seen !== null) {
    const during: readonly [number, number] = [byIndex.get(anomaly.culprit ?? -1)?.invokedAt ?? anomaly.at, anomaly.at];
    return `${asClients(seen, data.notation)}${places(context)}${faultSentence(data.faults, during, 'the transaction', 'was answered')}`;
  }
  // A system-level anomaly has a time but no operations.
  if (roles.length === 0 && anomaly.shape in SYSTEM_KINDS) {
    const { healedAt, waitedNs, withinNs, sinceNs } = anomaly.facts;
    const at = typeof sinceNs === 'number' ? sinceNs : anomaly.at;
    const after = (ns: Json | undefined, since: string): string =>
      typeof ns === 'number' ? ` within ${duration(ns)} after ${since}` : `, at ${moment(at)}`;
    const when =
      typeof healedAt === 'number'
        ? after(waitedNs, `the last fault was healed at ${moment(healedAt)}`)
        : `${after(withinNs, moment(at))}${faultClause(data.faults, at)}`;
    return `${shortened(sentence({}, anomaly.facts), 300)}${when}`;
  }
  const operations = roles.map((role) => [role, byIndex.get(Number(anomaly.facts[role] ?? -1))] as const);
  const phrases: { [role: string]: Told } = {};
  for (const [role, operation] of operations)
    if (operation !== undefined) phrases[role] = phrasesOf(context, scale, operation);
  const isTold = roles.length > 0 && roles.every((role) => phrases[role] !== undefined);
  const { summary } = anomaly.facts;
  const facts =
    typeof summary === 'string' ? { ...anomaly.facts, summary: asClients(summary, data.notation) } : anomaly.facts;
  return isTold ? `${sentence(phrases, facts)}${faultsAt(context)}` : noOrder(context, scale);
}

const PLACES_MAX = 6;

/** Where the core's operations stand in their file: " (line 3, line 5)". */
function places({ anomaly: { core }, data }: SentenceContext): string {
  const known = new Set(core.slice(0, PLACES_MAX).flatMap((index) => data.placeOf?.(index) ?? []));
  return known.size === 0 ? '' : ` (${[...known].join(', ')}${core.length > PLACES_MAX ? ', …' : ''})`;
}

/** Describes a violation of an isolation level; null for other anomalies. */
function ofTransactions({ anomaly, data, byIndex }: SentenceContext, apart: (ns: number) => string): string | null {
  const at = (index: number): Operation | undefined => byIndex.get(index);
  const example = data.verdict.isolation?.anomalies[Number(anomaly.facts.example ?? -1)];
  if (example !== undefined && example.name !== 'no-order') return exampleSentence(example, at, apart);
  return anomaly.facts.missing === undefined ? null : lostSentence(anomaly.facts, at, apart);
}

/** Describes a read that a node answered from stale state, as observed by the simulator. */
function staleAnswer(context: SentenceContext, stale: StaleAnswer, scale: TimeScale): string {
  const { read, node, key, answer, lacks, change } = stale;
  const phrases = read === null ? null : phrasesOf(context, scale, read);
  const told = phrases?.answered() ?? `a read of ${keyWords(key)} (via ${node}) returned ${value(answer)}`;
  if (!isWrong(stale)) {
    const entries = lacks === 1 ? 'the newest log entry' : `the newest ${count(lacks)} log entries`;
    if (stale.wouldBe === undefined) return `${told}, while ${node} lacked ${entries}`;
    return `${told}, while ${node} lacked ${entries}. The answer was right by luck, because ${lacks === 1 ? 'that entry does' : 'they do'} not touch ${keyWords(key)}`;
  }
  const write = acknowledgedBefore(stale);
  if (write !== null && phrases !== null)
    return `${told}, although ${phrasesOf(context, scale, write).name} ${phrasesOf(context, scale, write).acknowledgedBefore(phrases)}`;
  const by = change?.operation == null ? 'a newer value' : phrasesOf(context, scale, change.operation).name;
  return `${told}, although ${by} had been committed before ${node} was asked`;
}

/** The fallback for anomalies without a sentence of their own. */
function noOrder(context: SentenceContext, scale: TimeScale): string {
  const { anomaly, data } = context;
  const operations = coreOperations(context);
  const key =
    anomaly.key === null
      ? ''
      : ` on ${keysTogether(data, anomaly.key) ?? (data.verdict.model === 'set' ? `element ${keyName(anomaly.key)}` : keyWords(anomaly.key))}`;
  const during = faultClause(data.faults, anomaly.at);
  const fault = during === '' ? '' : `. The anomaly appears at ${moment(anomaly.at, scale)}${during}`;
  const what = operations.length === 0 ? 'the operations' : `these ${plural(operations.length, 'operation')}`;
  const [only, second] = operations;
  if (only !== undefined && second === undefined)
    return `${phrasesOf(context, scale, only).answered()}, which no other operation explains${fault}`;
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const then = operations.length === 0 ? '' : `, from ${stretch(from, Math.max(...operations.map(ended)), scale)},`;
  return `no order of ${what}${places(context)}${key}${then} explains what they returned${fault}`;
}
