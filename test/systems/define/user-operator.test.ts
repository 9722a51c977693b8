import { describe, expect, it, vi } from 'vitest';
import type { RejoiningNodes } from '../../../systems/define/started-nodes.ts';
import type { Node, NodeReport, System } from '../../../systems/define/system.ts';
import { NotDone } from '../../../systems/define/system.ts';
import { UserOperator } from '../../../systems/define/user-operator.ts';
import type { AdminAnswer } from '../../../world/operator.ts';
import type { NodeAction, World, WorldObserver } from '../../../world/world.ts';

const NODES = ['n1', 'n2', 'n3'];

/** A cluster that n1 leads, before any status has been polled. */
function cluster(founders: string[], admin: System['admin'] = {}, wrap = (report: NodeReport): unknown => report) {
  const calls: string[] = [];
  const members = new Set(founders);
  const joins: RejoiningNodes = new Map();
  const system = {
    status: async () => wrap({ role: 'leader', members: [...members] }),
    joinStep: ({ id }: Node) => calls.push(`${id} joins ${joins.get(id)}`),
    admin: {
      add: (_: Node, { id }: Node) => [calls.push(`add ${id}`), members.add(id)],
      remove: (_: Node, { id }: Node) => [calls.push(`remove ${id}`), members.delete(id)],
      ...admin,
    },
  } as unknown as System;
  const mayExit = new Set<string>();
  const action =
    (name: string): NodeAction =>
    (id, done) => {
      calls.push(`${name} ${id}`);
      done({ wiped: true, served: true });
    };
  const world = {
    nodes: NODES,
    clock: { after: () => () => {} },
    view: () => ({ state: 'running' }),
    crashes: { kill: action('kill'), restart: action('start') },
    wipe: action('wipe'),
    allowExit: (id: string, isAllowed: boolean) => mayExit[isAllowed ? 'add' : 'delete'](id),
  } as unknown as World;
  const operator = new UserOperator(
    system,
    world,
    NODES.map((id) => ({ id }) as Node),
    {} as WorldObserver,
    undefined,
    joins,
  );
  operator.stop();
  const change = (...voters: string[]) =>
    new Promise<AdminAnswer>((done) => operator.ask('n1', { order: 'voters', voters }, 1, done));
  return { calls, mayExit, joins, operator, change };
}

describe('a membership change', () => {
  it('starts from the members that the node names now, even if it has just restarted', async () => {
    const { calls, change } = cluster(['n1', 'n3']);
    expect((await change('n1', 'n2')).accepted).toBe(true);
    expect(calls).toEqual(['add n2', 'remove n3']);
  });

  it('reads the status from a fetch response', async () => {
    const { calls, change } = cluster(['n1'], {}, (report) => Response.json(report));
    await change('n1', 'n2');
    expect(calls).toEqual(['add n2']);
  });

  it.each([
    [[], 'the status of n1 names no members'],
    [['8e9e'], 'the status of n1 names the member "8e9e", but the nodes are n1, n2, n3'],
  ])('is refused, and changes nothing, if the node names the members %j', async (members, message) => {
    const { calls, change } = cluster(members);
    expect(await change('n1', 'n2')).toMatchObject({ accepted: false, message });
    expect(calls).toEqual([]);
  });

  it('removes the node that it asks last', async () => {
    const { calls, change } = cluster(NODES);
    await change('n2');
    expect(calls).toEqual(['remove n3', 'remove n1']);
  });

  it.each([
    { error: new Error('timeout'), allowed: ['n2'] },
    { error: new NotDone('not the leader'), allowed: [] },
  ])('lets a node exit unless its removal was surely refused: $error', async ({ error, allowed }) => {
    const { mayExit, change } = cluster(NODES, { remove: () => Promise.reject(error) });
    await change('n1');
    expect([...mayExit]).toEqual(allowed);
  });

  it('no longer lets a node exit once it is wanted again, and has stayed a member', async () => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const { mayExit, change } = cluster(NODES, { remove: () => Promise.reject(new Error('timeout')) });
    await change('n1', 'n3');
    await change(...NODES);
    expect([...mayExit]).toEqual(['n2']);
    now.mockReturnValue(2000);
    await change(...NODES);
    now.mockRestore();
    expect([...mayExit]).toEqual([]);
  });

  it('that is hurried asks for the next removal although one hangs, and adds nobody', async () => {
    const asked: string[] = [];
    let refuse = (_: Error): void => {};
    const hanging = new Promise<void>((_, reject) => {
      refuse = reject;
    });
    const remove = (_: unknown, { id }: { id: string }) => {
      if (asked.push(id) === 2) refuse(new Error('no quorum'));
      return hanging;
    };
    const { calls, operator } = cluster(['n1', 'n2'], { remove });
    const request = { order: 'voters', voters: ['n3'], isHurried: true } as const;
    const answer = await new Promise<AdminAnswer>((done) => operator.ask('n1', request, 1, done));
    expect({ asked, calls, accepted: answer.accepted }).toEqual({ asked: ['n2', 'n1'], calls: [], accepted: false });
  });

  it('empties a returning node before adding it, once, however many attempts overlap', async () => {
    const { calls, joins, operator, change } = cluster(NODES, { startsEmpty: true });
    await Promise.all([change('n1'), change('n1', 'n3'), change('n1', 'n3')]);
    expect(calls.slice(2)).toEqual(['kill n3', 'wipe n3', 'add n3', 'start n3', 'n3 joins n1,n3']);
    expect(joins.size).toBe(0);
    expect(operator.unfinishedChange()).toBe(null);
  });

  it('empties no node that is still a member, or that it never removed', async () => {
    const { calls, change } = cluster(['n1', 'n2'], { startsEmpty: true, remove() {} });
    await change('n1');
    await change(...NODES);
    expect(calls).toEqual(['add n3']);
  });

  it.each([
    ['does nothing', () => {}, /n2 did not become a member .*"status" does not show it/],
    ['fails', () => Promise.reject(new Error('unknown flag')), /n2 did not become a member \(unknown flag/],
  ])('stays unfinished, and removes nobody, if adding %s', async (_, add, problem) => {
    const { calls, operator, change } = cluster(['n1', 'n3'], { add });
    expect((await change('n1', 'n2')).accepted).toBe(false);
    expect(operator.unfinishedChange()).toMatch(problem);
    expect(calls).toEqual([]);
  });
});
