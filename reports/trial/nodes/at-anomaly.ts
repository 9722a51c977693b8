/**
 * Renders each node's state at the time of the anomaly, for a report's explanation. During a partition, the nodes are
 * grouped by side. Warns of concurrent leaders, and of leaders that a minority elected.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { formatTime } from '../../times.ts';
import { capitalize, joinWithAnd, operationNounOf, spellNumber } from '../../wording.ts';
import { createSentenceContext, type SentenceContext, witnessesOf } from '../sentence/context.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { describeNodeAction, describeSituation } from '../sentence/situation.ts';
import type { TrialData } from '../trial-data.ts';
import { groupOf, hasGroups } from './groups.ts';
import { describeMinorityLeader, findMinorityLeaders, type MinorityLeader } from './minority-leaders.ts';
import { findPartitionAt, measureSide } from './partition-sides.ts';
import { describeNodeState, type NodeSpan, nodeStateAt, sortNodeNames } from './timeline.ts';

/** At most this many nodes are listed. */
const NODES_MAX = 16;

/**
 * Renders a line of facts, then lists each node's role, term and part in the anomaly. Returns null if nothing is known.
 */
export function renderNodesAtAnomaly(
  data: TrialData,
  anomaly: Anomaly,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
): Markup | null {
  const context = createSentenceContext(data, anomaly);
  const scale = chooseAnomalyScale(data, anomaly);
  const facts = describeSituation(context, scale);
  const line = facts.length === 0 ? null : html`<p class="situation">${facts.join(' ')}</p>`;
  // Listing a single node that had no faults would add nothing.
  if (spans.size === 0 || (spans.size === 1 && data.faults.length === 0)) return line;
  const witnesses = witnessesOf(context);
  // The witnesses are the `impossible` answer (also called the culprit) and the operation that it `contradicted`.
  const leadersOfMinority = findSplitBrain(context);
  const culprit = anomaly.culprit === null ? null : (context.byIndex.get(anomaly.culprit) ?? null);
  const nodes = sortNodeNames([...new Set([...data.trial.nodes, ...spans.keys()])]).slice(0, NODES_MAX);
  // If every node was down or starting at the call, their states at the answer are more useful.
  const hasNoKnownRoles = (at: number): boolean =>
    nodes.every((node) => (nodeStateAt(spans, node, at)?.role ?? null) === null);
  const answeredAt = culprit?.completedAt ?? null;
  const usesAnswerTime =
    culprit !== null && answeredAt !== null && hasNoKnownRoles(culprit.invokedAt) && !hasNoKnownRoles(answeredAt);
  const at = usesAnswerTime ? answeredAt : (culprit?.invokedAt ?? anomaly.at);
  const describeActions = (node: string): string => {
    if (witnesses === null) return '';
    const actions = [witnesses.contradicted, witnesses.impossible]
      .filter((operation) => operation !== null && operation.node === node)
      .map((operation) => describeNodeAction(operation as NonNullable<typeof operation>, witnesses));
    return actions.length === 0 ? '' : `: ${joinWithAnd(actions)}`;
  };
  const renderNode = (node: string): Markup => {
    const state = nodeStateAt(spans, node, at);
    const actionText = describeActions(node);
    // The facts above refer to the time of the answer, so also show what state the node was in by then.
    const roleAtAnswer =
      node === culprit?.node && answeredAt !== null ? describeNodeState(nodeStateAt(spans, node, answeredAt)) : '';
    const roleChange =
      roleAtAnswer === '' || roleAtAnswer === describeNodeState(state) ? '' : `; at the answer ${roleAtAnswer}`;
    const role = describeNodeState(state) || (state === null ? 'not known' : 'running');
    return html`<span class="node-then${actionText === '' ? '' : ' concerned'}"><b>${node}</b> ${role}${roleChange}${actionText}</span> `;
  };
  const partition = findPartitionAt(data, at);
  const groups =
    partition === null
      ? nodes.map(renderNode)
      : partition.sides.map((side) => {
          const { size: sideSize, total, unit } = measureSide(data, side, at);
          const sideLabel = hasGroups(data) ? 'one side' : `${sideSize} of ${total} ${unit}`;
          return html`<span class="side"><span class="then">${sideLabel}:</span> ${sortNodeNames(side)
            .filter((node) => nodes.includes(node))
            .map(renderNode)}</span> `;
        });
  const when = data.timeless === true ? '' : ` (${formatTime(at, scale)})`;
  const timePhrase =
    culprit === null
      ? 'then'
      : `when that ${operationNounOf(culprit.f)} ${usesAnswerTime ? 'was answered' : 'began'}${when}`;
  const renderLeadersAt = (time: number, introduction: string): Markup | undefined =>
    (hasGroups(data) ? nodes.map((node) => groupOf(data, node)) : [nodes])
      .map((group) => renderConcurrentLeaders(group, spans, time, introduction, leadersOfMinority))
      .find((found) => found !== null);
  const leadersNote =
    renderLeadersAt(at, '') ??
    (answeredAt === null ? null : renderLeadersAt(answeredAt, 'When it was answered, there were ')) ??
    null;
  const splitBrainSentences = leadersOfMinority.map((leader) => describeMinorityLeader(leader, scale));
  const warning =
    splitBrainSentences.length === 0
      ? null
      : html`<p class="situation"><strong class="grave">${splitBrainSentences.join(' ')}</strong></p>`;
  return html`${warning}${line}<p class="nodes-then"><span class="then">The nodes ${timePhrase}:</span> ${groups}${leadersNote}</p>`;
}

/** Finds leaders that had no majority while the anomaly's operations ran. */
export function findSplitBrain(context: SentenceContext): readonly MinorityLeader[] {
  const witnesses = witnessesOf(context);
  if (witnesses === null) return [];
  const { impossible, contradicted } = witnesses;
  const times = [...(contradicted === null ? [] : [endTimeOf(contradicted)]), impossible.invokedAt];
  return findMinorityLeaders(context.data, context.spans, times);
}

/**
 * Describes nodes that claim to be leader at once, ignoring paused nodes. This is a bug only if they have the same
 * term.
 */
function renderConcurrentLeaders(
  nodes: readonly string[],
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  at: number,
  introduction: string,
  leadersOfMinority: readonly MinorityLeader[],
): Markup | null {
  const leaders = nodes
    .map((node) => ({ node, state: nodeStateAt(spans, node, at) }))
    .filter(({ state }) => state?.up === true && !state.paused && state.role === 'leader')
    .map(({ node, state }) => ({ node, term: state?.term ?? null }));
  if (leaders.length < 2) return null;
  const terms = leaders.map(({ term }) => term);
  const sharedTerm = terms.find((term, i) => term !== null && terms.indexOf(term) !== i);
  const leaderCount = spellNumber(leaders.length);
  const named = joinWithAnd(leaders.map(({ node, term }) => (term === null ? node : `${node} (term ${term})`)));
  const sentence = `${introduction === '' ? capitalize(leaderCount) : `${introduction}${leaderCount}`} leaders at once: ${named}.`;
  if (sharedTerm !== undefined)
    return html`<strong class="rivals">${sentence} There must never be two in one term.</strong>`;
  if (terms.includes(null)) return html`<span class="rivals">${sentence}</span>`;
  // If both were validly elected, the older leader is deposed but may not know it yet.
  const areValidlyElected = leaders.every(
    ({ node, term }) => !leadersOfMinority.some((leader) => leader.node === node && leader.term === term),
  );
  const highest = Math.max(...terms.map((term) => term ?? 0));
  const deposed = joinWithAnd(leaders.filter(({ term }) => term !== highest).map(({ node }) => node));
  return html`<span class="rivals">${sentence}${areValidlyElected ? ` That can happen for a moment, until ${deposed} learns of the higher term.` : null}</span>`;
}
