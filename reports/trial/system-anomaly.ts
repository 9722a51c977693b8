/**
 * Renders a report's explanation of a broken invariant, a stall or a crash. These anomalies are observed in the nodes,
 * so they have no client operations to show.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { CRASH_DIGESTS } from '../../history/crashes/digest-names.ts';
import type { Json } from '../../history/operation.ts';
import { truncate } from '../../runtime/text.ts';
import type { Content } from '../escape.ts';
import { html, type Markup } from '../escape.ts';
import { renderCollapsed, renderFacts, renderParagraph } from '../parts.ts';
import { formatDuration, formatTime } from '../times.ts';
import { nameProcessesAsClients, PROOF_STEP_CHARACTERS_MAX, truncateMiddle } from '../wording.ts';
import type { TrialData } from './trial-data.ts';

/** Renders the steps, whether clients noticed, and the recorded facts. */
export function renderSystemAnomaly(data: TrialData, anomaly: Anomaly): Content {
  const steps = listProofSteps(anomaly).map(
    (step) => html`<li>${nameProcessesAsClients(truncateMiddle(step, PROOF_STEP_CHARACTERS_MAX))}</li>`,
  );
  return [
    steps.length === 0 ? null : html`<ol class="argument">${steps}</ol>`,
    renderParagraph(describeClientImpact(data, anomaly), 'noticed'),
    renderRawFacts(anomaly),
  ];
}

/** The proof steps that the verdict sentence does not already cover. */
export function listProofSteps({ facts, argument }: Anomaly): string[] {
  const stripFullStop = (text: unknown): string => String(text).replace(/[.\s]+$/, '');
  const alreadyShown = [facts.summary, facts.reason].map(stripFullStop);
  return argument.map(({ text }) => text).filter((text) => !alreadyShown.includes(stripFullStop(text)));
}

/** For an invariant that the simulator checks. Had clients seen an anomaly, the report would open with that. */
function describeClientImpact({ verdict }: TrialData, anomaly: Anomaly): string | null {
  if (typeof anomaly.facts.event !== 'number') return null;
  const detection = 'The simulator saw this inside the nodes, and ended the trial.';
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
  'handledMessage',
]);

/** Lists the raw facts of an anomaly that has no operations. */
export function renderRawFacts(anomaly: Anomaly): Markup | null {
  const shown = Object.entries(anomaly.facts).filter(
    ([name, fact]) => fact !== null && fact !== '' && !FACTS_SHOWN_ELSEWHERE.has(name),
  );
  return renderCollapsed(
    'Recorded details',
    renderFacts(shown.map(([name, fact]) => [formatFactName(name), formatFactValue(name, fact)])),
    'facts-recorded',
  );
}

/** Turns a field name into words: "appliedIndex" becomes "applied index", and "waitedNs" becomes "waited". */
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
