import { describe, expect, it } from 'vitest';
import { LostNodes } from '../../../nemesis/lost-nodes.ts';
import { type ClusterView, type FaultTarget, resolveTargets } from '../../../nemesis/targets/targets.ts';
import type { NodeStatus } from '../../../world/operator.ts';
import type { NodeState, World } from '../../../world/world.ts';

/** A cluster led by its first node, in which `voters` nodes are members. */
function clusterOf(nodes: number, voters: number, states: { readonly [node: string]: NodeState } = {}): ClusterView {
  const names = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
  const members = names.slice(0, voters);
  const view: World['view'] = (id) => ({ id, state: states[id] ?? 'running' });
  const status = (id: string) =>
    ({ role: id === 'n1' ? 'leader' : 'follower', term: 1, voters: members }) as unknown as NodeStatus;
  return { world: { nodes: names, view } as unknown as World, operator: { abilities: [], status, ask: () => {} } };
}

const order = ['n5', 'n4', 'n3', 'n2', 'n1', 'n6'];

describe('the targets of a fault', () => {
  it.each([
    ['one', 5, ['n5']],
    ['minority', 5, ['n5', 'n4']],
    ['majority', 5, ['n5', 'n4', 'n3']],
    ['all', 5, ['n5', 'n4', 'n3', 'n2', 'n1']],
    ['leader', 5, ['n1']],
    ['minority', 3, ['n3']],
    ['majority', 3, ['n3', 'n2']],
    ['minority', 4, ['n4']],
    ['minority', 2, ['n2']],
  ] as const)('"%s" of %i members are %j', (target: FaultTarget['target'], members, expected) => {
    expect(resolveTargets(clusterOf(6, members), { target, order })).toEqual(expected);
  });

  it('include only nodes in a suitable state', () => {
    const cluster = clusterOf(5, 5, { n5: 'killed', n4: 'paused' });
    expect(resolveTargets(cluster, { target: 'minority', order })).toEqual(['n3', 'n2']);
    expect(resolveTargets(cluster, { target: 'one', order }, ['paused'])).toEqual(['n4']);
  });
});

describe('sparing a voter', () => {
  it('is refused in a cluster of three, unless a replacement is available', () => {
    expect(new LostNodes().votersIfLossTolerable(clusterOf(3, 3))).toBeNull();
    expect(new LostNodes().votersIfLossTolerable(clusterOf(4, 3))).toEqual(['n1', 'n2', 'n3']);
    expect(new LostNodes().votersIfLossTolerable(clusterOf(4, 4))).toEqual(['n1', 'n2', 'n3', 'n4']);
  });

  it('is refused while a voter has exited or is lost, or there is no leader', () => {
    expect(new LostNodes().votersIfLossTolerable(clusterOf(5, 5, { n4: 'exited' }))).toBeNull();
    const lostNodes = new LostNodes();
    lostNodes.lost.add('n4');
    expect(lostNodes.votersIfLossTolerable(clusterOf(5, 5))).toBeNull();
    expect(lostNodes.votersIfLossTolerable(clusterOf(6, 3))).toEqual(['n1', 'n2', 'n3']);
    expect(new LostNodes().votersIfLossTolerable(clusterOf(5, 5, { n1: 'killed' }))).toBeNull();
  });

  it('is allowed for one membership operation at a time', () => {
    const lostNodes = new LostNodes();
    expect(lostNodes.tryBeginChange()).toBe(true);
    expect(lostNodes.tryBeginChange()).toBe(false);
    lostNodes.endChange(true);
    expect(lostNodes.tryBeginChange()).toBe(true);
  });

  it('is refused after an unconfirmed membership change', () => {
    const lostNodes = new LostNodes();
    lostNodes.tryBeginChange();
    lostNodes.endChange(false);
    expect(lostNodes.tryBeginChange()).toBe(false);
  });
});
