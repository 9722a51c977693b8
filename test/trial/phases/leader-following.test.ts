import { expect, it } from 'vitest';
import type { Completion } from '../../../history/operation.ts';
import { LeaderFollowing } from '../../../trial/phases/leader-following.ts';

const NODES = ['n1', 'n2', 'n3'];

/** Each answer is a node, an operation and an outcome. Returns the numbers of the nodes that nine clients then use. */
function placeClients(answers: readonly string[], onlyRead = false): string {
  const following = new LeaderFollowing(NODES);
  for (const answer of answers) {
    const [node, f, outcome] = answer.split(' ') as [string, string, Completion['outcome']];
    following.onAnswer(node, { f, key: 'k1', value: null }, { outcome, result: false, error: null });
  }
  const choose = (number: number) => following.chooseNode({ number, home: NODES[number % 3]! }, onlyRead);
  return Array.from({ length: 9 }, (_, number) => choose(number).slice(1)).join('');
}

const N2_LEADS = ['n1 write fail', 'n2 write ok', 'n3 read fail'];
const N2_LOST = [...N2_LEADS, 'n2 write info', 'n2 read info', 'n2 write fail'];

it.each([
  ['gather at the leader, but for one on each node', N2_LEADS, '123222222'],
  ['stay there after a conflict', [...N2_LEADS, 'n2 write fail'], '123222222'],
  ['ignore a compare-and-set that did not match', [...N2_LEADS, 'n1 cas ok'], '123222222'],
  ['spread out while no node serves', N2_LOST, '123123123'],
  ['gather at the next leader', [...N2_LOST, 'n3 write ok'], '123333333'],
  ['return to nodes that serve again', [...N2_LEADS, 'n1 write ok', 'n3 write ok'], '123123123'],
])('clients %s', (_, answers, places) => {
  expect(placeClients(answers)).toBe(places);
});

it('readers leave only a node that refuses reads', () => {
  expect(placeClients([...N2_LEADS, 'n1 read info', 'n2 read ok'], true)).toBe('123122122');
});
