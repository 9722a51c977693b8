import { describe, expect, it } from 'vitest';
import type { Node, NodeReport, System } from '../../systems/define/system.ts';
import { UserOperator } from '../../systems/define/user-operator.ts';
import type { World, WorldObserver } from '../../world/world.ts';

/** Asks n1 for the voters n1 and n2, before any status has been polled. */
async function change(report: NodeReport | Response): Promise<{ accepted: boolean; message: string; calls: string[] }> {
  const calls: string[] = [];
  const system = {
    status: async () => report,
    admin: {
      add: async (_: Node, { id }: Node) => void calls.push(`add ${id}`),
      remove: async (_: Node, { id }: Node) => void calls.push(`remove ${id}`),
    },
  } as unknown as System;
  const world = { clock: { after: () => () => {} } } as unknown as World;
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id }) as Node);
  const operator = new UserOperator(system, world, nodes, {} as WorldObserver);
  operator.stop();
  return new Promise((resolve) =>
    operator.ask('n1', { order: 'voters', voters: ['n1', 'n2'] }, 1, ({ accepted, message }) =>
      resolve({ accepted, message, calls }),
    ),
  );
}

describe('a membership change', () => {
  it('starts from the members that the node names now, even if it has just restarted', async () => {
    expect(await change({ role: 'leader', members: ['n1', 'n3'] })).toMatchObject({
      accepted: true,
      calls: ['add n2', 'remove n3'],
    });
  });

  it('reads the status from a fetch response', async () => {
    expect((await change(Response.json({ role: 'leader', members: ['n1'] }))).calls).toEqual(['add n2']);
  });

  it('is refused, and changes nothing, if the node names no members', async () => {
    expect(await change({ role: 'leader' })).toEqual({
      accepted: false,
      message: 'the status of n1 names no members',
      calls: [],
    });
  });
});
