/** The verdict of a trial in plain text, for pages, pictures and the command line. */

import { formatLevel } from '../../../checker/explain/describe-isolation.ts';
import { findBuiltInModel } from '../../../checker/models/registry.ts';
import { totalQueueModel } from '../../../checker/models/whole/total-queue.ts';
import type { Anomaly, Verdict } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { isRegisterWrite } from '../../../history/declarations/questions.ts';
import { stablePartsOf } from '../../../history/reasons/failure-id.ts';
import { hasReason, type Reason, reasonsOf } from '../../../history/reasons/reason.ts';
import { formatCount, joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { formatTime } from '../../times.ts';
import { capitalize, formatKeyName, nameProcessesAsClients } from '../../wording.ts';
import { describeAnomalyCrashPoint } from '../faults/crash-points.ts';
import { listEffectiveFaults } from '../faults/effective.ts';
import { describeException, describeRelatedExceptions, findUncaughtException } from '../log/exceptions.ts';
import { describeLossCount } from '../loss/describe.ts';
import type { TrialData } from '../trial-data.ts';
import { anomalyTitleOf, describeAnomaly, describeCause, type VerdictText } from './anomaly-sentence.ts';
import { describeCrashes } from './circumstances.ts';
import { createSentenceContext, describeKeyGroup } from './context.ts';
import { CONSISTENCY_NAMES } from './levels.ts';
import { describeRefusedCalls } from './refused-calls.ts';
import { describeShapes } from './shapes.ts';

export { anomalyTitleOf };

/** A sentence that begins with a heading, such as "Stale read". */
export interface HeadedSentence {
  readonly whole: string;
  /** The sentence without its heading, for where that is shown separately. */
  readonly body: string;
}

/** The length limit for reasons that quote a program's output and then give advice. */
const WITH_ADVICE_CHARS_MAX = 1000;

const addHeading = (heading: string, rest: string): HeadedSentence => ({
  whole: `${heading}: ${rest}`,
  body: capitalize(rest),
});

export const describeTrialVerdict = (data: TrialData): string => buildHeadedVerdict(data).whole;

/**
 * For a violation, describes the first anomaly: client, time, node and active fault. It blames a fault only
 * after an experiment.
 */
export function buildHeadedVerdict(data: TrialData): HeadedSentence {
  const { verdict } = data;
  switch (data.trial.outcome) {
    case 'violation': {
      const first = diagnose(data).primary;
      if (first === undefined) return addHeading('Violation', joinReasons(verdict.reasons, 'no details were recorded'));
      const { whole, body } = buildHeadedAnomaly(data, first);
      const clues = [
        ...describeFurtherEvidence(data, first),
        ...describeMalformedAnswer(verdict),
        ...describeShapes(verdict, first),
      ]
        .map((clue) => ` ${clue}`)
        .join('');
      return { whole: whole + clues, body: body + clues };
    }
    case 'pass':
      return addHeading('Pass', [describeMissedSites(data) + describePass(data), ...describeClues(verdict)].join(' '));
    case 'unknown':
      return addHeading('Unknown', describeUnknown(data) + describePanic(data));
    case 'vacuous': {
      const advice = hasReason(verdict, 'few-overlapped') ? ' Use more clients or fewer keys.' : '';
      return addHeading(
        'Vacuous',
        joinReasons(verdict.reasons, 'too little happened to test anything') + describePanic(data) + advice,
      );
    }
    case 'broken': {
      const hasAdvice = reasonsOf(verdict).some(
        ({ code, data }) => code === 'program-unrepeatable' || 'advice' in data,
      );
      const reasons = joinReasons(
        listDistinctReasons(verdict).map(({ text }) => text),
        'no reason was recorded',
        hasAdvice ? WITH_ADVICE_CHARS_MAX : undefined,
      );
      return addHeading('Broken', `${explainBrokenOutcome(verdict)}: ${reasons}${describePanic(data)}`);
    }
  }
}

/** A panic often explains why a trial has no verdict. The reason for a node's exit may quote it already. */
function describePanic(data: TrialData): string {
  const panic = findUncaughtException(data);
  const isQuoted = panic !== undefined && data.verdict.reasons.some((reason) => reason.includes(panic.error));
  return panic === undefined || isQuoted ? '' : ` ${describeException(panic)}`;
}

/** A bad answer may be the store's own, so it must not be played down as a mistake in the test. */
export function explainBrokenOutcome(verdict: Verdict): string {
  if (hasReason(verdict, 'answer-malformed', 'cas-not-boolean', 'answer-not-json'))
    return 'the store or its client gave a malformed answer';
  if (hasReason(verdict, 'preflight-failed', 'contradiction-untrusted'))
    return 'either the test or the store is at fault';
  return 'the test itself failed, which says nothing about the system';
}

export function describeMalformedAnswer(verdict: Verdict): string[] {
  const reason = reasonsOf(verdict).find(({ code }) => code === 'answer-malformed');
  return reason === undefined ? [] : [`There was also a malformed answer: ${truncate(reason.text, 300)}.`];
}

export function describeUndecidedKeys(verdict: Verdict): string[] {
  return reasonsOf(verdict).flatMap(({ code, text }) => (code === 'keys-undecided' ? `${text}.` : []));
}

function joinReasons(reasons: readonly string[], fallback: string, charsMax = 300): string {
  const text =
    reasons.length === 0
      ? fallback
      : reasons.map((reason) => truncate(reason, charsMax).replace(/[.\s]+$/, '')).join('; ');
  return `${text}.`;
}

/** For a clean rerun of a failure: the sites at which that failure had crashed, and this trial did not. */
export function listMissedSites({ trial, faults }: TrialData): string[] {
  const { failureSites } = trial.provenance;
  if (trial.outcome !== 'pass' || !Array.isArray(failureSites)) return [];
  const reached = faults.map(({ facts }) => facts.crashPoint?.site);
  return failureSites.map(String).filter((site) => !reached.includes(site));
}

function describeMissedSites(data: TrialData): string {
  const [first, ...others] = listMissedSites(data);
  if (first === undefined) return '';
  const more = others.length === 0 ? '' : ` and ${formatCount(others.length)} more`;
  return `this replay missed the failure's crash site "${truncate(first, 120)}"${more}, so it alone does not show a fix; `;
}

function describePass(data: TrialData): string {
  const { verdict, faults } = data;
  const { operations, keys } = verdict.statistics;
  const keysPhrase = keys > 1 ? ` on ${formatCount(keys)} keys` : '';
  const faultsPhrase =
    faults.length === 0 ? '' : `, with ${pluralize(listEffectiveFaults(data).length, 'fault')} that took effect`;
  if (verdict.isolation !== undefined)
    return `none of ${pluralize(operations, 'transaction')} saw anything that ${verdict.isolation.expected.map(formatLevel).join(' or ')} forbids${faultsPhrase}.`;
  const { promises: registerConsistency, judging: settings } = verdict;
  if (registerConsistency !== undefined) {
    const kept = joinWithAnd(registerConsistency.expected.map((model) => CONSISTENCY_NAMES[model]));
    const notes = verdict.reasons.map((reason) => ` ${capitalize(reason)}.`).join('');
    return `${pluralize(operations, 'operation')}${keysPhrase} kept ${kept}${faultsPhrase}.${notes}`;
  }
  if (findBuiltInModel(verdict.model)?.acceptedOptions?.includes('jobs'))
    return `every accepted job was done ${settings?.expect?.includes('exactly-once') ? 'exactly' : 'at least'} once, in ${pluralize(operations, 'operation')}${faultsPhrase}.`;
  if (verdict.model === totalQueueModel.name)
    return `every acknowledged element came out of its queue at least once, in ${pluralize(operations, 'operation')}${keysPhrase}${faultsPhrase}.`;
  const holdMs = settings?.holdMs;
  if (holdMs)
    return `no lease had two holders within its ${formatCount(holdMs)} ms, in ${pluralize(operations, 'operation')}${keysPhrase}${faultsPhrase}.`;
  return `no inconsistency found in ${pluralize(operations, 'operation')}${keysPhrase}${faultsPhrase}.`;
}

/** The trial ran to its end, and had trouble for which the store may not be to blame. */
const TROUBLE_CODES = [
  'change-never-served',
  'change-unfinished',
  'client-exited',
  'commit-suspect',
  'crashed-while-closing',
  'hung-while-closing',
  'majority-unproved',
  'outage-unconfirmed',
  'recovery-refused',
  'renewal-unanswered',
] as const;

function describeUnknown(data: TrialData): string {
  const { verdict } = data;
  // A failure in the simulator was withdrawn after a cross-check on real processes.
  if (verdict.worlds?.withdrawn) return joinReasons(verdict.reasons, verdict.worlds.text, WITH_ADVICE_CHARS_MAX);
  const undecided = verdict.keys.filter((key) => key.valid === 'unknown');
  const [first] = undecided;
  if (first === undefined) {
    if (verdict.valid === true && hasReason(verdict, ...TROUBLE_CODES))
      return `no answer was wrong, but ${joinReasons(verdict.reasons, '', WITH_ADVICE_CHARS_MAX)}`;
    const reasons = joinReasons(verdict.reasons, 'no reason was recorded');
    return verdict.valid === true
      ? `no inconsistency up to the point where the trial ended: ${reasons}`
      : `the checker could not decide: ${nameProcessesAsClients(reasons, data.notation)}`;
  }
  const names = undecided.slice(0, 3).map(({ key }) => describeKeyGroup(data, key) ?? formatKeyName(key));
  if (undecided.length > 3) names.push(`${undecided.length - 3} more`);
  const isNamed = first.key !== null && describeKeyGroup(data, first.key) === null;
  const subject = isNamed ? `${undecided.length === 1 ? 'key' : 'keys'} ${joinWithAnd(names)}` : joinWithAnd(names);
  const why = truncate(first.reason ?? verdict.reasons[0] ?? 'no reason was recorded', 300).replace(/[.\s]+$/, '');
  const decided = verdict.statistics.keys - undecided.length;
  const rest = decided > 0 ? ` No inconsistency was found on the other ${pluralize(decided, 'key')}.` : '';
  return `the checker could not decide ${subject}: ${why}.${rest}`;
}

export const buildAnomalySentence = (data: TrialData, anomaly: Anomaly): string =>
  buildHeadedAnomaly(data, anomaly).whole;

/** Describes an anomaly with its times and nodes. The first anomaly's sentence also serves as the trial's verdict. */
export function buildHeadedAnomaly(data: TrialData, anomaly: Anomaly): HeadedSentence {
  const { lead, details } = describeAnomaly(data, anomaly, 'full');
  const cause = describeCause(createSentenceContext(data, anomaly));
  return addHeading(anomalyTitleOf(data, anomaly), [lead, ...cause, ...details].join(' '));
}

/** The short form for the top of a report, where a picture has the times and roles. */
export function buildHeadline(data: TrialData): VerdictText {
  const first = diagnose(data).primary;
  if (first === undefined) return { lead: buildHeadedVerdict(data).body, details: [] };
  const { lead, details } = describeAnomaly(data, first, 'brief');
  // The page's heading has the first exception.
  const [inHeading] = describeRelatedExceptions(data, first);
  const evidence = describeFurtherEvidence(data, first).filter((sentence) => sentence !== inHeading);
  return { lead: capitalize(lead, data.trial.nodes), details: [...details, ...evidence] };
}

const describeClues = ({ clues = [] }: Verdict): string[] =>
  clues.map(({ text, at }) => `At ${formatTime(at)}, ${text}.`);

/**
 * Further sentences for the first anomaly: lost writes, crashes, broken Raft rules, exceptions, and how the simulator
 * and real processes compared.
 */
function describeFurtherEvidence(data: TrialData, first: Anomaly): string[] {
  const context = createSentenceContext(data, first);
  const mayHaveUnmentionedLoss = first.violation === 'linearizability' && context.loss === null;
  const lost = mayHaveUnmentionedLoss ? [...context.losses.lost].filter(isRegisterWrite) : [];
  const [write] = lost;
  const clues = [...describeCrashes(context), ...describeClues(data.verdict)];
  if (data.faults.some((fault) => fault.facts.struckAt !== undefined))
    clues.unshift(...describeAnomalyCrashPoint(data, first));
  clues.push(...describeRelatedExceptions(data, first));
  for (const { code, text } of reasonsOf(data.verdict))
    if (code === 'also-broken') clues.push(capitalize(joinReasons([text], '')));
  clues.push(...describeRefusedCalls(reasonsOf(data.verdict)));
  if (data.verdict.worlds !== undefined) clues.push(data.verdict.worlds.text);
  return write === undefined ? clues : [describeLossCount({ write, count: lost.length, isExact: false }), ...clues];
}

/** One reason for each cause: all nodes of a system tend to fail in the same way. */
export function listDistinctReasons(verdict: Verdict): Reason[] {
  const all = reasonsOf(verdict);
  const causeOf = (reason: Reason): string => ('node' in reason.data ? stablePartsOf(reason).join() : reason.text);
  const causes = all.map(causeOf);
  return all.filter((reason, at) => causes.indexOf(causeOf(reason)) === at);
}
