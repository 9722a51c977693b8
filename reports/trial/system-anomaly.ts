/**
 * Renders a report's explanation of a broken invariant, a stall or a crash. These anomalies are observed in the nodes,
 * so they have no client operations to show.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { isWrongAnswer } from '../../diagnosis/stale-answer.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';
import type { Json } from '../../history/operation.ts';
import { truncate } from '../../runtime/text.ts';
import type { Content } from '../escape.ts';
import { html, type Markup } from '../escape.ts';
import { renderCollapsed, renderFacts, renderParagraph } from '../parts.ts';
import { formatDuration, formatTime } from '../times.ts';
import {
  describeKey,
  describeRequest,
  formatClient,
  formatValue,
  nameProcessesAsClients,
  operationNounOf,
  PROOF_STEP_CHARACTERS_MAX,
  truncateMiddle,
} from '../wording.ts';
import type { TrialData } from './trial-data.ts';

/** Renders the steps, whether clients noticed, and the recorded facts. */
export function renderSystemAnomaly(data: TrialData, anomaly: Anomaly): Content {
  const steps = listProofSteps(data, anomaly).map(
    (step) => html`<li>${nameProcessesAsClients(truncateMiddle(step, PROOF_STEP_CHARACTERS_MAX))}</li>`,
  );
  return [
    steps.length === 0 ? null : html`<ol class="argument">${steps}</ol>`,
    renderParagraph(describeClientImpact(data, anomaly), 'noticed'),
    renderRawFacts(anomaly),
  ];
}

/** The proof steps that the verdict sentence does not already cover. */
export function listProofSteps(data: TrialData, anomaly: Anomaly): string[] {
  const { facts, argument: proofSteps } = anomaly;
  // Set if the simulator saw a node answer a read before it had applied a committed log entry (`change`).
  const stale = diagnoseAnomaly(data, anomaly).staleAnswer;
  if (stale === null) {
    const stripFullStop = (text: unknown): string => String(text).replace(/[.\s]+$/, '');
    const alreadyShown = [facts.summary, facts.reason].map(stripFullStop);
    return proofSteps.map(({ text }) => text).filter((text) => !alreadyShown.includes(stripFullStop(text)));
  }
  const steps = proofSteps.map(({ text }) => (text.endsWith('.') ? text : `${text}.`));
  const { change, key, correctAnswer, node } = stale;
  if (change !== null) {
    const { operation, index, committedBy, term, f } = change;
    const entry =
      operation === null
        ? `a ${operationNounOf(f)} of ${describeKey(key)}`
        : `${formatClient(operation)}'s ${describeRequest(operation)}`;
    const committed =
      committedBy === null ? '' : `; ${committedBy} committed it first${term === null ? '' : `, in term ${term}`}`;
    steps.push(`Entry ${index} of the log is ${entry}${committed}.`);
  }
  if (isWrongAnswer(stale) && correctAnswer !== undefined)
    steps.push(`With that entry applied, ${node} would have answered ${formatValue(correctAnswer)}.`);
  return steps;
}

/**
 * Says whether clients were affected. An error inside a node may not have reached them yet. Returns null if unknown.
 */
function describeClientImpact(data: TrialData, anomaly: Anomaly): string | null {
  const { verdict } = data;
  const { event: simulatorEventNumber } = anomaly.facts;
  if (typeof simulatorEventNumber !== 'number') return null;
  const reader = diagnoseAnomaly(data, anomaly).staleAnswer?.read ?? null;
  const clientAnomalies = verdict.anomalies.filter(({ violation }) => violation === 'linearizability').length;
  const early = reader === null ? '' : ` before ${formatClient(reader)} received the answer`;
  const detection = `The simulator saw this inside the nodes, and ended the trial${early}.`;
  if (clientAnomalies > 0) return `${detection} Clients got wrong answers, too: see the other anomalies.`;
  // `keys` lists those that did not pass. With any, or without operations, we can't say that the answers were right.
  if (verdict.keys.length > 0 || verdict.statistics.operations === 0) return detection;
  return anomaly.violation === 'liveness'
    ? `${detection} Clients may have waited, but got no wrong answer.`
    : `${detection} No client had received a wrong answer yet.`;
}

/** Facts already shown in the sentence and the line below it. */
const FACTS_SHOWN_ELSEWHERE = new Set([
  ...CRASH_DIGESTS,
  'codedReason',
  'oracle',
  'title',
  'summary',
  'meaning',
  'nodes',
  'reason',
  'logs',
  'messages',
]);

/** Lists the raw facts of an anomaly that has no operations. */
function renderRawFacts(anomaly: Anomaly): Markup | null {
  const shown = Object.entries(anomaly.facts).filter(
    ([name, fact]) => fact !== null && fact !== '' && !FACTS_SHOWN_ELSEWHERE.has(name),
  );
  return renderCollapsed(
    'Recorded details',
    renderFacts(shown.map(([name, fact]) => [formatFactName(name), formatFactValue(name, fact)])),
    'facts-recorded',
  );
}

/** Turns a field name into words: "committedBefore" becomes "committed before", and "waitedNs" becomes "waited". */
function formatFactName(name: string): string {
  return truncate(
    name.replace(/(Ns|At)$/, '').replace(/([a-z])([A-Z])/g, (_, a: string, b: string) => `${a} ${b.toLowerCase()}`),
    60,
  );
}

function formatFactValue(name: string, fact: Json): string {
  if (typeof fact === 'number' && name.endsWith('Ns')) return formatDuration(fact);
  if (typeof fact === 'number' && name.endsWith('At')) return formatTime(fact);
  if (typeof fact === 'string') return truncate(fact, 300);
  if (Array.isArray(fact) && fact.every((item) => typeof item === 'string' || typeof item === 'number'))
    return truncate(fact.join(', '), 300);
  return truncate(JSON.stringify(fact), 300);
}
