/**
 * Tells a trial as numbered steps, which can be pasted into a bug report. They come from the record, so they show what
 * each call answered and when each fault really struck. diagnosis/script.ts chooses the steps of a script.
 */

import { formatClientCall } from '../../checker/explain/client-call.ts';
import { findAnomalyEndNs } from '../../diagnosis/anomaly-times.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { type FaultPeriod, isDownAt, isStall } from '../../diagnosis/faults/periods.ts';
import { isScriptedCall } from '../../diagnosis/ranking.ts';
import { hasScript, listScript, listStruckPeriods } from '../../diagnosis/script.ts';
import { reportsFoundValue } from '../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import { readSpecSettings } from '../../history/schemas/spec.ts';
import { crashesNodes, stopsCleanly } from '../../nemesis/lookup.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { joinWithAnd, pluralize, truncate } from '../../runtime/text.ts';
import { describeTrialSystem } from '../tested-system.ts';
import { formatTime } from '../times.ts';
import { formatClient, formatResultJson } from '../wording.ts';
import { describeCrashMoment } from './faults/crash-points.ts';
import { explainRestart, faultNameOf } from './faults/describe.ts';
import { describeLeaders } from './nodes/describe.ts';
import { listShapeSteps } from './sentence/shapes.ts';
import type { TrialData } from './trial-data.ts';

interface TimedStep {
  readonly at: number;
  readonly text: string;
  /** For a call that was answered: when. */
  readonly answeredAt?: number;
  readonly note?: string;
  /** Is kept when the steps are abridged. */
  readonly isEssential?: boolean;
}

const ANSWER_CHARACTERS_MAX = 80;
const FAULT_STEPS_MAX = 15;

/** For a terminal or a summary. */
export const BRIEF_STEPS_MAX = 25;

/**
 * One line for each step. Empty if the trial has no script. Of more than `max` lines, earlier calls are only counted.
 */
export function formatScriptSteps(data: TrialData, max = Infinity): readonly string[] {
  const script = listScript(data);
  if (script === null) return [];
  const [anomaly] = diagnose(data).anomalies;
  const calls = script.calls.map((operation) => ({
    ...describeCall(operation),
    isEssential: anomaly?.core.includes(operation.index) === true,
    note: `${isScriptedCall(data, operation.index) ? '' : ' (added by Ordeal)'}${operation.index === anomaly?.culprit ? '  ← wrong' : ''}`,
  }));
  const finding = anomaly?.core.length === 0 ? String(anomaly.facts.summary ?? anomaly.argument[0]?.text) : null;
  const steps = [
    describeStart(data),
    ...calls,
    ...script.periods.flatMap((period) => describeFault(period, data)).map((step) => ({ ...step, isEssential: true })),
    ...(anomaly && finding ? [{ at: anomaly.at, text: truncate(finding, 200), note: '  ← wrong' }] : []),
  ];
  return formatSteps(steps, script.until, max);
}

/** For a trial whose calls are not scripted: its faults, up to the anomaly in its picture. Empty without any. */
export function formatFaultSteps(data: TrialData): readonly string[] {
  const { primary } = diagnose(data);
  const until = findAnomalyEndNs(primary ? [primary] : [], data.operations);
  const faults = listStruckPeriods(data).flatMap((period) => describeFault(period, data));
  if (!faults.some(({ at }) => at <= until)) return [];
  const clients = readSpecSettings(data.trial.spec)?.clients;
  const steps = [
    describeStart(data, typeof clients === 'number' ? `, and then ${pluralize(clients, 'client')}` : ''),
    ...faults,
    ...(primary ? [{ at: until, text: 'the anomaly shows' }] : []),
  ];
  return formatSteps(steps, until, FAULT_STEPS_MAX);
}

/** The steps of a shrunk trial, in whichever world it ran. Only shrinking on processes stores a `scenario`. */
export const formatShrunkSteps = (data: TrialData, max?: number): readonly string[] =>
  hasScript(data) || data.trial.provenance.scenario === undefined
    ? formatScriptSteps(data, max)
    : formatFaultSteps(data);

function formatSteps(steps: readonly TimedStep[], until: number, max: number): readonly string[] {
  const shown = steps.filter(({ at }) => at <= until).sort((a, b) => a.at - b.at);
  const timeWidth = formatTime(shown.at(-1)?.at ?? 0).length;
  const lines = shown.map(({ at, text, answeredAt = 0, note = '' }, position) => {
    const number = String(position + 1).padStart(String(shown.length).length);
    const overlap = answeredAt > (shown[position + 1]?.at ?? Infinity) ? ` at ${formatTime(answeredAt)}` : '';
    return `${number}. ${formatTime(at).padStart(timeWidth)}  ${escapeToOneLine(text)}${overlap}${note}`;
  });
  const essential = shown.flatMap(({ isEssential }, position) => (isEssential ? position : []));
  return abridgeSteps(lines, essential, max);
}

function describeStart({ trial, verdict }: TrialData, suffix = ''): TimedStep {
  const start = `start ${describeTrialSystem(trial)} with ${pluralize(trial.nodes.length, 'node')}${suffix}`;
  return { at: 0, text: [start, ...listShapeSteps(verdict)].join('; ') };
}

function describeCall(operation: Operation): TimedStep {
  const text = `${formatClient(operation)} to ${operation.node}: ${formatClientCall(operation, JSON.stringify)} ${describeAnswer(operation)}`;
  return { at: operation.invokedAt, text, ...(operation.outcome === 'ok' && { answeredAt: endTimeOf(operation) }) };
}

function describeAnswer({ f, outcome, result, error }: Operation): string {
  const reason = error === null ? '' : ` (${truncate(error, ANSWER_CHARACTERS_MAX)})`;
  if (outcome !== 'ok') return `${outcome === 'fail' ? 'is refused' : 'has an unknown outcome'}${reason}`;
  const hasResult = reportsFoundValue({ f }) || (result !== null && result !== true);
  return hasResult ? `returns ${truncate(formatResultJson(result), ANSWER_CHARACTERS_MAX)}` : 'succeeds';
}

function describeFault(period: FaultPeriod, data: TrialData): TimedStep[] {
  const { traits, facts, targets, startedAt, endedAt } = period;
  const nodes = joinWithAnd(targets.toSorted());
  if (period.restart?.wasKilled === false)
    return [{ at: startedAt, text: `restart ${nodes}${explainRestart(period)}` }];
  if (isStall(period)) return [{ at: startedAt, text: `stall the syncs of ${nodes}` }];
  const describeStep = (step: 'begin' | 'end', names = nodes): string =>
    traits.words === null ? `${step} the ${faultNameOf(period)}` : `${traits.words[step]} ${names}`;
  // A node that loses power while it is down starts only once.
  const later = crashesNodes(period)
    ? diagnose(data).periods.filter((other) => crashesNodes(other) && other.startedAt > startedAt)
    : [];
  const ending = targets.filter(
    (node) => !later.some((other) => other.targets.includes(node) && isDownAt(period, node, other.startedAt)),
  );
  // A node that did not close was killed, which has its own steps.
  const isUnfinished = stopsCleanly(period) && !crashesNodes(period);
  const hasEnd = endedAt !== null && !isUnfinished && (ending.length > 0 || targets.length === 0);
  const leaders =
    data.trial.nodes.length > 1 && facts.leaders ? describeLeaders(diagnose(data).spans, facts.leaders, startedAt) : [];
  const action = [describeStep('begin') + explainRestart(period), describeCrashMoment(period, data)]
    .filter(Boolean)
    .join(' ');
  return [
    { at: startedAt, text: [action, ...leaders].join('; ') },
    ...(hasEnd ? [{ at: endedAt, text: describeStep('end', joinWithAnd(ending.toSorted())) }] : []),
  ];
}

/**
 * Replaces runs of calls with their counts. It keeps the first step, the steps before the failure, and those at the
 * `essential` positions: the faults and the calls of the proof.
 */
function abridgeSteps(lines: readonly string[], essential: readonly number[], max: number): readonly string[] {
  if (lines.length <= max) return lines;
  // Each of those may add a count to its own line, unless it is among the last steps anyway.
  const tailLengthMin = Math.ceil(max / 3);
  const earlier = essential.filter((position) => position < lines.length - tailLengthMin);
  const tailLength = Math.max(tailLengthMin, max - 2 - 2 * earlier.length);
  const tailStart = lines.length - tailLength;
  const kept = [0, ...essential.filter((position) => position < tailStart).slice(-max), tailStart];
  const head = kept.slice(0, -1).flatMap((position, index) => {
    const next = kept[index + 1] as number;
    const foldedCount = next - position - 1;
    return foldedCount > 1
      ? [lines[position] as string, `… ${pluralize(foldedCount, 'more step')}`]
      : lines.slice(position, next);
  });
  return [...head, ...lines.slice(tailStart)];
}
