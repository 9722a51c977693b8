/** The steps that age a store, and those of its branches. */

import { compactsLogs, crashesOnly, dropsUnsynced, findBuiltInFault, stopsCleanly } from '../../../nemesis/lookup.ts';
import type { SeenChange } from '../../../nemesis/scheduling/moments.ts';
import { draws, pick } from '../../../runtime/draw.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import type { NodeId } from '../../../world/world.ts';
import { type AgedStep, listDownNodes, listStepTimes } from './steps.ts';

/** By default, most stores keep some hundreds or about ten thousand entries for a node that lags. */
export const STAGE_WRITES = [0, 200, 1200, 11_000];
/** Up to this age, a stage is quick enough to run again with other seeds. */
export const YOUNG_WRITES = 200;

/** What all trials of one aged store share. */
export interface AgedStore {
  readonly seed: number;
  readonly nodes: readonly NodeId[];
  /** It stays down while the others age. Undefined unless they are a majority. */
  readonly awayNode: NodeId | undefined;
  readonly allows: Readonly<Record<'kills' | 'powerCuts' | 'compactions' | 'cleanStops', boolean>>;
}

/** How a branch crashes the store at a change. */
export interface CrashVariant {
  readonly isPowerCut: boolean;
  /** Which of the two quorums starts first. With null, only the change's node crashes. */
  readonly firstQuorum: 0 | 1 | null;
}

export function describeAgedStore(spec: CompleteSpec, faults: readonly string[]): AgedStore {
  const nodes = nodesOf(spec);
  const has = (does: typeof crashesOnly): boolean => faults.includes(findBuiltInFault(does).name);
  return {
    seed: spec.seed,
    nodes,
    // In a store that never fails over, the first node is the one that takes writes.
    awayNode: nodes.length > 2 ? pick(draws(spec.seed, 'hunt.aged')(), nodes.slice(1)) : undefined,
    allows: {
      kills: has(crashesOnly),
      powerCuts: has(dropsUnsynced),
      compactions: has(compactsLogs),
      cleanStops: has(stopsCleanly),
    },
  };
}

const crash = ({ allows }: AgedStore, nodes: readonly NodeId[]): AgedStep => ({
  action: 'crash',
  nodes: [...nodes],
  ...(!allows.kills && { tearSeed: null }),
});

const start = (nodes: readonly NodeId[], writes = 0): AgedStep => ({ action: 'start', nodes: [...nodes], writes });

const without = (nodes: readonly NodeId[], others: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => !others.includes(node));

/** The stages up to this one. Each ends with a crash of all nodes, whose image the next one goes on from. */
export function planAgeing(store: AgedStore, stage: number): AgedStep[] {
  const { nodes, awayNode, allows } = store;
  const serving = nodes.filter((node) => node !== awayNode);
  const opening = awayNode ? [{ ...crash(store, [awayNode]), writes: 0 }] : [crash(store, nodes), start(nodes)];
  return STAGE_WRITES.slice(0, stage + 1).flatMap((writes, index): AgedStep[] => [
    ...(index === 0 ? opening : [start(serving, writes)]),
    // Some nodes compact in the background, so clients go on for a moment.
    ...(allows.compactions ? [{ action: 'compact logs' as const, nodes: serving, writes: 0 }] : []),
    { ...crash(store, serving), withClients: true },
  ]);
}

/** After a stage, the node that was away catches up. */
export function planStage(store: AgedStore, stage: number): AgedStep[] {
  const { nodes, awayNode = nodes[0] as NodeId } = store;
  return [...planAgeing(store, stage), ...planQuorums(store, listQuorums(store, awayNode, []))];
}

/** The first stop runs to its end, so that the fault has taken effect in the branches that interrupt the second. */
export function planClosing(store: AgedStore, stage: number): AgedStep[] {
  const stop: AgedStep = { action: 'stop cleanly', nodes: [...store.nodes] };
  const restart = start(store.nodes);
  return [...planAgeing(store, stage), restart, stop, restart, stop, restart];
}

/** The steps that the parent had begun at the change. */
export const listStepsBefore = (parent: readonly AgedStep[], { before }: SeenChange): AgedStep[] =>
  parent.slice(0, listStepTimes(parent).indexOf(before));

export function planBranch(
  store: AgedStore,
  played: readonly AgedStep[],
  change: SeenChange,
  variant: CrashVariant,
): AgedStep[] {
  const { node, site, count } = change;
  const { isPowerCut, firstQuorum } = variant;
  // Nodes that are closing still have something to lose.
  const down = listDownNodes(played.at(-1)?.action === 'stop cleanly' ? played.slice(0, -1) : played);
  const tearSeed = firstQuorum === 1 ? draws(store.seed, `hunt.aged.tear ${site}`)(played.length) : null;
  const atChange = { action: 'crash', point: { site, count }, ...(isPowerCut && { tearSeed }) } as const;
  const quorums = listQuorums(store, node, down);
  if (firstQuorum !== null) {
    const nodes = [node, ...without(store.nodes, [node, ...down])];
    const ordered = firstQuorum === 0 ? quorums : quorums.toReversed();
    return [...played, { ...atChange, nodes, withClients: true }, ...planQuorums(store, ordered)];
  }
  // Once the node is back, those that ran on make way for the nodes that have not seen what followed.
  const [quorum = []] = quorums;
  const steps = [...played, { ...atChange, nodes: [node] }, start([node])];
  const leaving = without(store.nodes, [...quorum, ...down]);
  const joining = quorum.filter((other) => down.includes(other));
  const swap = [{ ...crash(store, leaving), ...(joining.length === 0 && { writes: 0 }) }, start(joining)];
  const all = [...steps, ...swap, start([...leaving, ...without(down, joining)])];
  return all.filter(({ nodes }) => nodes.length > 0);
}

/**
 * Two quorums that share as few nodes as possible besides this one. Of three nodes, these are all that include it. The
 * first has the nodes that are down, because they have not seen what this one was doing and cannot repair it.
 */
function listQuorums({ nodes }: AgedStore, node: NodeId, down: readonly NodeId[]): NodeId[][] {
  const others = without(nodes, [node]).sort((a, b) => Number(down.includes(b)) - Number(down.includes(a)));
  const size = Math.floor(nodes.length / 2);
  return [others, others.toReversed()].map((order) => [node, ...order.slice(0, size)]);
}

function planQuorums(store: AgedStore, [first = [], second = []]: readonly NodeId[][]): AgedStep[] {
  const steps = [start(first), crash(store, first), start(second), start(without(store.nodes, second))];
  return steps.filter(({ nodes }) => nodes.length > 0);
}
