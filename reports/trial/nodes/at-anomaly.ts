/** Shows each node's state at the time of the anomaly. During a partition, the nodes are grouped by side. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { moment } from '../../times.ts';
import { capital, inWords, listed, verb } from '../../wording.ts';
import { type SentenceContext, sentenceContext, witnessesOf } from '../sentence/context.ts';
import { scaleFor } from '../sentence/precision.ts';
import { deedOf, situationOf } from '../sentence/situation.ts';
import type { TrialData } from '../trial-data.ts';
import { groupOf, hasGroups } from './groups.ts';
import { type MinorityLeader, minorityLeaders, minorityLeaderWords } from './minority-leaders.ts';
import { shareOf, sidesAt } from './partition-sides.ts';
import { inOrder, type NodeSpan, nodeStateAt, roleWords } from './timeline.ts';

/** At most this many nodes are listed. */
const NODES_MAX = 16;

/**
 * Renders a line of facts, then lists each node's role, term and part in the anomaly. Returns null if nothing is known.
 */
export function nodesThen(
  data: TrialData,
  anomaly: Anomaly,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
): Markup | null {
  const context = sentenceContext(data, anomaly);
  const scale = scaleFor(data, anomaly);
  const facts = situationOf(context, scale);
  const line = facts.length === 0 ? null : html`<p class="situation">${facts.join(' ')}</p>`;
  // One node that was up tells nothing.
  if (spans.size === 0 || (spans.size === 1 && data.faults.length === 0)) return line;
  const witnesses = witnessesOf(context);
  const split = splitBrainOf(context);
  const culprit = anomaly.culprit === null ? null : (context.byIndex.get(anomaly.culprit) ?? null);
  const nodes = inOrder([...new Set([...data.trial.nodes, ...spans.keys()])]).slice(0, NODES_MAX);
  // If every node was down or starting at the call, their states at the answer are more useful.
  const silent = (at: number): boolean => nodes.every((node) => (nodeStateAt(spans, node, at)?.role ?? null) === null);
  const answeredAt = culprit?.completedAt ?? null;
  const late = culprit !== null && answeredAt !== null && silent(culprit.invokedAt) && !silent(answeredAt);
  const at = late ? answeredAt : (culprit?.invokedAt ?? anomaly.at);
  const did = (node: string): string => {
    if (witnesses === null) return '';
    const deeds = [witnesses.other, witnesses.seen]
      .filter((one) => one !== null && one.node === node)
      .map((one) => deedOf(one as NonNullable<typeof one>, witnesses));
    return deeds.length === 0 ? '' : `: ${listed(deeds)}`;
  };
  const chip = (node: string): Markup => {
    const state = nodeStateAt(spans, node, at);
    const deed = did(node);
    // The facts above refer to the time of the answer, so also show what state the node was in by then.
    const after = node === culprit?.node && answeredAt !== null ? roleWords(nodeStateAt(spans, node, answeredAt)) : '';
    const became = after === '' || after === roleWords(state) ? '' : `; at the answer ${after}`;
    const role = roleWords(state) || (state === null ? 'not known' : 'running');
    return html`<span class="node-then${deed === '' ? '' : ' concerned'}"><b>${node}</b> ${role}${became}${deed}</span> `;
  };
  const parted = sidesAt(data, at);
  const groups =
    parted === null
      ? nodes.map(chip)
      : parted.sides.map((side) => {
          const { has, of, unit } = shareOf(data, side, at);
          const size = hasGroups(data) ? 'one side' : `${has} of ${of} ${unit}`;
          return html`<span class="side"><span class="then">${size}:</span> ${inOrder(side)
            .filter((node) => nodes.includes(node))
            .map(chip)}</span> `;
        });
  const when = data.timeless === true ? '' : ` (${moment(at, scale)})`;
  const what = culprit === null ? 'then' : `when that ${verb(culprit.f)} ${late ? 'was answered' : 'began'}${when}`;
  const rivalsAt = (time: number, introduction: string): Markup | undefined =>
    (hasGroups(data) ? nodes.map((node) => groupOf(data, node)) : [nodes])
      .map((group) => leadersThen(group, spans, time, introduction, split))
      .find((found) => found !== null);
  const rivals =
    rivalsAt(at, '') ??
    (answeredAt === null ? null : rivalsAt(answeredAt, 'When it was answered, there were ')) ??
    null;
  const grave = split.map((leader) => minorityLeaderWords(leader, scale));
  const warning =
    grave.length === 0 ? null : html`<p class="situation"><strong class="grave">${grave.join(' ')}</strong></p>`;
  return html`${warning}${line}<p class="nodes-then"><span class="then">The nodes ${what}:</span> ${groups}${rivals}</p>`;
}

/** Finds leaders that had no majority while the anomaly's operations ran. */
export function splitBrainOf(context: SentenceContext): readonly MinorityLeader[] {
  const witnesses = witnessesOf(context);
  if (witnesses === null) return [];
  const { seen, other } = witnesses;
  const moments = [...(other === null ? [] : [endTimeOf(other)]), seen.invokedAt];
  return minorityLeaders(context.data, context.spans, moments);
}

/**
 * Describes nodes that claim to be leader at once, ignoring paused nodes. This is a bug only if they have the same
 * term.
 */
function leadersThen(
  nodes: readonly string[],
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  at: number,
  introduction: string,
  split: readonly MinorityLeader[],
): Markup | null {
  const leaders = nodes
    .map((node) => ({ node, state: nodeStateAt(spans, node, at) }))
    .filter(({ state }) => state?.up === true && !state.paused && state.role === 'leader')
    .map(({ node, state }) => ({ node, term: state?.term ?? null }));
  if (leaders.length < 2) return null;
  const terms = leaders.map(({ term }) => term);
  const alike = terms.find((term, i) => term !== null && terms.indexOf(term) !== i);
  const many = inWords(leaders.length);
  const named = listed(leaders.map(({ node, term }) => (term === null ? node : `${node} (term ${term})`)));
  const all = `${introduction === '' ? capital(many) : `${introduction}${many}`} leaders at once: ${named}.`;
  if (alike !== undefined) return html`<strong class="rivals">${all} There must never be two in one term.</strong>`;
  if (terms.includes(null)) return html`<span class="rivals">${all}</span>`;
  // If both were validly elected, the older leader is deposed but may not know it yet.
  const lawful = leaders.every(({ node, term }) => !split.some((one) => one.node === node && one.term === term));
  const highest = Math.max(...terms.map((term) => term ?? 0));
  const deposed = listed(leaders.filter(({ term }) => term !== highest).map(({ node }) => node));
  return html`<span class="rivals">${all}${lawful ? ` That can happen for a moment, until ${deposed} learns of the higher term.` : null}</span>`;
}
