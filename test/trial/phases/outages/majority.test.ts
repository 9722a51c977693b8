import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FaultRecord } from '../../../../history/trial-records.ts';
import { findHealthyMajority } from '../../../../trial/phases/outages/majority.ts';
import { allLinks, type NodeState } from '../../../../world/world.ts';
import { order, ScriptedCluster } from '../../../nemesis/scripted-cluster.ts';

const fault = (kind: string, fields: Partial<FaultRecord> = {}) =>
  ({ kind, params: {}, targets: [], evidence: {}, ...fields }) as FaultRecord;

const find = ({ context }: ScriptedCluster, faults: FaultRecord[]) =>
  findHealthyMajority({ ...context, initialMembers: order, entryNodes: undefined }, faults)?.nodes ?? null;

const SUBSETS = Array.from({ length: 2 ** order.length }, (_, bits) => order.filter((_, at) => bits & (1 << at)));

it('finds a majority exactly if some subset of the nodes is one that nothing else reaches', async () => {
  const states = fc.array(fc.constantFrom<NodeState>('running', 'running', 'running', 'killed', 'paused'), {
    minLength: order.length,
    maxLength: order.length,
  });
  const strayLinks = fc.subarray(allLinks(order), { maxLength: 1 });
  const answers = new Set<boolean>();
  await fc.assert(
    fc.property(states, fc.subarray(order), strayLinks, (drawn, side, flipped) => {
      const cluster = new ScriptedCluster();
      for (const [at, node] of order.entries()) cluster.states[node] = drawn[at] as NodeState;
      const isBlocked = (from: string, to: string): boolean =>
        (side.includes(from) !== side.includes(to)) !== flipped.some((link) => link.from === from && link.to === to);
      const running = order.filter((node) => cluster.states[node] === 'running');
      const expected = SUBSETS.find(
        (group) =>
          group.length >= 3 &&
          group.every((a) => running.includes(a)) &&
          allLinks(running).every(({ from, to }) => {
            const inside = [from, to].filter((node) => group.includes(node)).length;
            return inside === 0 || isBlocked(from, to) === (inside === 1);
          }),
      );
      const blockedLinks = allLinks(order).flatMap(({ from, to }) => (isBlocked(from, to) ? `${from}>${to}` : []));
      expect(find(cluster, [fault('partition', { evidence: { blockedLinks } })])).toEqual(expected ?? null);
      answers.add(expected === undefined);
    }),
    { numRuns: 300 },
  );
  expect(answers.size).toBe(2);
});

it.each([
  [
    ['n1', 'n2', 'n3'],
    ['n2', 'n3'],
  ],
  [['n1', 'n2'], null],
])('counts the current voters %j, and not the nodes', (voters, expected) => {
  const cluster = new ScriptedCluster();
  cluster.voters = voters;
  cluster.states.n1 = 'killed';
  cluster.context.lostNodes.tryBeginChange();
  const targets = order.filter((node) => !voters.includes(node));
  const resize = (accepted: boolean) => fault('membership', { targets, evidence: { accepted } });
  expect(find(cluster, [fault('kill'), resize(true)])).toEqual(expected);
  expect(find(cluster, [fault('kill'), resize(false)])).toBeNull();
});

it.each(['slow', 'clock', 'disk', 'lost-reply', 'my-own'])('the fault %s disturbs any majority', (kind) => {
  expect(find(new ScriptedCluster(), [fault('kill'), fault(kind)])).toBeNull();
});

it('each shard needs its own majority', () => {
  const cluster = new ScriptedCluster({}, { groupOf: (node) => (node < 'n4' ? 'a' : 'b') });
  cluster.voters = [];
  cluster.states.n1 = 'killed';
  expect(find(cluster, [fault('kill')])).toEqual(['n2', 'n3', 'n4', 'n5']);
  cluster.states.n5 = 'killed';
  expect(find(cluster, [fault('kill')])).toBeNull();
});
